/**
 * Records what happens inside a simulated Raft cluster while a run is repeated, to explain its violation. Simulated
 * runs are deterministic, so the first run shows what to focus on. The recorder may therefore cost more than the
 * monitors: it roughly doubles the time of a run. It does not affect the run. Its memory is bounded, because it thins
 * out the spans, moments and messages that are far from the violation.
 */

import type { SimEvent, SimRaft } from '../../contracts/sim-system.ts'
import { idText } from '../../core/raft/message.ts'
import type { InsideRecord } from '../../core/results/inside-record.ts'
import type { SimObserver } from '../runtime/observer.ts'
import { answerNote, isCommitted } from './answers.ts'
import { CauseFinder } from './cause-finder.ts'
import { chosenEvents } from './chosen-events.ts'
import { CopyTracker } from './copy-tracker.ts'
import { EventLog, type FollowedEntries } from './event-log.ts'
import { type FocusOperation, type InsideFocus, instantsOf, isNear } from './focus.ts'
import { KeptMoments } from './log-moments.ts'
import { MessageTracker } from './message-tracker.ts'
import { type NodeNow, seen } from './node-now.ts'
import type { Note } from './note.ts'
import { Prelude } from './prelude.ts'
import { SpanTracker } from './span-tracker.ts'
import { subjectsOf, summaryOf } from './summary.ts'

/**
 * When more than twice this many events are recorded, the oldest background events (routine elections and faults) are
 * dropped to get back to this number.
 */
const NOTES_MAX = 400

const LOST = { cut: 'cut', dead: 'down', quality: 'link', rule: 'rule' } as const
const ENDED = { kill: 'was killed', power: 'lost power', exit: 'ended itself' } as const

/**
 * Moves an event from the cluster's startup, such as the first election, to time 0. The report shows the nodes' logs at
 * that event only if the event has the weight 'wrong', as a breach of Raft's rules does.
 */
function beforeTheRun({ moment, ...note }: Note): Note {
  const moved = { ...note, timeNs: 0, sentence: `Before the run began: ${note.sentence}` }
  return note.weight === 'wrong' && moment !== undefined ? { ...moved, moment } : moved
}

/**
 * Selects the entries to follow: those that the witness wrote, or, if it wrote none, those in the monitors' findings.
 */
function watchedOf({ operations, findings }: InsideFocus): FollowedEntries {
  const descriptions = new Set(operations.flatMap(({ writes }) => writes ?? []))
  const ofOneCall = new Set(operations.flatMap(({ writes, isAmbiguous }) => (isAmbiguous ? [] : (writes ?? []))))
  return {
    descriptions,
    ofOneCall,
    indexes: new Set(descriptions.size > 0 ? [] : findings.flatMap(({ indexes }) => indexes)),
  }
}

export class InsideRecorder implements SimObserver {
  readonly #raft: Pick<SimRaft, 'view' | 'describe'>
  readonly #focus: InsideFocus
  readonly #originUs: number
  readonly #now = new Map<string, NodeNow>()
  readonly #spans: ReadonlyMap<string, SpanTracker>
  readonly #moments: KeptMoments
  readonly #messages: MessageTracker
  readonly #eventLog: EventLog
  readonly #copies: CopyTracker
  readonly #causes: CauseFinder
  readonly #prelude: Prelude
  readonly #notes: Note[] = []
  /** The write presumed missed: among the anomaly's operations, the last write acknowledged before another of them began. */
  readonly #missed: FocusOperation | undefined
  #answersDue: InsideFocus['operations']

