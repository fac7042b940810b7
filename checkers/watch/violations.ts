/** Compares one watch with the history of revisions, in one pass. An event that is missing, late or wrong is reported only once. */

import { lowerBound } from '../../harness/core/lower-bound.ts'
import type { AnomalyName } from '../../harness/core/results/anomaly-kinds.ts'
import { selects, type Version, type WatchEvent, type WatchMessage } from '../../harness/core/watch.ts'
import { canReplace, type KnownEvent, type Revisions } from './revisions.ts'
import { beforeText, eventText, versionText, writeText } from './sentences.ts'
import { eventsOf, type WatchCall } from './watch-history.ts'

type Problem = {
  readonly name: AnomalyName
  /** The description of the problem. It completes a sentence that begins with "The watch". */
  readonly text: string
  /**
   * The puts and deletes that the problem concerns. The report cites the operations that made them and those that saw
   * them.
   */
  readonly about: readonly (KnownEvent | undefined)[]
  /** The event that the watch should have received by then, but did not. */
  readonly absent?: KnownEvent
  /** How many more known events the watch skipped between the first missing one (`absent`) and the next that it received. */
  readonly moreAbsent?: number
}

/**
 * A watch's violation of a guarantee. `at` is the number of events and progress notifications that the watch received
 * before it.
 */
export type WatchViolation = Problem & { readonly at: number }

export function* violationsOf(watch: WatchCall, revisions: Revisions): Iterable<WatchViolation> {
  const cursor = new Cursor(watch, revisions)
  for (const message of watch.messages)
    for (const problem of cursor.advance(message)) yield { ...problem, at: cursor.position }
}

class Cursor {
  position = 0
  readonly #watch: WatchCall
  readonly #revisions: Revisions
  readonly #expected: readonly KnownEvent[]
  readonly #received = new Set<KnownEvent>()
  /** The events that a violation has accounted for. The watch no longer owes them, and may deliver them late. */
  readonly #reported = new Set<KnownEvent>()
  #arrived: ReadonlySet<KnownEvent | undefined> | undefined
  /** The index in `#expected` of the first event that the watch has not received yet. */
  #next: number
  /** The revision of the latest event or progress notification that the watch received. */
  #revision = 0
  #latest: KnownEvent | undefined
  #isCanceling = false

  constructor(watch: WatchCall, revisions: Revisions) {
    const selection = revisions.selectedBy(watch.options)
    this.#watch = watch
    this.#revisions = revisions
    this.#expected = selection.events
    this.#next = lowerBound(selection.revisions, firstRevision(watch))
  }

