/** Finds the client's requests of each frame in the history. */
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, type CompletionType, isClientOp } from '../../../harness/core/history/op.ts'
import { type EntryId, isSameId } from '../../../harness/core/raft/message.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { ClientAnswer, RecordedStep } from '../../../harness/core/sequence.ts'

export type FrameRequest = ClientAnswer & {
  /** The nodes that the request went to in this step. It is empty for an answer that an earlier step showed. */
  readonly nodes: readonly string[]
  /** It is 'sent' if a later step shows the answer, and absent without a history. */
  readonly outcome: CompletionType | 'sent' | undefined
  /** This is true if the request is the write whose fate the scenario tests. */
  readonly isSubject: boolean
  readonly isEarlier?: true
  readonly isWitness?: boolean
}

/** The write under test is shown from the step in which a log has it, and stays, because the verdict rests on its answer. */
export function requestsOf(
  { story }: ScriptRecord,
  steps: readonly RecordedStep[],
  subject: EntryId | undefined,
  history: History | undefined,
): readonly (readonly FrameRequest[])[] {
  const tested = story.operations['write']
  let known: FrameRequest | undefined
  return withTimelyAnswer(steps, tested, history).map(({ answers, logs }) => {
    const requests = answers.map((answer) => answered(answer, answer.op === tested, history))
    const isStored = logs.some(({ entries }) => entries?.some((entry) => subject && isSameId(entry, subject)))
    const own = requests.find(({ isSubject }) => isSubject)
    if (own === undefined && known !== undefined) return [{ ...known, nodes: [], isEarlier: true }, ...requests]
    known = own ?? (isStored ? sent(clientOpAt(history, tested)) : undefined)
    return own === undefined && known !== undefined ? [known, ...requests] : requests
  })
}

/** A script may look at an answer long after it came. The answer then moves to the first step that shows a later request. */
function withTimelyAnswer(
  steps: readonly RecordedStep[],
  tested: number | undefined,
  history: History | undefined,
): readonly RecordedStep[] {
  const completion = clientOpAt(history, tested === undefined ? undefined : history?.columns.pair[tested])
  if (completion === undefined) return steps
  const recordedStep = steps.findIndex(({ answers }) => answers.some(({ op }) => op === tested))
  const dueStep = steps.findIndex(({ answers }) => answers.some(({ op }) => op > completion.index))
  if (dueStep < 0 || dueStep >= recordedStep) return steps
  const moved = steps[recordedStep]?.answers.filter(({ op }) => op === tested) ?? []
  return steps.map((step, i) => {
    if (i === dueStep) return { ...step, answers: [...moved, ...step.answers] }
    return i === recordedStep ? { ...step, answers: step.answers.filter(({ op }) => op !== tested) } : step
  })
}

function clientOpAt(history: History | undefined, index = -1): ClientOp | undefined {
  const op = history !== undefined && index >= 0 && index < history.length ? history.op(index) : undefined
  return op !== undefined && isClientOp(op) ? op : undefined
}

function sent(invocation: ClientOp | undefined): FrameRequest | undefined {
  if (invocation?.node === undefined) return undefined
  const { f, value, node, index } = invocation
  const sentence = `${typeof value === 'number' ? `${f} ${value}` : `a ${f}`} was sent to ${node}`
  return { sentence, op: index, nodes: [node], outcome: 'sent', isSubject: true }
}

function answered(answer: ClientAnswer, isSubject: boolean, history: History | undefined): FrameRequest {
  const invocation = clientOpAt(history, answer.op)
  if (invocation === undefined) return { ...answer, nodes: [], outcome: undefined, isSubject }
  const type = clientOpAt(history, history?.columns.pair[answer.op])?.type
  // Equal answers of several nodes are stored as one sentence, with only the first of their operations.
  const several = / at each of ((?:\S+, )*\S+ and \S+) /.exec(answer.sentence)?.[1]?.split(/, | and /)
  const nodes = several ?? [invocation.node ?? []].flat()
  return { ...answer, nodes, outcome: type === 'ok' || type === 'fail' ? type : 'info', isSubject }
}
