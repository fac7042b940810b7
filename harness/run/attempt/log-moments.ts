/**
 * Lays out the Raft logs of all members side by side. Logs have no timestamps, so they are compared at the point where
 * each member enters a new term, before it writes anything in that term, and at the end.
 */
import { LogReplay } from '../../../checkers/raft/log-view.ts'
import type { MemberLog, RaftEvidence } from '../../core/raft/evidence.ts'
import { type LogEntry, type RaftLogEvent, writeText } from '../../core/raft/log.ts'
import type { LogAtMoment, LogMoment } from '../../core/results/script-record.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'

/** At most this many entries of each log are shown, starting just before the entry that the script noted. */
const ENTRIES_MAX = 7
/**
 * The report shows at most this many side-by-side views of the logs: one for each new term, and one for the end. No
 * script passes through more terms.
 */
const MOMENTS_MAX = 8

/**
 * Returns each member's Raft log as of the start of every term after that of the write under test, and at the end. A
 * member is left out of the terms that it never reached. The result is empty if the write's term and index were not
 * recorded. If the test script copied the logs while it ran, those copies replace the per-term views.
 */
export function logMoments(
  { numbers, moments: noted }: ScriptNotes,
  { members }: RaftEvidence,
  copyAt: (moment: string) => RaftEvidence | undefined = () => undefined,
): readonly LogMoment[] {
  const { T, i } = numbers
  if (T === undefined || i === undefined) return []
  const terms = [...new Set(members.flatMap(({ events }) => events.flatMap((event) => termOf(event) ?? [])))]
    .filter((term) => term > T)
    .sort((a, b) => a - b)
    .slice(0, MOMENTS_MAX - 1)
  const moments = terms.map((term) => ({
    title: `when each entered term ${term}`,
    members: members.flatMap((member) => atTerm(member, term, i) ?? []),
  }))
  const whole = (title: string, logs: readonly MemberLog[]) => ({
    title,
    members: logs.flatMap((member) => (member.events.length === 0 ? [] : [view(member, member.events, i)])),
  })
  const copies = noted
    .map(({ name }) => ({ ...whole(`at the moment '${name}'`, copyAt(name)?.members ?? []), isCopy: true as const }))
    .filter((moment) => moment.members.length > 0)
    .slice(0, MOMENTS_MAX - 1)
  return withoutRepetition([...(copies.length > 0 ? copies : moments), whole('at the end', members)])
}

/** Returns the member's log as it was just before the member entered this term or a later one. */
function atTerm(member: MemberLog, term: number, index: number): LogAtMoment | undefined {
  const at = member.events.findIndex((event) => (termOf(event) ?? 0) >= term)
  return at < 0 ? undefined : view(member, member.events.slice(0, at), index)
}

/**
 * Returns the member's current term if the event is a hard state. Entries do not show it, since they may be from older
 * terms.
 */
function termOf(event: RaftLogEvent): number | undefined {
  return event.type === 'hard-state' ? event.term : undefined
}

function view({ node }: MemberLog, events: readonly RaftLogEvent[], index: number): LogAtMoment {
  const replay = new LogReplay()
  for (const event of events) replay.apply(event)
  const { hardState } = replay
  return {
    node,
    term: hardState?.term ?? replay.entryAt(replay.lastIndex)?.term ?? 0,
    ...(hardState === undefined ? {} : { commit: hardState.commit }),
    entries: replay.entries
      .filter((entry) => entry.index >= index - 1)
      .slice(0, ENTRIES_MAX)
      .map((entry) => ({ term: entry.term, index: entry.index, what: whatOf(entry) })),
  }
}

function whatOf({ kind, request }: LogEntry): string {
  if (request === undefined) return kind
  const [write] = request.writes
  return write === undefined ? request.kind : writeText(write)
}

/** Drops each view of the members' logs that is identical to the view before it. */
function withoutRepetition(moments: readonly LogMoment[]): readonly LogMoment[] {
  return moments.filter((moment, i) => JSON.stringify(moment.members) !== JSON.stringify(moments[i - 1]?.members))
}
