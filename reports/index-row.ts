/**
 * Turns the record of a run into a row of the index, or explains why that is not possible. No field of the record is
 * trusted, because a folder may be half written, come from another version, or not be a run at all.
 */

import type { Doubt } from '../harness/core/doubts/doubt.ts'
import type { ScenarioOutcome } from '../harness/core/fact.ts'
import { fieldsIn } from '../harness/core/json.ts'
import { headlineOf } from '../harness/core/results/anomaly-kinds.ts'
import { byRank, checksFailingWith } from '../harness/core/results/lead-anomaly.ts'
import { WRITE_DAMAGES } from '../harness/core/results/missed-write.ts'
import { outcomeWord } from '../harness/core/results/script-record.ts'
import { chosenSettings } from './declared.ts'
import { findingsIn } from './doubt-sentences.ts'

export type IndexRow = {
  /** The two segments of the run's folder, relative to the index: 'NAME/TIME-SEED'. */
  readonly path: readonly [name: string, run: string]
  readonly startedAt: string
  readonly system: string
  readonly workload: string
  readonly nemeses: string
  readonly verdict: 'valid' | 'invalid' | 'unknown' | 'broken'
  /**
   * A short statement of what broke, or of why the verdict is unknown. For a directed scenario it begins with the
   * outcome.
   */
  readonly found: string
  /** The names of the first six kinds of anomaly, separated by commas. */
  readonly anomalies: string
  /** Further values by which two runs are compared, in the order of `COMPARED`. */
  readonly compared: readonly string[]
}

/** The names of the values in `IndexRow.compared`. */
export const COMPARED = [
  'Settings',
  'Nodes',
  'Clients',
  'Operations a second',
  'Time',
  'Seed',
  'Ok',
  'Failed',
  'Unknown',
]

const VERDICTS = ['valid', 'invalid', 'unknown'] as const

type Fields = { readonly [name: string]: unknown }

/** `record` is the parsed record.json of a run, or of an attempt of a directed scenario. */
export function indexRow(path: IndexRow['path'], record: unknown): IndexRow {
  const { scenario, plan, startedAt, outcome, results, ...rest } = fieldsIn(record)
  const verdict = VERDICTS.find((each) => each === rest['verdict'])
  if (verdict === undefined) return brokenRow(path, 'its record has no verdict')
  const anomalies = anomalyNames(results)
  const following = checksFailingWith(anomalies)
  const leading = anomalyNames(
    list(results)
      .map(fieldsIn)
      .filter(({ isMonitor, checker }) => isMonitor !== true && !following.includes(text(checker))),
  )
  const [worst] = leading.length > 0 ? leading : anomalies
  const reasons = [
    findingsIn({ results: [{ verdict, doubts: list(rest['doubts']).map(fieldsIn) as Doubt[] }] })[0]?.sentence,
    ...list(rest['reasons']),
    rest['stopped'],
    ...list(results).map((result) => fieldsIn(result)['reason']),
  ]
  const why = worst === undefined ? reasons.map(text).find((reason) => reason !== '') : headlineIn(results, worst)
  const isScript = typeof plan === 'object' && plan !== null
  const found = [
    isScript ? outcomeWord({ outcome: text(outcome) as ScenarioOutcome, verdict }) : '',
    verdict === 'valid' ? '' : (why ?? ''),
  ]
  const run = fieldsIn(isScript ? plan : scenario)
  const { defaults, inForce } = fieldsIn(rest['declared'])
  const { chosen } = fieldsIn(inForce)
  const stored = Array.isArray(chosen) && { inForce: { applied: {}, chosen: chosen.map((each) => text(each)) } }
  const declared = 'declared' in rest ? { defaults: texts(defaults), ...stored } : undefined
  const { ok, fail, info } = fieldsIn(fieldsIn(rest['counts'])['all'])
  return {
    path,
    startedAt: text(startedAt),
    verdict,
    system: systemOf(run),
    workload: isScript ? `${text(run['scenario'])}:${text(run['form'])}` : text(run['workload']),
    nemeses: isScript ? 'by a script' : nemesesOf(run),
    found: found.filter((part) => part !== '').join(': '),
    anomalies: [...new Set([...leading, ...anomalies])].slice(0, 6).join(', '),
    compared: [
      chosenSettings(
        {
          system: text(run['system']),
          workload: text(run['workload']),
          settings: texts(run['settings']),
        },
        declared,
      ).join(' '),
      ...[run['nodes'], run['concurrency'], run['rate']].map(number),
      typeof run['timeMs'] === 'number' ? `${run['timeMs'] / 1000} s` : '',
      ...[run['seed'], ok, fail, info].map(number),
    ],
  }
}

export function brokenRow(path: IndexRow['path'], found: string): IndexRow {
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/.exec(path[1]) ?? []
  const startedAt = year === undefined ? '' : `${year}-${month}-${day}T${hour}:${minute}:${second}Z`
  const unknown = { system: '', workload: '', nemeses: '', anomalies: '', compared: COMPARED.map(() => '') }
  return { path, startedAt, verdict: 'broken', found, ...unknown }
}

function nemesesOf(run: Fields): string {
  const nemeses = list(run['nemeses']).map((each) => {
    const { family, target, role = target } = fieldsIn(each)
    return [text(family), text(role)].filter((part) => part !== '').join(' ')
  })
  const plans = list(run['plans']).map((each) => `plan ${text(fieldsIn(each)['name'])}`)
  return [...plans, ...nemeses].join(', ') || 'none'
}

function systemOf({ system, version }: Fields): string {
  return [text(system), text(version)].filter((part) => part !== '').join(' ')
}

function anomalyNames(results: unknown): readonly string[] {
  const all = list(results)
    .flatMap((result) => list(fieldsIn(result)['anomalies']).map(fieldsIn))
    .map(({ name, wasHidden }) => ({ name: text(name), ...(wasHidden === true && { wasHidden }) }))
  return [...new Set(all.sort(byRank).map(({ name }) => name))].filter((name) => name !== '')
}

function headlineIn(results: unknown, name: string): string {
  const all = list(results).flatMap((result) => list(fieldsIn(result)['anomalies']).map(fieldsIn))
  const named = all.filter((anomaly) => anomaly['name'] === name)
  const damages = named.map(({ replicas }) => fieldsIn(replicas)['damage'])
  const damage = WRITE_DAMAGES.find((each) => damages.includes(each))
  return headlineOf({ name, headline: text(named[0]?.['headline']), ...(damage && { replicas: { damage } }) })
}

function list(json: unknown): readonly unknown[] {
  return Array.isArray(json) ? json : []
}

function text(json: unknown): string {
  return typeof json === 'string' ? json : ''
}

/** Converts a number or a string to text. Any other value gives the empty string. */
function number(json: unknown): string {
  return typeof json === 'number' ? String(json) : text(json)
}

function texts(json: unknown): { readonly [name: string]: string } {
  return Object.fromEntries(Object.entries(fieldsIn(json)).map(([name, value]) => [name, number(value)]))
}
