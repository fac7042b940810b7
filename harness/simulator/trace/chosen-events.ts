/**
 * Selects the few recorded events that explain a violation: what went wrong, the operations of the witness, and the
 * elections and faults around them.
 */

import { type EntryId, idText } from '../../core/raft/message.ts'
import type { InsideEvent } from '../../core/results/inside-record.ts'
import type { FaultSummary } from '../../core/results/record.ts'
import { type FocusFinding, findingText, type InsideFocus } from './focus.ts'
import type { Note } from './note.ts'

const EVENTS_MAX = 18
const WRONG_MAX = 5
const OPERATIONS_MAX = 6
const LIVES_MAX = 6
const FINDINGS_MAX = 2
const ELECTIONS_MAX = 6
const FAULTS_MAX = 4
/**
 * Elections and faults are reported from this long before the first event that concerns the violation. Of the earlier
 * elections only the last is reported, to show who led.
 */
const BEFORE_NS = 1e9

/**
 * Returns the recorded events that the report lists, in order of time. `subjects` are the log entries that the
 * violation concerns. Routine appends and commits of other entries are left out.
 */
export function chosenEvents(
  notes: readonly Note[],
  focus: InsideFocus,
  subjects: readonly EntryId[],
): readonly InsideEvent[] {
  const about = new Set(subjects.map(idText))
  const { violationNs } = focus
  const until = notes.filter(({ timeNs }) => timeNs <= violationNs)
  const isAbout = ({ entries }: Note) => entries.some((id) => about.has(idText(id)))
  const wrong = until.filter(({ weight }) => weight === 'wrong').slice(0, WRONG_MAX)
  const operations = until
    .filter(({ kind, weight }) => kind === 'operation' && weight !== 'wrong')
    .slice(-OPERATIONS_MAX)
  const lives = until.filter(
    (note) => note.kind !== 'operation' && ['relevant', 'odd'].includes(note.weight) && isAbout(note),
  )
  const findings = focus.findings.filter(isFirstOfItsChecker).slice(0, FINDINGS_MAX).map(findingNote)
  const core = [...lastEndings(until, wrong[0]), ...wrong, ...operations, ...lives.slice(0, LIVES_MAX), ...findings]
  const fromNs = Math.min(violationNs, ...core.map(({ timeNs }) => timeNs)) - BEFORE_NS
  // Keep the elections and faults from before the violation. Those at the same instant are kept only if a Raft monitor
  // found the violation, since they may have caused it. A fault that a script heals just as a client gets its answer is
  // irrelevant.
  const context = [...until.filter(({ weight }) => weight === 'context'), ...faultNotes(focus, until, fromNs)]
    .filter(({ timeNs }) => timeNs < violationNs || (timeNs === violationNs && focus.operations.length === 0))
    .sort((a, b) => a.timeNs - b.timeNs)
  const whoLed = context.filter(({ kind, timeNs }) => kind === 'election' && timeNs < fromNs).slice(-1)
  const room = Math.max(1, EVENTS_MAX - core.length - whoLed.length)
  const isSeenEarlier = (note: Note) => note.timeNs < fromNs && until.includes(note)
  const near = context.filter((note) => !isSeenEarlier(note))
  const elections = near.filter(({ kind }) => kind === 'election').slice(-Math.min(ELECTIONS_MAX, room))
  const acted = near
    .filter(({ kind }) => kind === 'fault')
    .slice(-Math.max(1, Math.min(FAULTS_MAX, room - elections.length)))
  const chosen = new Set<Note>([...core, ...whoLed, ...elections, ...acted])
  // Events with equal times keep the order in which they were noted, which is their causal order.
  return [...new Set([...notes, ...chosen])]
    .filter((note) => chosen.has(note))
    .sort(byTime)
    .map(plain)
}

/**
 * If the event `wrong` happened as its node restarted, returns the kill or power loss that had stopped that node,
 * together with the faults at the same instant. The report shows these however many faults came later.
 */
function lastEndings(notes: readonly Note[], wrong: Note | undefined): readonly Note[] {
  if (wrong === undefined) return []
  const faults = notes.filter(({ kind, timeNs }) => kind === 'fault' && timeNs <= wrong.timeNs)
  const [ended, started] = faults.filter(({ nodes }) => nodes[0] === wrong.nodes[0]).slice(-2)
  return started?.timeNs === wrong.timeNs
    ? faults.filter(({ timeNs }) => timeNs === ended?.timeNs).slice(0, FAULTS_MAX)
    : []
}

function isFirstOfItsChecker({ checker }: FocusFinding, i: number, all: readonly FocusFinding[]): boolean {
  return all.findIndex((each) => each.checker === checker) === i
}

function findingNote(finding: FocusFinding): Note {
  const { timeNs, nodes } = finding
  return {
    timeNs: Math.max(0, timeNs),
    kind: 'finding',
    nodes,
    sentence: findingText(finding),
    weight: 'wrong',
    entries: [],
  }
}

/** Sorts by time. At equal times, a monitor's finding comes after the event that caused it. */
function byTime(a: Note, b: Note): number {
  return a.timeNs - b.timeNs || Number(a.kind === 'finding') - Number(b.kind === 'finding')
}

function plain({ timeNs, kind, nodes, sentence, op, weight, lacksEntry }: Note): InsideEvent {
  return {
    timeNs,
    kind,
    nodes,
    sentence,
    wrong: weight === 'wrong',
    ...(op === undefined ? {} : { op }),
    ...(lacksEntry && { lacksEntry }),
  }
}

/**
 * Returns events for the start and end of the last faults that were in force between `fromNs` and the violation. It
 * skips faults that are already recorded as a node's kill, pause or restart. A fault that immediately replaces another
 * appears as a single change.
 */
function faultNotes(
  { nodes: all, faults, violationNs }: InsideFocus,
  notes: readonly Note[],
  fromNs: number,
): readonly Note[] {
  const seen = notes.filter(({ kind }) => kind === 'fault')
  const inForce = faults.filter(({ nodes, beganNs, phases: { applied, verified, impugned, healed } }) => {
    const isSeen = ({ timeNs, nodes: [node] }: Note) => timeNs === applied && node !== undefined && nodes.includes(node)
    if (applied === undefined || verified === undefined || impugned !== undefined) return false
    return (beganNs ?? applied) <= violationNs && (healed ?? violationNs) >= fromNs && !seen.some(isSeen)
  })
  const acted = inForce.slice(-FAULTS_MAX)
  const at = (
    timeNs: number | undefined,
    { type, target, nodes, chosen, parameters }: FaultSummary,
    what: string,
  ): readonly Note[] => {
    if (timeNs === undefined) return []
    const direction = nodes.length < all.length ? parameters?.['direction'] : undefined
    const way = direction === 'inbound' || direction === 'outbound' ? ` (${direction} only)` : ''
    const whom = nodes.length === 0 ? '' : ` on ${nodes.join(', ')}${way}`
    const sentence = `${type}${target === 'plan' || chosen !== undefined ? '' : ` ${target}`} ${what}${whom}.`
    return [{ timeNs, kind: 'fault', nodes, sentence, weight: 'context', entries: [] }]
  }
  const follows = (before: FaultSummary, after: FaultSummary) =>
    before !== after && before.type === after.type && before.phases.healed === after.phases.applied
  return acted.flatMap((fault) => [
    ...at(
      fault.beganNs ?? fault.phases.applied,
      fault,
      acted.some((other) => follows(other, fault)) ? 'changed' : 'began',
    ),
    ...at(acted.some((other) => follows(fault, other)) ? undefined : fault.phases.healed, fault, 'ended'),
  ])
}