  *advance(message: WatchMessage): Iterable<Problem> {
    if ('sent' in message && message.sent === 'cancel') this.#isCanceling = true
    if ('compacted' in message) yield* this.#problems(() => this.#compacted(message.compacted))
    if ('progress' in message) {
      yield* this.#problems(() => this.#progress(message.progress))
      this.position++
    }
    if (!('events' in message)) return
    for (const event of message.events) {
      yield* this.#problems(() => this.#event(event))
      this.position++
    }
    if (message.more === true && this.#watch.options.fragments === true) return
    yield* this.#problems(() => {
      const absent = this.#absentThrough(this.#revision)
      return absent && torn(absent)
    })
  }

  /** Repeats a check for as long as it finds absent events, setting each aside. */
  *#problems(check: () => Problem | undefined): Iterable<Problem> {
    for (let problem = check(); problem !== undefined; problem = problem.absent && check()) {
      yield problem
      const [event] = problem.about
      if (event !== undefined) this.#reported.add(event)
    }
  }

  #event([revision, key, value, previous]: WatchEvent): Problem | undefined {
    const known = this.#revisions.at(revision, key)
    const wrong = (name: AnomalyName, why: string) => ({
      name,
      text: `received ${eventText({ revision, key, value })}${why}`,
      about: [known],
    })
    if (known?.value !== value) return wrong('phantom-event', ', but no change did that at this revision')
    if ((known.change?.invocation ?? 0) > this.#watch.completion)
      return wrong('phantom-event', ' before any client had sent that change')
    if (!selects(this.#watch.options, key, value)) return wrong('unwatched-event', ', which it had not asked for')
    if (this.#received.has(known)) return wrong('duplicate-event', ' a second time')
    if (isBeforeStart(this.#watch, known)) return wrong('event-before-start', ', which is before its start')
    if (this.#reported.has(known)) {
      this.#received.add(known)
      return undefined
    }
    if (revision < this.#revision) return wrong('reordered-event', ` after revision ${this.#revision}`)
    const absent = this.#absentThrough(revision - 1)
    if (absent !== undefined) return this.#skipped(absent, known)
    const latest = this.#latest
    if (latest?.revision === revision && positionOf(known) < positionOf(latest))
      return wrong(
        'reordered-event',
        ` after "${writeText(latest.key, latest.value)}", which comes later in their transaction`,
      )
    this.#latest = known
    this.#received.add(known)
    this.#revision = revision
    if (this.#allowsPrevious(known, previous)) return undefined
    const why = ` with the previous value ${versionText(previous)}, but ${beforeText(known)}`
    return { ...wrong('wrong-previous-value', why), about: [known, known.before] }
  }

  #skipped(absent: KnownEvent, later: KnownEvent): Problem {
    this.#arrived ??= new Set(eventsOf(this.#watch).map(([revision, key]) => this.#revisions.at(revision, key)))
    const arrived = this.#arrived
    const comesLater = arrived.has(absent)
    if (absent.revision === this.#revision) {
      const text = `received revision ${later.revision} in the middle of a transaction, before ${eventText(absent)}`
      return comesLater ? { ...torn(absent), text } : torn(absent)
    }
    const others = this.#dueAfterAbsent(later.revision - 1)
    const never = others.filter((event) => !arrived.has(event)).length
    // One violation stands for the whole gap.
    for (const event of others) if (arrived.has(event) === comesLater) this.#reported.add(event)
    const nor =
      comesLater || never === 0 ? '' : `, nor at least ${never} more event${never === 1 ? '' : 's'} before that`
    return {
      name: comesLater ? 'reordered-event' : 'missing-event',
      text: `received revision ${later.revision}${comesLater ? ' before' : ', but never'} ${eventText(absent)}${nor}`,
      about: [absent],
      absent,
      moreAbsent: others.length,
    }
  }

  #dueAfterAbsent(revision: number): readonly KnownEvent[] {
    return this.#expected
      .slice(this.#next + 1)
      .filter((event) => event.revision <= revision && !this.#received.has(event))
  }

  /**
   * Returns true if the watch may report `previous` as the value that the event replaced. A compacted previous value
   * may be absent (etcd's rpc.proto, prev_kv). etcd also forgets the option as soon as it gets a cancel request, while
   * events may still be queued (api/v3rpc/watch.go, recvLoop).
   */
  #allowsPrevious(event: KnownEvent, previous: Version | null): boolean {
    if (previous !== null) return canReplace(event, previous)
    const { options, compactedAtMost } = this.#watch
    if (options.previous !== true || this.#isCanceling || event.revision <= compactedAtMost) return true
    return !this.#revisions.hadValueBefore(event)
  }

  #progress(revision: number): Problem | undefined {
    const text = `received a progress notification for revision ${revision}`
    const absent = this.#absentThrough(revision)
    if (absent !== undefined)
      return {
        name: 'false-progress',
        text: `${text}, but had not received ${eventText(absent)}`,
        about: [absent],
        absent,
        moreAbsent: this.#dueAfterAbsent(revision).length,
      }
    // A progress notification with too low a revision is a violation. A client that resumed from it would get events
    // twice, or events from before its start.
    if (revision < this.#revision)
      return { name: 'stale-progress', text: `${text} after revision ${this.#revision}`, about: [] }
    if (revision + 1 < this.#watch.options.start)
      return { name: 'stale-progress', text: `${text}, which is before its start`, about: [] }
    this.#revision = revision
    return undefined
  }

  #compacted(revision: number): Problem | undefined {
    const { options, compactedAtMost } = this.#watch
    if (options.start < revision && revision <= compactedAtMost) return undefined
    const why = revision > compactedAtMost ? 'nobody had asked for that' : 'it needs no earlier revision'
    return {
      name: 'false-compaction',
      text: `was canceled for a compaction at revision ${revision}, but ${why}`,
      about: [],
    }
  }

  #absentThrough(revision: number): KnownEvent | undefined {
    let next = this.#expected[this.#next]
    while (next !== undefined && (this.#received.has(next) || this.#reported.has(next)))
      next = this.#expected[++this.#next]
    return next !== undefined && next.revision <= revision ? next : undefined
  }
}

/**
 * Returns the place of a put or delete in its transaction, which is also the order of its events (etcd's mvcc/kvstore_txn.go).
 * It is 0 if the transaction is not known, so that any order of such a revision is accepted.
 */
function positionOf({ change, key }: KnownEvent): number {
  return change?.writes.findIndex((write) => write[0] === key) ?? 0
}

function torn(absent: KnownEvent): Problem {
  return {
    name: 'torn-transaction',
    text: `received a part of a transaction without ${eventText(absent)}`,
    about: [absent],
    absent,
  }
}

/**
 * Returns the first revision that the watch must deliver. etcd registers a watch "from now" before it reads the
 * revision for its answer, so the watch may begin earlier than that revision.
 */
function firstRevision(watch: WatchCall): number {
  if (watch.options.start > 0) return watch.options.start
  const unknown = Number.POSITIVE_INFINITY
  return Math.min((watch.created ?? unknown) + 1, eventsOf(watch)[0]?.[0] ?? unknown)
}

/**
 * Returns true if the put or delete is too old for the watch to deliver. A watch without a start revision starts at the
 * state of its node, which may lag. So it excludes only the changes that the same node acknowledged before the watch
 * was requested.
 */
function isBeforeStart({ options, created, node, invocation }: WatchCall, { revision, change }: KnownEvent): boolean {
  if (options.start > 0) return revision < options.start
  return revision <= (created ?? 0) && change !== undefined && change.node === node && change.completion < invocation
}
