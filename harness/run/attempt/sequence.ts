/** Builds a scripted test's sequence of events for the report, adding the recorded Raft logs and client results to each step. */
import { isWrite } from '../../../checkers/raft/facts/is-write.ts'
import { finalLog, LogReplay } from '../../../checkers/raft/log-view.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { Fact, FactStatus } from '../../core/fact.ts'
import { isClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import type { MemberLog, RaftEvidence } from '../../core/raft/evidence.ts'
import type { LogEntry, RaftLogEvent } from '../../core/raft/log.ts'
import { type EntryId, isSameId } from '../../core/raft/message.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import type { LogPoint, NodeLogView, RecordedStep, Sequence, SequenceStep, StepEntry } from '../../core/sequence.ts'
import { answersOf } from './step-answers.ts'

export type SequenceParts = {
  readonly notes: ScriptNotes
  readonly evidence: ScriptEvidence
  readonly facts: readonly Fact[]
  /** Why the healing or the final reads stopped early, if they did. */
  readonly stopped: string | undefined
  readonly copyAt: (name: string) => RaftEvidence | undefined
}

/** Builds the report's sequence of events from the Raft logs. Returns undefined without logs, or if the tested entry is unknown. */
export function sequenceOf(stated: readonly SequenceStep[], parts: SequenceParts): Sequence | undefined {
  const { notes, evidence, facts } = parts
  const { T: term, i: index } = notes.numbers
  const { members } = evidence.raft
  if (term === undefined || index === undefined || members.length === 0) return undefined
  const subject = { term, index }
  const indexes = indexesOf(members, subject)
  const logAt = logReader(parts, indexes)
  let logs: readonly NodeLogView[] = members.map(({ node }) => ({ node, commit: 0, entries: [], overwritten: [] }))
  const steps = stated.map((step): RecordedStep => {
    const cited = facts.filter(({ name }) => step.facts?.includes(name))
    const changed = new Map(Object.entries(step.logs ?? {}).map(([node, point]) => [node, logAt(node, point)]))
    const doubt = statusOf(cited) === 'proved' ? doubtAbout(step, cited, changed, parts.stopped) : undefined
    const status = doubt === undefined ? statusOf(cited) : 'unknown'
    logs = logs.map((before) => {
      const { node } = before
      const shown = changed.get(node) ?? before
      const has = (id: EntryId) => shown.entries?.some((entry) => isSameId(entry, id))
      const knows = before.commit >= index || (step.committedAt === node && status === 'proved')
      const wasShown = before.entries?.some((entry) => isSameId(entry, subject)) === true || before.commit < index
      const state = step.states?.[node] === undefined ? before.state : step.states[node]
      return {
        node,
        ...(state && { state }),
        commit: Math.max(shown.commit, knows && wasShown && has(subject) ? index : 0),
        ...(shown.entries && { entries: shown.entries }),
        overwritten: [...before.overwritten, ...(before.entries ?? []).filter((entry) => has(entry) === false)],
      }
    })
    const answers = answersOf(step.operations ?? [], notes, evidence.history)
    return {
      sentence: step.sentence,
      status,
      ...(doubt && { doubt }),
      facts: cited.map(({ name }) => name),
      answers,
      logs,
    }
  })
  return { indexes, steps }
}

/** Builds the report's sequence of events from the cluster states that the test script recorded, or returns undefined without any. */
export function sequenceOfScenes({ notes, evidence, facts }: SequenceParts): Sequence | undefined {
  const steps = notes.moments.flatMap(({ sentence = '', scene }): readonly RecordedStep[] => {
    if (scene === undefined) return []
    const cited = facts.filter(({ name }) => scene.facts.includes(name))
    const logs = scene.nodes.map((node): NodeLogView => {
      const [state, write] = [scene.states[node], scene.write[node]]
      return { node, ...(state && { state }), commit: 0, overwritten: [], ...(write && { write }) }
    })
    const answers = answersOf(scene.operations, notes, evidence.history)
    return [
      { sentence, status: statusOf(cited), facts: cited.map(({ name }) => name), answers, logs, links: scene.links },
    ]
  })
  return steps.length === 0 ? undefined : { indexes: [], steps }
}

function statusOf(facts: readonly Fact[]): FactStatus {
  if (facts.some(({ status }) => status === 'refuted')) return 'refuted'
  return facts.every(({ status }) => status === 'proved') ? 'proved' : 'unknown'
}

function doubtAbout(
  step: SequenceStep,
  cited: readonly Fact[],
  logs: ReadonlyMap<string, Shown>,
  stopped: string | undefined,
): string | undefined {
  if (stopped !== undefined && Object.values(step.logs ?? {}).includes('end'))
    return `the attempt stopped early: ${stopped}`
  const { facts = [] } = step
  if (facts.length > 0 && cited.length === 0) return `the attempt has no fact called '${facts.join("' or '")}'`
  const missing = [...logs].flatMap(([node, { entries }]) => (entries === undefined ? [node] : []))
  return missing.length === 0 ? undefined : `the files of ${listed(missing)} do not show it`
}

/** Returns the log indexes to show: the tested entry, the entry after it, and the first entry of a later term. */
function indexesOf(members: readonly MemberLog[], { term, index }: EntryId): readonly number[] {
  const later = members.flatMap((member) => finalLog(member).entries.find((entry) => entry.term > term)?.index ?? [])
  const next = later.length === 0 ? index : Math.max(index, Math.min(...later))
  return [...new Set([index, index + 1, next])]
}

type Shown = Pick<NodeLogView, 'commit' | 'entries'>

function logReader(parts: SequenceParts, indexes: readonly number[]): (node: string, point: LogPoint) => Shown {
  const { raft } = parts.evidence
  const whatOf = entryNames(parts)
  const settled = settledIndex(raft.members)
  return (node, point) => {
    const source = typeof point === 'object' && 'copy' in point ? parts.copyAt(point.copy) : raft
    const events = source?.members.find((member) => member.node === node)?.events ?? []
    const end = lengthAt(events, point)
    if (end <= 0) return { commit: 0 }
    const replay = new LogReplay()
    for (const event of events.slice(0, end)) replay.apply(event)
    const entries = indexes
      .flatMap((index) => replay.entryAt(index) ?? [])
      .map((entry): StepEntry => ({ term: entry.term, index: entry.index, what: whatOf(entry) }))
    return { commit: Math.max(replay.hardState?.commit ?? 0, point === 'end' ? settled : 0), entries }
  }
}

/** Returns the number of log events before the moment that `point` describes, or 0 if the log never reaches that moment. */
function lengthAt(events: readonly RaftLogEvent[], point: LogPoint): number {
  const through = (matches: (event: RaftLogEvent) => boolean) => events.findIndex(matches) + 1
  if (point === 'end' || 'copy' in point) return events.length
  if ('stored' in point) return through((event) => event.type === 'entry' && isSameId(event, point.stored))
  if ('committed' in point) return through((event) => event.type === 'hard-state' && event.commit >= point.committed)
  if ('storedAfterTerm' in point)
    return through((event) => event.type === 'entry' && event.term > point.storedAfterTerm)
  const later = events.findIndex((event) => 'term' in event && event.term > point.endOfTerm)
  return later < 0 ? events.length : later
}

/**
 * Some systems store no commit index. But an entry of the last term that every node holds is committed, together with all
 * entries before it (extended Raft paper, 5.3). Returns the index of the last such entry, or 0.
 */
function settledIndex(members: readonly MemberLog[]): number {
  const logs = members.map(finalLog)
  const lastTerm = Math.max(...logs.map((log) => log.entryAt(log.lastIndex)?.term ?? 0))
  const index = Math.min(...logs.map(({ lastIndex }) => lastIndex))
  return logs.every((log) => log.entryAt(index)?.term === lastTerm) ? index : 0
}

/** Names an entry by the client's request, such as 'write 2', so that the logs and the answers use the same words. */
function entryNames({ notes, evidence: { history, logged } }: SequenceParts): (entry: LogEntry) => string {
  const written = history.op(notes.operations['write'] ?? 0)
  const key = isClientOp(written) ? written.key : undefined
  const requests = [...history.ops()].flatMap((op) => {
    if (!isClientOp(op) || op.type !== 'invoke' || op.key === undefined || op.key !== key) return []
    const write = logged({ f: op.f, key: op.key, value: op.value })
    return write === undefined ? [] : [{ write, name: `${op.f} ${typeof op.value === 'object' ? op.key : op.value}` }]
  })
  return (entry) =>
    requests.find(({ write }) => isWrite(entry, write))?.name ?? (entry.kind === 'no-op' ? 'no-op' : 'other')
}
