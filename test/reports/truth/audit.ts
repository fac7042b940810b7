/**
 * Checks what a report says against the run itself. Every sentence must have the form of a known claim, and that claim
 * must be true. The claims read only the raw ops and the trace, and use no code of the checkers or the reports.
 */
import { headlineOf } from '../../../harness/core/results/anomaly-kinds.ts'
import { expectableIn, isExpected } from '../../../harness/core/results/expectation.ts'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { textReport } from '../../../reports/text/run.ts'
import { CLIENT_CLAIMS } from './client-claims.ts'
import { ELECTION_CLAIMS } from './election-claims.ts'
import { FAULT_CLAIMS } from './fault-claims.ts'
import { MONITOR_CLAIMS } from './monitor-claims.ts'
import { OBJECT_CLAIMS } from './object-claims.ts'
import { PRELUDE_CLAIMS } from './prelude-claims.ts'
import { RAFT_CLAIMS } from './raft-claims.ts'
import { WATCH_CLAIMS } from './watch-claims.ts'

const CLAIMS = [
  ...ELECTION_CLAIMS,
  ...CLIENT_CLAIMS,
  ...WATCH_CLAIMS,
  ...FAULT_CLAIMS,
  ...RAFT_CLAIMS,
  ...MONITOR_CLAIMS,
  ...PRELUDE_CLAIMS,
  ...OBJECT_CLAIMS,
]
/** Why may quote a monitor, after its name. */
const MONITOR =
  /^(election-(safety|quorum)|log-matching|leader-completeness|state-machine-safety|durability|commit-(monotone|quorum)|read-index|lease-safety|pre-vote|membership): /

function operationsOf(ops) {
  const [all, open] = [[], new Map()]
  for (const { index, time, process, type, f, key, node, value } of ops.filter((op) => op.process !== 'nemesis')) {
    if (type === 'invoke') {
      open.set(process, { process, f, key, node, value, call: index, start: time / 1e9, outcome: 'info' })
      all.push(open.get(process))
    } else
      Object.assign(open.get(process), {
        outcome: type,
        done: index,
        end: time / 1e9,
        ...(type === 'ok' && { result: value }),
      })
  }
  return all
}

function faultsOf(ops) {
  const all = ops.filter(({ process, value }) => process === 'nemesis' && value.fault !== undefined)
  return [...Map.groupBy(all, ({ value }) => value.fault).values()].flatMap((phases) => {
    const { planned, applied, healed = ops.at(-1) } = Object.fromEntries(phases.map((op) => [op.value.phase, op]))
    if (applied === undefined) return []
    const { nodes, detail } = applied.value
    return {
      type: applied.f,
      nodes,
      parameters: planned.value.detail,
      isConfirmed:
        phases.some(({ value }) => value.phase === 'verified') &&
        phases.every(({ value }) => value.phase !== 'impugned'),
      from: (detail?.beganNs ?? applied.time) / 1e9,
      to: healed.time / 1e9,
    }
  })
}

/** Returns a function that lists the sentences of a text about this run, each with `isTrue` and the `pattern` of its claim. */
export function readerOf({ record, history, trace }) {
  const ops = [...history.ops()]
  const anomalies = record.results.flatMap((result) => result.anomalies)
  const { lead } = diagnosisOf(record, history)
  const run = {
    trace,
    anomalies,
    operations: operationsOf(ops),
    faults: faultsOf(ops),
    nodes: Array.from({ length: record.scenario.nodes }, (_, i) => `n${i + 1}`),
    settings: record.scenario.settings,
    lead: lead.anomaly,
    witnesses: lead.anomaly.ops,
    violation: (record.inside?.violationNs ?? Number.POSITIVE_INFINITY) / 1e9,
  }
  return function read(whole) {
    const text = whole.replace(MONITOR, '').replace(/^A check inside the nodes also found: /, '')
    if (text === '') return []
    const readings = CLAIMS.flatMap((claim) => {
      const reading = claim.read(text, run)
      return reading === undefined ? [] : { ...reading, pattern: claim.pattern }
    })
    const [reading = { sentence: text, isTrue: false }] = readings.sort((a, b) => a.sentence.length - b.sentence.length)
    return [reading, ...read(text.slice(reading.sentence.length))]
  }
}

/** Returns the sentences of What and Why, and a line for each thing that is wrong with the report. */
export function audit(run) {
  const { record, history } = run
  const diagnosis = diagnosisOf(record, history)
  const read = readerOf(run)
  // The list of findings shows the sentences of the register checkers too.
  const listed = record.results.filter(({ checker }) => ['linearizability', 'acknowledged-writes'].includes(checker))
  const sentences = [diagnosis.what, diagnosis.why ?? ''].flatMap(read)
  const findings = listed.flatMap(({ anomalies }) => anomalies.flatMap(({ sentence }) => read(sentence)))
  const untrue = [...sentences, ...findings].filter(({ isTrue }) => !isTrue)
  const problems = [
    ...untrue.map(({ sentence, pattern }) => `${pattern === undefined ? 'no claim covers' : 'false'}: ${sentence}`),
    ...disagreements(run, diagnosis),
  ]
  return { sentences, findings, problems: problems.map((problem) => `${run.name}: ${problem}`) }
}

/** Compares the headline, the names, the figures and the exit code with each other. */
function disagreements({ record, history }, { headline, what, why = '', lead }) {
  const text = textReport(record, history, { colour: false })
  const [, names, held = '0'] =
    /^ {2}broken .*?\(anomaly: (.*?)\)(?:, and \d+ of Raft's invariants)?(?:; (\d+) other checks? passed)?/ms.exec(
      text.replaceAll(/\n {13}/g, ' '),
    ) ?? []
  const named = names?.split(', ') ?? []
  // Other damage beside the named anomaly still fails the expectation, but the name itself must be one that it takes.
  const meets = (anomaly) => isExpected({ verdict: 'invalid', anomaly }, record.verdict, expectableIn(record))
  const lost = record.results.find(({ checker }) => checker === 'acknowledged-writes')?.stats.lost
  const counted = /(\d+) of .* were lost/.exec(headline.replaceAll('\u202f', ''))
  const saysLost = /write was lost|writes were lost|No later answer shows/.test(`${headline} ${what} ${why}`)
  const words = new Set(`${headline} ${what} ${why}`.split(' '))
  const cut = [...text.replace(/\n {2}(?!what|why)\w.*/s, '').matchAll(/(\S+)…/g)]
  return Object.entries({
    'the headline is not that of the first name': lead.anomaly.isolation
      ? !headline.replaceAll(' ', '-').includes(`:-${named[0]}`)
      : !(counted
          ? named[0].startsWith('lost')
          : headline === headlineOf(lead.anomaly.name === named[0] ? lead.anomaly : (named[0] ?? ''))),
    'the headline miscounts the losses': counted && lost !== undefined && Number(counted[1]) !== lost,
    'a name does not satisfy --expect': !named.every(meets),
    'a lost write has another name': saysLost && !named.some((name) => ['lost-write', 'lost-element'].includes(name)),
    'a lost write is not in the figures': saysLost && lost === 0,
    'the guarantees that held are miscounted':
      Number(held) !==
      record.results.filter(({ checker, verdict }) => verdict === 'valid' && checker !== 'stats').length,
    'a word is cut': cut.some(([, word]) => !words.has(word)),
  }).flatMap(([problem, isThere]) => (isThere ? `${problem}\n${text}` : []))
}
