/** Gives a file in ordeal's own format to all checkers. */
import { linesText, notesOnReading } from '../../../checkers/files/workload.ts'
import { shortenedFinding } from '../../../checkers/history-file.ts'
import { ordersOf } from '../../../checkers/linearizability/orders.ts'
import { meaningOf } from '../../../checkers/meanings.ts'
import type { CheckedFile, ShownAnomaly } from '../../../reports/checked-file.ts'
import { namedDamages } from '../../../reports/damage.ts'
import { findingsIn, otherReasons } from '../../../reports/doubt-sentences.ts'
import { asSentence, listed } from '../../../reports/format.ts'
import { jsonReport } from '../../../reports/json.ts'
import { invocationOf, operationLabel, operationsOf } from '../../../reports/operation-view.ts'
import { distinctAnomalies, guaranteesOf } from '../../../reports/run-sentences.ts'
import { witnessLines } from '../../../reports/text/witness.ts'
import { History, NO_PAIR } from '../../core/history/history.ts'
import { HistoryParser } from '../../core/history/history-file.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { totalsOf } from '../../core/results/totals.ts'
import { inFile, unpacked } from '../../run/store/reader.ts'
import { type Check, refuseJobs, withinTime } from './check-options.ts'
import { recordOfHistory } from './history-record.ts'
import { type HistorySource, readerOf } from './history-source.ts'

const CHUNK_BYTES = 1 << 20
const MILLISECOND_NS = 1e6
const WITNESS_MAX = 12

/** `isUnread` is set if no anomaly was found and the model could not read the values. Throws UsageError HISTORY_MALFORMED. */
export function byCheckers({ source, options, budget }: Check): CheckedFile & { readonly isUnread: boolean } {
  const { history, tornLine, nameOf } = inFile(source.path, () => parsed(source))
  refuseJobs(options)
  const leftOut = tornLine === undefined ? [] : ['the last line, which was cut short']
  const record = recordOfHistory(
    source.path,
    history,
    options.model,
    options.checker,
    withinTime(budget, options),
    leftOut,
  )
  const applied = guaranteesOf(record).filter(({ verdict }) => verdict !== 'not-applicable')
  const model = record.results.map(({ stats }) => stats['model']).find((name) => typeof name === 'string')
  const findings = findingsOf(record, history, nameOf)
  // Hide unknown results, which `reasons` covers. Show inapplicable checkers only if skipped, with `--checker`, or if none applied.
  const isAsked = options.checker !== undefined || applied.length === 0
  const results = record.results.filter(({ verdict, isSkipped }) =>
    verdict === 'not-applicable' ? isAsked || isSkipped : verdict !== 'unknown',
  )
  return {
    path: source.path,
    verdict: record.verdict,
    checked: `${listed(applied.map(({ checker }) => checker)) || 'no guarantee'}${model === undefined ? '' : ` against the model ${model}`}`,
    counts: record.counts.all,
    totals: applied.length === 0 ? undefined : totalsOf(record),
    damaged: () => namedDamages(record, history).map(({ kind, invocations }) => [kind, invocations.map(nameOf)]),
    reasons: [...findingsIn(record).map(({ sentence }) => sentence), ...otherReasons(record)].map(asSentence),
    doubts: record.doubts,
    findings,
    notes: [
      ...(findings.some(({ name }) => name === 'garbage-read')
        ? ['If the value was there at first, say so by --initial.']
        : []),
      ...notesOnReading({ tornLine }),
      ...results.map(({ checker, verdict, reason }) => `${checker}: ${verdict}${reason ? ` (${reason})` : ''}`),
    ],
    reading: 'plain',
    isUnread: record.verdict === 'unknown' && model === undefined,
    orders: () =>
      ordersOf(history, record.results).map(({ invocations, states, failed }) => ({
        operations: invocations.map(nameOf),
        states,
        failed: failed && { operation: nameOf(failed.invocation), state: failed.state },
      })),
    shortened: shortenedFinding,
    jsonWith: (common) => jsonReport({ ...record, ...common }),
  }
}

/** The parser makes up times for a file without them. If all would print as 0.000 s, operations are named by their lines. */
function parsed(source: HistorySource) {
  const parser = new HistoryParser()
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
  const parse = (read: (buffer: Buffer) => number) => {
    for (let count = read(chunk); count > 0; count = read(chunk)) parser.push(chunk.subarray(0, count))
  }
  if (source.isGzipped) parse(readerOf(unpacked(source.bytes())))
  else source.streamed(parse)
  const { history, tornBytes } = parser.end()
  const { time, process, pair, node, nodes } = history.columns
  const at = (index = NO_PAIR) => (index === NO_PAIR ? undefined : { line: parser.lineOf(index) })
  const origin = (index: number) => {
    const who = [`process ${process[index]}`, nodes[node[index] as number] ?? []].flat().join(' on ')
    return `${who} (${linesText({ line: parser.lineOf(index) }, at(pair[index]))})`
  }
  const hasTimes = Number(time.at(-1)) - Number(time[0]) >= Math.max(MILLISECOND_NS, history.length)
  return {
    history: hasTimes ? history : new History({ ...history.columns, origin }),
    tornLine: tornBytes > 0 ? parser.lineOf(history.length) : undefined,
    nameOf: (index: number) => String(parser.lineOf(index)),
  }
}

function findingsOf(record: RunRecord, history: History, nameOf: (index: number) => string): readonly ShownAnomaly[] {
  const { origin } = history.columns
  return distinctAnomalies(record).map(({ checkers, anomaly }) => {
    const { name, sentence, headline, ops } = anomaly
    const invocations = [...new Set(ops.flatMap((index) => invocationOf(history, index) ?? []))]
    const rows = invocations
      .slice(-WITNESS_MAX)
      .map(
        (index) =>
          `${origin?.(index)}: ${operationsOf(history, [index], 1).operations.map((each) => operationLabel(each))}`,
      )
    const more = invocations.length > rows.length ? [`... ${invocations.length - rows.length} operations`] : []
    const proof = origin === undefined ? witnessLines(record, history, anomaly) : [...more, ...rows]
    return {
      name,
      sentence,
      headline,
      meaning: meaningOf(anomaly, checkers),
      proof,
      operations: invocations.map(nameOf),
    }
  })
}
