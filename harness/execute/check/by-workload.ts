/** Checks history files from other tools' workloads, such as Jepsen's kafka test, for which the user need not choose a model. */
import { relative } from 'node:path'
import { judgeEtcdReport } from '../../../checkers/files/etcd-report.ts'
import { judgeFile } from '../../../checkers/files/judge-file.ts'
import { KAFKA_FILES } from '../../../checkers/files/kafka.ts'
import { judgePieces } from '../../../checkers/files/kafka-pieces.ts'
import {
  type CountedVerdict,
  countsOf,
  type FileWorkload,
  notesOnReading,
  verdictOf,
} from '../../../checkers/files/workload.ts'
import { readFileText, shortenedFinding } from '../../../checkers/history-file.ts'
import type { ReadBytes } from '../../../checkers/isolation/streamed-edn.ts'
import { noWriteDoubt } from '../../../checkers/no-writes.ts'
import { type CheckedFile, nameAt } from '../../../reports/checked-file.ts'
import { because } from '../../core/doubts/doubt.ts'
import { UsageError } from '../../core/errors.ts'
import { type Check, type CheckOptions, namesOtherChecker, withinTime } from './check-options.ts'
import { hasAllEtcdClients } from './other-folders.ts'

export { isEtcdReport } from '../../../checkers/files/etcd-report.ts'
export { FILE_WORKLOADS, shownBy, takes } from '../../../checkers/files/recognise-file.ts'

/** A history is parsed in chunks of this many bytes, so that the parsed objects die before the garbage collector has to move them. */
const PIECE_BYTES = 1 << 16

export function byWorkload({ source, options, budget }: Check, workload: FileWorkload): CheckedFile {
  refuseOptions(workload.name, options)
  const read = source.operations()
  const judged = judgeFile(workload, read, budget)
  const whole = { ...judged, counts: countsOf(read), notes: [...judged.notes, ...notesOnReading(read)] }
  return resultOf(source.path, workload.name, `Checked: ${workload.promise}.`, whole)
}

/** Returns the result for a file that has no operations, or only reads that found nothing. */
export function withoutWrites({ source }: Check): CheckedFile {
  const read = source.operations()
  const counts = countsOf(read)
  const reason = Object.values(counts).some(Boolean)
    ? noWriteDoubt(counts)
    : because('too-few-operations', 'the file has no operations of clients')
  const judged = verdictOf([], reason, notesOnReading(read))
  const opening = 'The test may have ended early.'
  return resultOf(source.path, 'no guarantee', opening, { ...judged, counts })
}

/** Checks a Kafka history chunk by chunk, without loading the whole file. Returns undefined if the file cannot be checked that way. */
export function byKafkaPieces({ source, options }: Check): CheckedFile | undefined {
  refuseOptions(KAFKA_FILES.name, options)
  const judged = source.streamed((read) => judgePieces(piecesOf(read)))
  return judged && resultOf(source.path, KAFKA_FILES.name, `Checked: ${KAFKA_FILES.promise}.`, judged)
}

/** Yields the file's bytes in whole lines. */
function* piecesOf(read: ReadBytes): Generator<Uint8Array> {
  for (let rest = Buffer.alloc(0), isLast = false; !isLast; ) {
    const fresh = Buffer.allocUnsafe(Math.max(PIECE_BYTES, rest.length))
    const bytes = Buffer.concat([rest, fresh.subarray(0, read(fresh))])
    isLast = bytes.length === rest.length
    const lines = bytes.subarray(0, isLast ? bytes.length : bytes.lastIndexOf('\n') + 1)
    rest = bytes.subarray(lines.length)
    if (lines.length > 0) yield lines
  }
}

/** Judges the files of an etcd robustness report, or one such file that lies outside a report. */
export function byEtcdModel({ source, options, budget }: Check): CheckedFile {
  refuseOptions("etcd's own model", options, namesOtherChecker(options) ? ['checker'] : [])
  const { path, etcdFiles } = source
  const inReport = etcdFiles.map((file) => ({ name: relative(`${file}/../..`, file), text: readFileText(file) }))
  const files = inReport.length > 0 ? inReport : [{ name: '', text: source.text() }]
  const judged = judgeEtcdReport(
    files,
    inReport.length > 0 && hasAllEtcdClients(etcdFiles),
    withinTime(budget, options),
  )
  const opening = `This is a report of etcd's robustness tests, so the model is etcd's key-value store. Files read: ${files.length}.`
  const result = resultOf(path, 'linearizability', opening, judged)
  const findings = result.findings.map((each) => ({ ...each, headline: 'The history is not linearizable' }))
  return { ...result, findings, reading: undefined }
}

function refuseOptions(judge: string, options: CheckOptions, more: readonly (keyof CheckOptions)[] = []): void {
  const name = (['model', 'initial', 'jobs', 'isolation', ...more] as const).find((each) => options[each] !== undefined)
  if (name !== undefined)
    throw new UsageError('BAD_OPTION', `this history is judged by ${judge}, which takes no --${name}`, {
      hint: `Leave out --${name}.`,
    })
}

function resultOf(
  path: string,
  checker: string,
  opening: string,
  { counts, totals, damaged = [], ...judged }: CountedVerdict,
): CheckedFile {
  const notes = [opening, ...judged.notes]
  const anomalies = judged.anomalies.map(({ places: _, ...released }) => released)
  return {
    path,
    verdict: judged.verdict,
    checked: checker,
    counts,
    totals,
    damaged: () => damaged.map(([kind, places]) => [kind, places.map(nameAt)]),
    reasons: judged.reason === undefined ? [] : [`No verdict: ${judged.reason}.`],
    doubts: judged.doubts,
    findings: judged.anomalies.map((each) => ({
      ...each,
      proof: each.operations,
      operations: each.places.map(nameAt),
    })),
    notes,
    reading: 'plain',
    shortened: shortenedFinding,
    jsonWith: (common) => `${JSON.stringify({ file: path, checker, ...judged, anomalies, notes, ...common })}\n`,
  }
}