  /** `originUs` is the start of the run on the simulator's clock. */
  constructor(raft: Pick<SimRaft, 'view' | 'describe'>, focus: InsideFocus, originUs = 0) {
    this.#raft = raft
    this.#focus = focus
    this.#originUs = originUs
    const instants = instantsOf(focus)
    const near = (fromNs: number, toNs: number) => isNear(instants, fromNs, toNs)
    this.#spans = new Map(focus.nodes.map((node) => [node, new SpanTracker(near)]))
    this.#moments = new KeptMoments(focus.violationNs)
    this.#messages = new MessageTracker(instants)
    this.#eventLog = new EventLog(watchedOf(focus), focus.describe, (note) => this.#keep(note))
    this.#copies = new CopyTracker(focus.describe)
    this.#causes = new CauseFinder(focus)
    this.#prelude = new Prelude(raft, focus)
    this.#missed = focus.operations.findLast(
      ({ writes, outcome, endNs = 0 }) =>
        writes !== undefined && outcome === 'ok' && focus.operations.some(({ startNs }) => startNs >= endNs),
    )
    this.#answersDue = [...focus.operations].sort((a, b) => (a.endNs ?? a.startNs) - (b.endNs ?? b.startNs))
  }

  step(node: string, state: unknown, timeUs: number, event: SimEvent): void {
    const timeNs = this.#until(timeUs)
    const before = this.#now.get(node)
    const now = seen(node, this.#raft.view(state), before?.paused ?? false)
    this.#now.set(node, now)
    this.#spans.get(node)?.note(timeNs, now)
    if (before !== undefined) this.#prelude.stepped(timeNs, before, now, event)
    const first = before === undefined || before.role === 'down'
    if (!first) {
      const all = this.#all()
      this.#eventLog.stepped(timeNs, before, now, all)
      this.#causes.stepped(timeNs, before, now, all)
    } else if (before !== undefined) this.#eventLog.cameBack(timeNs, before, now)
    if (now.commit !== before?.commit) this.#copies.noteReplacements(now, this.#eventLog.watchedEntries())
    if (now.log !== before?.log && timeNs <= this.#focus.violationNs)
      this.#copies.note(timeNs, now, first, this.#eventLog.watchedEntries())
  }

  sent(from: string, to: string, message: unknown, timeUs: number): void {
    const described = this.#raft.describe(from, to, message)
    this.#messages.sent(this.#until(timeUs), described, message)
    this.#eventLog.sent(described)
    this.#prelude.sent(this.#until(timeUs), described)
  }

  delivered(from: string, to: string, message: unknown, timeUs: number, sentUs: number): void {
    const [timeNs, described] = [this.#until(timeUs), this.#raft.describe(from, to, message)]
    this.#messages.arrived(timeNs, described, message)
    this.#prelude.delivered(timeNs, (sentUs - this.#originUs) * 1000, described)
  }

  lost(from: string, to: string, message: unknown, timeUs: number, why: keyof typeof LOST): void {
    this.#messages.lost(this.#until(timeUs), this.#raft.describe(from, to, message), message, LOST[why])
  }

  answered(node: string, request: number, timeUs: number): void {
    const now = this.#now.get(node)
    if (now !== undefined) this.#causes.answered(this.#until(timeUs), request, now, this.#eventLog.committed.highest)
  }

  completed(_node: string, request: number, _completion: unknown, timeUs: number): void {
    this.#causes.completed(this.#until(timeUs), request)
  }

  started(node: string, timeUs: number, life: number): void {
    const timeNs = this.#until(timeUs)
    if (life > 1) this.#fault(timeNs, node, `${node} was started again.`)
  }

  ended(node: string, timeUs: number, how: keyof typeof ENDED): void {
    this.#become(this.#until(timeUs), node, { role: 'down', paused: false })
    this.#fault(this.#until(timeUs), node, `${node} ${ENDED[how]}.`)
  }

  paused(node: string, timeUs: number): void {
    this.#become(this.#until(timeUs), node, { paused: true })
    this.#fault(this.#until(timeUs), node, `${node} was paused.`)
  }

  resumed(node: string, timeUs: number): void {
    this.#become(this.#until(timeUs), node, { paused: false })
    this.#fault(this.#until(timeUs), node, `${node} was resumed.`)
  }

  /** Builds the record after the run has ended. `endNs` is measured from the start of the run. */
  finish(endNs: number): InsideRecord {
    this.#answerUntil(Number.POSITIVE_INFINITY)
    const { violationNs, nodes } = this.#focus
    const until = this.#notes.filter(({ timeNs }) => timeNs <= violationNs).sort((a, b) => a.timeNs - b.timeNs)
    const subjects = subjectsOf(until)
    const events = chosenEvents(until, this.#focus, subjects)
    const reported = events.filter(({ kind }) => kind !== 'fault' && kind !== 'election')
    const fromNs = Math.min(violationNs, ...reported.map(({ timeNs }) => timeNs))
    const { messages, leftOut } = this.#messages.finish({
      subjects,
      causes: reported,
      elections: events.filter(({ kind }) => kind === 'election'),
      fromNs,
      toNs: violationNs,
    })
    const gist = summaryOf(until, this.#focus, this.#eventLog.committed)
    const missed = this.#missed?.writes === undefined ? [] : this.#eventLog.idsOf(this.#missed.writes)
    const cause = this.#causes.cause([...missed, ...subjects], gist !== undefined)
    const snapshots = this.#causes.snapshots()
    const prelude = [...this.#prelude.sentences(this.#all()), ...(gist === undefined ? this.#committedWrite() : [])]
    return {
      nodes: nodes.map((node) => ({ node, spans: this.#spans.get(node)?.finish(Math.max(endNs, 0)) ?? [] })),
      endNs,
      violationNs,
      ...(gist === undefined ? {} : { gist }),
      ...(cause === undefined ? {} : { cause }),
      ...(snapshots.length === 0 ? {} : { snapshots }),
      ...(prelude.length === 0 ? {} : { prelude }),
      tracked: this.#copies.finish(),
      ...this.#lostWrite(),
      events,
      moments: this.#moments.finish(subjects, this.#focus.describe),
      messages,
      messagesLeftOut: leftOut,
    }
  }

  /**
   * Returns true while the acknowledged write that a client failed to see is neither committed nor lost. A partitioned leader may
   * keep such a write for seconds after the violation, so the diagnostic rerun must continue until the outcome is known.
   */
  isFateOpen(): boolean {
    const ids = this.#missed?.writes === undefined ? [] : this.#eventLog.idsOf(this.#missed.writes)
    const isOpen = ids.length > 0 && !ids.some((id) => isCommitted(this.#eventLog.committed, id))
    return isOpen && this.#lostWrite().lostWrite === undefined
  }

  /** Says so if the write that a client missed was committed, since the bug is then in the state machine or the read path. */
  #committedWrite(): readonly string[] {
    const { writes, isAmbiguous } = this.#missed ?? {}
    const ids = writes === undefined || isAmbiguous ? [] : this.#eventLog.idsOf(writes)
    const id = ids.find((each) => isCommitted(this.#eventLog.committed, each))
    return id === undefined ? [] : [`The acknowledged write was committed as ${idText(id)} ${writes}.`]
  }

  #lostWrite(): Pick<InsideRecord, 'lostWrite'> {
    const missed = this.#missed
    const proof = missed?.writes === undefined ? undefined : this.#copies.proofOfLoss(missed.writes)
    return missed === undefined || proof === undefined ? {} : { lostWrite: { op: missed.op, proof } }
  }

  /**
   * Converts a simulator time to nanoseconds since the start of the run. As a side effect, it records the cluster's
   * state for each operation of the witness that has completed by then.
   */
  #until(timeUs: number): number {
    const timeNs = (timeUs - this.#originUs) * 1000
    this.#answerUntil(timeNs)
    return timeNs
  }

  #answerUntil(timeNs: number): void {
    for (;;) {
      const due = this.#answersDue[0]
      if (due === undefined || (due.endNs ?? due.startNs) > timeNs) return
      this.#answersDue = this.#answersDue.slice(1)
      const entries = due.writes === undefined ? [] : this.#eventLog.idsOf(due.writes)
      const isLast = this.#answersDue.length === 0
      this.#keep(answerNote(due, isLast, this.#all(), this.#eventLog.committed, entries))
    }
  }

  #all(): readonly NodeNow[] {
    return this.#focus.nodes.flatMap((node) => this.#now.get(node) ?? [])
  }

  #become(timeNs: number, node: string, change: Partial<Pick<NodeNow, 'role' | 'paused'>>): void {
    const before = this.#now.get(node)
    if (before === undefined) return
    const now = { ...before, ...change }
    this.#now.set(node, now)
    this.#spans.get(node)?.note(timeNs, now)
  }

  #fault(timeNs: number, node: string, sentence: string): void {
    this.#keep({ timeNs, kind: 'fault', nodes: [node], sentence, weight: 'context', entries: [] })
  }

  #keep(noted: Note): void {
    const note = noted.timeNs < 0 ? beforeTheRun(noted) : noted
    this.#notes.push(note)
    if (note.moment !== undefined && note.timeNs <= this.#focus.violationNs)
      this.#moments.keep({
        timeNs: note.timeNs,
        title: note.moment,
        weight: note.weight,
        of: note.nodes,
        nodes: this.#all(),
      })
    if (this.#notes.length > 2 * NOTES_MAX) {
      const context = this.#notes.filter(({ weight }) => weight === 'context')
      const dropped = new Set(context.slice(0, Math.max(0, this.#notes.length - NOTES_MAX)))
      this.#notes.splice(0, this.#notes.length, ...this.#notes.filter((each) => !dropped.has(each)))
    }
  }
}
