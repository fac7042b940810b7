/** Checks a history file with a workload's own checker, such as that of queues or Kafka, and not for linearizability. */
import { MalformedHistory, type PairedOperation, type PairedOperations, type Value } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { concluded } from '../../harness/core/verdict.ts'
import { KAFKA_FILES } from './kafka.ts'
import type { FileOperation, FileVerdict, FileWorkload } from './workload.ts'

/** Judges the operations. Throws MalformedHistory if they are not those of the workload. */
export function judgeFile(workload: FileWorkload, paired: PairedOperations, budget: Budget): FileVerdict {
  const operations = fileOperations(paired, workload !== KAFKA_FILES)
  const foreign = operations.find(({ f }) => !workload.functions.includes(f))
  if (foreign !== undefined)
    throw new MalformedHistory(
      foreign.recorded.invocation.line,
      `the checker ${workload.name} knows no function '${foreign.f}' (${workload.functions.join(', ')})`,
    )
  const judged = workload.judge(operations, budget)
  if (paired.lacksRealTime !== true || judged.verdict === 'invalid') return judged
  return {
    ...judged,
    totals: undefined,
    ...concluded(
      [],
      because('missing-evidence', 'the file does not say when each operation began, so a loss could not be seen'),
    ),
  }
}

function isPair(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value) && value.length === 2 && !Array.isArray(value[0])
}

/**
 * Detects Jepsen's independent keys, where every value is [key value]. A set or queue may hold pairs too, so this also
 * requires an invocation with [key nil], or a read that returns one pair and not a list of pairs.
 */
function hasIndependentKeys(operations: readonly PairedOperation[]): boolean {
  const showsKey = ({ invocation: { f }, asked, answered }: PairedOperation) =>
    (isPair(asked) && asked[1] === null) || (/read$|^drain$/.test(f) && isPair(answered))
  return (
    operations.every(({ asked }) => asked === null || isPair(asked)) &&
    operations.some(({ asked }) => isPair(asked)) &&
    operations.some(showsKey)
  )
}

/** Lists all operations in order of invocation, with only what is certain about their order. */
export function fileOperations(
  { operations, failed }: PairedOperations,
  mayHaveTuples: boolean,
): readonly FileOperation[] {
  const hasTuples = mayHaveTuples && hasIndependentKeys([...operations, ...failed])
  const located = (recorded: PairedOperation, hasFailed: boolean): FileOperation => {
    const { invocation, asked, answered } = recorded
    const { call, return: end = Number.POSITIVE_INFINITY } = recorded.sure ?? recorded
    const outcome = hasFailed ? 'fail' : Number.isFinite(end) ? 'ok' : 'info'
    const whole = asked ?? answered
    const key = hasTuples && isPair(whole) ? whole[0] : invocation.key
    const inner = (value: Value) => {
      if (!hasTuples) return value
      if (isPair(value) && String(value[0]) === String(key)) return value[1] ?? null
      throw new MalformedHistory((recorded.completion ?? invocation).line, `its value is not [${key ?? 'key'}, value]`)
    }
    const answer = outcome === 'ok' ? inner(answered ?? null) : undefined
    return {
      f: invocation.f,
      key: key?.toString(),
      asked: asked === null ? null : inner(asked),
      answered: answer,
      outcome,
      call,
      end,
      recorded,
    }
  }
  return [...operations.map((each) => located(each, false)), ...failed.map((each) => located(each, true))].sort(
    (a, b) => a.call - b.call,
  )
}
