/**
 * Decides what each frame of an attempt's picture shows. Everything in a frame is taken from the attempt's record or its
 * history, so a frame leaves out what the attempt did not observe.
 */
import type { Fact } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type EntryId, isSameId } from '../../../harness/core/raft/message.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { NodeLogView, RecordedStep } from '../../../harness/core/sequence.ts'
import { type FrameLink, linksOf } from './frame-links.ts'
import { type FrameMessage, messagesOf } from './frame-messages.ts'
import { type FrameRequest, requestsOf } from './frame-requests.ts'
import type { PlacedStep } from './history-steps.ts'

export type FrameNode = NodeLogView & {
  /** The entries that the node's log did not have in the frame before. */
  readonly gained: readonly EntryId[]
  /** The entries that the log had in the frame before, and has given up. */
  readonly lost: readonly EntryId[]
  /** True if the evidence of a violation in this step is at this node. */
  readonly isWitness: boolean
}

export type StepFrame = {
  readonly step: PlacedStep
  readonly facts: readonly Fact[]
  /** The entry under test. It is absent if the logs could not be read. */
  readonly subject: EntryId | undefined
  readonly nodes: readonly FrameNode[]
  readonly links: readonly FrameLink[]
  readonly messages: readonly FrameMessage[]
  readonly requests: readonly FrameRequest[]
  /** What was found, if this step shows a violation or a failed assertion. */
  readonly violation: string | undefined
}

/** Without the history, the frames lack the client's arrows, and the cuts of a scenario that shows logs. */
export function framesOf(record: ScriptRecord, steps: readonly PlacedStep[], history?: History): readonly StepFrame[] {
  const { T: term, i: index } = record.story.numbers
  const hasLogs = record.sequence !== undefined && record.sequence.indexes.length > 0
  const subject = hasLogs && term !== undefined && index !== undefined ? { term, index } : undefined
  const requests = requestsOf(record, steps, subject, history)
  const links = linksOf(record, steps, history)
  const byChecker = checkerViolation(record, steps, history)
  let before: readonly FrameNode[] = []
  return steps.map((step, i) => {
    const facts = factsOf(record, step)
    const refuted = record.verdict === 'invalid' ? facts.filter(isViolation) : []
    const proofs = refuted.flatMap((fact) => fact.proofs)
    const ops = [
      ...proofs.flatMap((proof) => ('op' in proof ? [proof.op] : [])),
      ...(byChecker?.step === step ? [byChecker.op] : []),
    ]
    const asked = (requests[i] ?? []).map((request) => ({
      ...request,
      isWitness: ops.some((op) => op === request.op || history?.columns.pair[op] === request.op),
    }))
    const logs = step.logs.map((log) => withChanges(withoutUnprovedRole(record, steps.slice(0, i + 1), log), before))
    // The last step sums up the whole recovery, which no few messages explain.
    const sent = i === steps.length - 1 ? [] : messagesOf(record, { facts, subject, before, nodes: logs })
    const messages = sent.map((message) => ({
      ...message,
      isWitness: proofs.some((proof) => 'trace' in proof && proof.trace === message.n),
    }))
    const witnesses = [
      ...messages.flatMap(({ isWitness, from }) => (isWitness ? [from] : [])),
      ...proofs.flatMap((proof) => ('node' in proof ? [proof.node] : [])),
      ...asked.flatMap(({ isWitness, nodes }) => (isWitness ? nodes : [])),
    ]
    const nodes = logs.map((log) => ({ ...log, isWitness: witnesses.includes(log.node) }))
    before = nodes
    const violation = refuted[0]?.sentence ?? (byChecker?.step === step ? byChecker.sentence : step.failure)
    return { step, facts, subject, nodes, links: links[i] ?? [], messages, requests: asked, violation }
  })
}

function factsOf({ facts }: ScriptRecord, step: RecordedStep): readonly Fact[] {
  return facts.filter(({ name }) => step.facts.includes(name))
}

function isViolation({ kind, status }: Fact): boolean {
  return kind === 'held' && status === 'refuted'
}

/** A violation that a checker found belongs to the step that shows the last operation of the witness. */
function checkerViolation(
  record: ScriptRecord,
  steps: readonly RecordedStep[],
  history: History | undefined,
): { readonly step: RecordedStep; readonly op: number; readonly sentence: string } | undefined {
  if (record.verdict !== 'invalid') return undefined
  for (const { ops, sentence } of record.results.flatMap(({ anomalies }) => anomalies)) {
    const op = ops.reduce((last, each) => Math.max(last, each), -1)
    const step = steps.find(({ answers }) => answers.some((each) => [op, history?.columns.pair[op]].includes(each.op)))
    if (step !== undefined) return { step, op, sentence }
  }
  return undefined
}

/** A step that may not have happened only expects its new leader or candidate. `steps` ends with the step of `log`. */
function withoutUnprovedRole(record: ScriptRecord, steps: readonly RecordedStep[], log: NodeLogView): NodeLogView {
  const { state, ...rest } = log
  if (state !== 'leads' && state !== 'candidate') return log
  const since = steps.findLastIndex(({ logs }) => logs.find(({ node }) => node === log.node)?.state !== state) + 1
  const step = steps[since] as RecordedStep
  const isMissed = factsOf(record, step).some(({ kind, status }) => kind === 'reached' && status !== 'proved')
  return isMissed || step.status === 'unknown' ? rest : log
}

function withChanges(log: NodeLogView, before: readonly NodeLogView[]): Omit<FrameNode, 'isWitness'> {
  const earlier = before.find(({ node }) => node === log.node)
  const without = <Entry extends EntryId>(entries: readonly Entry[] = [], others: readonly EntryId[] = []) =>
    entries.filter((entry) => !others.some((other) => isSameId(entry, other)))
  // A log may get an entry back, and then it is no longer gone.
  const overwritten = without(log.overwritten, log.entries)
  return {
    ...log,
    overwritten,
    gained: without(log.entries, earlier?.entries),
    lost: without(overwritten, earlier?.overwritten),
  }
}
