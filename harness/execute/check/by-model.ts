/** Judges the linearizability of a file against a model of porcupine-ts. */
import { LEGAL_SHOWN, type RegisterAnomaly, registerAnomalies } from '../../../checkers/files/register.ts'
import { countsOf, linesText, notesOnReading, RAN_OUT } from '../../../checkers/files/workload.ts'
import {
  type CheckedHistory,
  checkAgainstModel,
  fitsModel,
  initialIn,
  shortened,
  shortenedFinding,
} from '../../../checkers/history-file.ts'
import { LINEARIZABILITY_ANOMALIES } from '../../../checkers/linearizability/declared.ts'
import { type CheckedFile, type LegalOrder, nameAt, type ShownAnomaly } from '../../../reports/checked-file.ts'
import { counted } from '../../../reports/format.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { UsageError } from '../../core/errors.ts'
import { integer } from '../../core/option-values.ts'
import { type Totals, totalsOf } from '../../core/results/totals.ts'
import { type Check, isOwnModel, namesOtherChecker, timeLimitOf, withinTime } from './check-options.ts'

type Violation = Extract<CheckedHistory, { readonly verdict: 'violation' }>
type Checked = Violation['failed']

/** The largest accepted number of worker threads. A larger number is almost certainly a typo. */
const WORKERS_MAX = 256
/** A long value is shortened for display to this many characters at each end. */
const VALUE_END = 60
const VERDICTS = { linearizable: 'valid', violation: 'invalid', undecided: 'unknown' } as const

export function isReadByModel({ source, options: { model } }: Check): boolean {
  return !isOwnModel(model) && fitsModel(source.text(), model)
}

export async function byModel({ source, options, budget }: Check): Promise<CheckedFile> {
  const { model, jobs } = options
  if (namesOtherChecker(options))
    throw new UsageError(
      'CHECKER_UNSUPPORTED',
      'of this file only linearizability is judged, or the guarantee of its workload',
      { hint: 'Leave out --checker, or give just one of total-queue, set-full and log, without --model.' },
    )
  if (isOwnModel(model))
    throw new UsageError(
      'FORMAT_OF_OWN_MODEL',
      `${model} is a model of yours, which judges ordeal's own format alone`,
      {
        hint: 'Write each op as ordeal does: docs/reference/checking-a-history.md.',
      },
    )
  const threads = jobs === undefined ? undefined : integer('jobs', jobs, 1, WORKERS_MAX)
  const read = source.operations()
  source.release()
  const limits = withinTime(budget, options)
  const checked = await checkAgainstModel(read, { ...options, timeLimit: timeLimitOf(options) }, threads)
  const violation = checked.verdict === 'violation' ? checked : undefined
  const named = violation === undefined ? [] : registerAnomalies(read, violation, initialIn(options.initial), limits)
  const findings = violation === undefined ? [] : named.map((each) => findingOf(each, violation))
  return {
    path: source.path,
    verdict: VERDICTS[checked.verdict],
    checked: `linearizability against the model ${checked.model}`,
    counts: countsOf(read),
    totals: totalsIn(read, checked, findings),
    damaged: () => [['stale', findings.flatMap(({ name, misfit }) => (name === 'stale-read' && misfit) || [])]],
    reasons: reasonsOf(checked),
    doubts: checked.verdict === 'undecided' ? [doubtOf(checked)] : undefined,
    findings,
    notes: [violation?.note ?? [], notesOnReading(read), `The search took ${counted(checked.steps, 'step')}.`].flat(),
    reading: checked.keys > 0 ? 'keyed' : 'plain',
    orders: () => ordersOf(checked),
    shortened: shortenedFinding,
    jsonWith: (common) => `${JSON.stringify({ file: source.path, ...checked, ...common })}\n`,
  }
}

/** The search counts no damage. An anomaly proves one case, and a legal order rules out any if writes were made and read. */
function totalsIn(
  { operations }: Parameters<typeof countsOf>[0],
  checked: CheckedHistory,
  findings: readonly ShownAnomaly[],
): Totals {
  const byFunction: Record<string, { ok: number; fail: 0; info: 0 }> = Object.create(null)
  for (const {
    invocation: { f },
    completion,
  } of operations) {
    byFunction[f] ??= { ok: 0, fail: 0, info: 0 }
    if (completion !== undefined) byFunction[f].ok++
  }
  const verdict = VERDICTS[checked.verdict]
  const anomalies = findings.map(({ name, sentence }) => ({ name, sentence, ops: [] }))
  const stats = byFunction['write']?.ok && byFunction['read']?.ok ? { steps: checked.steps } : {}
  return totalsOf({
    verdict,
    counts: { byFunction },
    results: [{ checker: 'linearizability', verdict, anomalies, stats }],
  })
}

function reasonsOf(checked: CheckedHistory): readonly string[] {
  if (checked.verdict === 'violation') return []
  if (checked.verdict === 'linearizable')
    return [`An order that explains everything was found${checked.validated ? ', and replayed' : ''}.`]
  return [`No verdict: ${doubtOf(checked).sentence}.`]
}

function doubtOf(checked: CheckedHistory & { readonly verdict: 'undecided' }): Doubt {
  if (checked.reason !== undefined) return because('too-few-operations', checked.reason)
  return because(
    'search-limit',
    `${keyText(checked)}the search reached its limit; ${RAN_OUT[checked.budget]} gives it more`,
  )
}

function findingOf(named: RegisterAnomaly | undefined, violation: Violation): ShownAnomaly {
  const { failed, deepest, deepestState, proof } = violation
  const because = proof && `Because ${proof.sentence}`
  const misfit = nameOf(failed)
  if (named !== undefined) {
    const finding = {
      ...named,
      meaning: LINEARIZABILITY_ANOMALIES[named.name]?.meaning,
      proof: named.operations,
      operations: named.places.map(nameAt),
      misfit: nameAt(named.failed),
    }
    // If a single read shows the anomaly, add the linearizability checker's explanation of where its value may have come from.
    const isAlone = because !== undefined && finding.misfit === misfit && proof?.operations.length === 1
    return isAlone ? { ...finding, why: `${because}.`, proof: [...finding.proof, `${because}.`] } : finding
  }
  const longest = `The longest legal order of what came before leads to: ${shortened(deepestState, VALUE_END)}`
  const legal = deepest.slice(-LEGAL_SHOWN)
  const more = deepest.length > legal.length ? [`  ... ${deepest.length - legal.length} operations`] : []
  const listed = (operations: readonly Checked[]) => operations.map((each) => `  ${lineOf(each)}`)
  return {
    name: 'nonlinearizable',
    sentence: `${keyText(violation)}no order explains the history up to line ${failed.completed ?? failed.invoked}, where this returns: ${lineOf(failed)}`,
    why: `${because ?? longest}.`,
    proof: [
      ...(proof === undefined ? [] : [`${because}:`, ...listed(proof.operations)]),
      ...(proof !== undefined && deepest.length === 0 ? [] : [longest, ...more, ...listed(legal)]),
    ],
    operations: [
      ...new Set([...(proof?.operations ?? legal), failed].filter(({ invoked }) => invoked > 0).map(nameOf)),
    ],
    misfit,
  }
}

function ordersOf(checked: CheckedHistory): readonly LegalOrder[] {
  if (checked.verdict === 'undecided') return []
  if (checked.verdict === 'linearizable') return [{ operations: checked.order.map(nameOf) }]
  const failed = { operation: nameOf(checked.failed), state: checked.deepestState }
  return [{ operations: checked.deepest.map(nameOf).filter((name) => name !== failed.operation), failed }]
}

function keyText({ key }: Pick<Violation, 'key'>): string {
  return key === undefined ? '' : `key ${JSON.stringify(key)}: `
}

function nameOf({ invoked, columns }: Checked): string {
  return nameAt({ line: invoked, column: columns?.[0] })
}

function lineOf({ text, invoked, completed, columns }: Checked): string {
  const end = completed === undefined ? undefined : { line: completed, column: columns?.[1] }
  const place = linesText({ line: invoked, column: columns?.[0] }, end)
  return `${shortened(text, VALUE_END)} (${place}${end === undefined ? ', outcome unknown' : ''})`
}
