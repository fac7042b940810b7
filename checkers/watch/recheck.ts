/**
 * The recheck of the watch checker, a second implementation that shares no code with it. It has no cursor. It collects
 * every claim that a key had a value at a revision, and tests each guarantee separately on each whole watch. So it also
 * reports the consequences of a violation.
 */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import { lowerBound } from '../../harness/core/lower-bound.ts'
import {
  CHANGE,
  type Change,
  type Changed,
  type StreamRequest,
  type StreamResult,
  WATCH_STREAM,
  type WatchEvent,
  type WatchOptions,
  type WatchResult,
} from '../../harness/core/watch.ts'

type Pair = { readonly call: ClientOp; readonly ok: ClientOp | undefined }
type Watch = WatchOptions & WatchResult & Pair & { readonly events: readonly WatchEvent[] }
type Findings = { readonly [name: string]: boolean }

export function recheck(history: History): readonly RecheckFinding[] {
  const pairs = [...history.operations()]
    .filter(({ outcome }) => outcome !== 'fail')
    .map(({ invocation, completion = 0, outcome }) => ({
      call: history.op(invocation) as ClientOp,
      ok: outcome === 'ok' ? (history.op(completion) as ClientOp) : undefined,
    }))
  const of = (f: string) => pairs.filter(({ call }) => call.f === f)
  const watches = of(WATCH_STREAM).flatMap(watchesOf)
  const claims = new Claims(of(CHANGE), watches)
  const compactions = of('compact').map(({ call }) => call.index)
  const floors = [0]
  for (const { call } of of('compact')) floors.push(Math.max(floors.at(-1) ?? 0, call.value as number))
  const findings = [
    ofChanges(of(CHANGE), claims),
    ...watches.flatMap((watch) => [
      ofEvents(watch, claims),
      ofGaps(watch, claims),
      ofMessages(watch, claims, floors[lowerBound(compactions, watch.ok?.index ?? 0)] ?? 0),
    ]),
  ]
  const names = findings.flatMap((each) => Object.keys(each).filter((name) => each[name]))
  return [...new Set(names)].map((name) => ({ name }))
}

function watchesOf({ call, ok }: Pair): readonly Watch[] {
  return ((ok?.value as StreamResult | undefined)?.watches ?? []).map((watched, at) => ({
    ...((call.value as StreamRequest).watches[at] as WatchOptions),
    ...watched,
    call,
    ok,
    events: watched.messages.flatMap((message) => ('events' in message ? message.events : [])),
  }))
}

const idOf = ([revision, key]: WatchEvent) => `${revision} ${key}`
const writesOf = ({ call }: Pair) => (call.value as Change).writes

function acknowledged(change: Pair): readonly WatchEvent[] {
  if (change.ok === undefined) return []
  const { revision, previous } = change.ok.value as Changed
  return writesOf(change)
    .map(([key, value], at): WatchEvent => [revision, key, value, previous[at] ?? null])
    .filter((event) => event[2] !== null || event[3] !== null)
}

class Claims {
  readonly sorted: readonly WatchEvent[]
  readonly revisions: readonly number[]
  readonly owners = new Map<number, Pair>()
  readonly byId = new Map<string, WatchEvent>()
  readonly #before = new Map<string, WatchEvent | undefined>()
  /** The revisions, in ascending order, for which it is known which operation created them. */
  readonly #owned: readonly number[]
  /** The writes of unknown outcome that have not yet been matched to a revision, grouped by key and value. */
  readonly #open: Map<string, { readonly change: Pair }[]>

  constructor(changes: readonly Pair[], watches: readonly Watch[]) {
    const open = changes.flatMap((change) =>
      change.ok === undefined ? writesOf(change).map((write) => ({ write, change })) : [],
    )
    this.#open = Map.groupBy(open, ({ write }) => JSON.stringify(write))
    for (const change of changes)
      for (const event of acknowledged(change)) {
        this.owners.set(event[0], change)
        this.byId.set(idOf(event), event)
      }
    const seen = [...this.byId.values(), ...watches.flatMap(({ events }) => events)]
    for (const [revision, key, value, previous] of seen) {
      if (value !== null) this.#claim([revision, key, value, null])
      if (previous !== null) this.#claim([previous[0], key, previous[1], null])
    }
    for (const [revision, key, value] of seen) if (value === null) this.#claim([revision, key, null, null])
    this.#owned = [...this.owners.keys()].sort((a, b) => a - b)
    this.#claimImpliedDeletes()
    this.sorted = [...this.byId.values()].sort((a, b) => a[0] - b[0])
    this.revisions = this.sorted.map(([revision]) => revision)
    for (const ofKey of Map.groupBy(this.sorted, ([, key]) => key).values())
      for (const [at, event] of ofKey.entries()) this.#before.set(idOf(event), ofKey[at - 1])
  }

  #claimImpliedDeletes(): void {
    const putAt = new Map<string, number>()
    for (const revision of this.#owned)
      for (const [key, value] of writesOf(this.owners.get(revision) as Pair)) {
        const put = putAt.get(key)
        if (value !== null) putAt.set(key, revision)
        else if (putAt.delete(key) && this.#areOwned(put as number, revision)) this.#claim([revision, key, null, null])
      }
  }

  /** Returns true if it is known which operation created each revision from `first` up to, but not including, `end`. */
  #areOwned(first: number, end: number): boolean {
    return lowerBound(this.#owned, end) - lowerBound(this.#owned, first) === end - first
  }

  #claim(event: WatchEvent): void {
    const [revision, key, value] = event
    if (this.byId.has(idOf(event))) return
    const write = JSON.stringify([key, value])
    const owner = this.owners.get(revision)
    if (
      owner !== undefined &&
      (owner.ok !== undefined || !writesOf(owner).some((each) => JSON.stringify(each) === write))
    )
      return
    const change = this.#open.get(write)?.pop()?.change
    if (change === undefined) return
    this.byId.set(idOf(event), event)
    if (value === null) return
    this.owners.set(revision, change)
    for (const [other, put] of writesOf(change)) if (put !== null) this.#claim([revision, other, put, null])
  }

  hasWrongPrevious(event: WatchEvent): boolean {
    const [revision, key, value, previous] = event
    const before = this.#before.get(idOf(event))
    const isAcknowledged = this.owners.get(revision)?.ok !== undefined
    if (isAcknowledged && String(this.byId.get(idOf(event))?.[3]) !== String(previous)) return true
    if (previous !== null) return before?.[0] !== previous[0] || before[2] !== previous[1]
    if (value === null || typeof before?.[2] !== 'number') return value === null
    return this.#areOwned(before[0], revision) || !this.#open.get(JSON.stringify([key, null]))?.length
  }
}

function ofChanges(changes: readonly Pair[], claims: Claims): Findings {
  let lastCall = -1
  let isOutOfOrder = false
  for (const revision of claims.revisions) {
    const owner = claims.owners.get(revision)
    if (owner?.ok === undefined) continue
    isOutOfOrder ||= owner.ok.index < lastCall
    lastCall = Math.max(lastCall, owner.call.index)
  }
  const isShared = (change: Pair) => acknowledged(change).some(([revision]) => claims.owners.get(revision) !== change)
  return {
    'revision-conflict': isOutOfOrder || changes.some(isShared),
    'wrong-previous-value': changes.flatMap(acknowledged).some((event) => claims.hasWrongPrevious(event)),
  }
}

function wants({ key, prefix, only }: Watch, event: WatchEvent): boolean {
  const type = event[2] === null ? 'delete' : 'put'
  return (only ?? type) === type && (prefix ? event[1].slice(0, key.length) : event[1]) === key
}

/** The keys that a watch received of one revision must be a subsequence of the keys that its transaction lists. */
function hasShuffledTransaction(events: readonly WatchEvent[], { owners }: Claims): boolean {
  return [...Map.groupBy(events, ([revision]) => revision)].some(([revision, ofRevision]) => {
    const owner = owners.get(revision)
    if (owner === undefined) return false
    const received = new Set(ofRevision.map(([, key]) => key))
    const listed = new Set(writesOf(owner).map(([key]) => key))
    const expected = [...listed].filter((key) => received.has(key))
    return [...received].filter((key) => listed.has(key)).some((key, at) => key !== expected[at])
  })
}

function ofEvents(watch: Watch, claims: Claims): Findings {
  const { events, start, created, call } = watch
  const wasUnsent = (revision: number) => (claims.owners.get(revision)?.call.index ?? 0) > (watch.ok?.index ?? 0)
  const wasOld = (revision: number) => {
    const owner = claims.owners.get(revision)
    return (
      revision <= (created ?? 0) &&
      owner?.ok !== undefined &&
      owner.call.node === call.node &&
      owner.ok.index < call.index
    )
  }
  return {
    'phantom-event': events.some((event) => claims.byId.get(idOf(event))?.[2] !== event[2] || wasUnsent(event[0])),
    'unwatched-event': events.some((event) => !wants(watch, event)),
    'duplicate-event': new Set(events.map(idOf)).size < events.length,
    'event-before-start': events.some(([revision]) => (start === 0 ? wasOld(revision) : revision < start)),
    'reordered-event':
      events.some(([revision], at) => revision < (events[at - 1]?.[0] ?? 0)) || hasShuffledTransaction(events, claims),
  }
}

/**
 * Detects missing events, premature progress notifications and split transactions in one watch. The last two are found
 * by comparing, at each response, the number of events received with the number expected up to its revision.
 */
function ofGaps(watch: Watch, { sorted, revisions }: Claims): Findings {
  const { events, messages, start, created } = watch
  const first = start || Math.min(...[created === null ? [] : created + 1, events[0]?.[0] ?? []].flat())
  const lastEvent = events.reduce((most, [revision]) => Math.max(most, revision), 0)
  const last = messages.reduce(
    (most, message) => Math.max(most, 'progress' in message ? message.progress : 0),
    lastEvent,
  )
  const due = sorted
    .slice(lowerBound(revisions, first), lowerBound(revisions, last + 1))
    .filter((event) => wants(watch, event))
  const dueRevisions = due.map(([revision]) => revision)
  const dueBy = (revision: number) => lowerBound(dueRevisions, revision + 1)
  const ids = new Set(events.map(idOf))
  const found = {
    'missing-event': due.some((event) => event[0] < lastEvent && !ids.has(idOf(event))),
    'false-progress': false,
    'torn-transaction': false,
  }
  let count = 0
  for (const message of messages) {
    if ('progress' in message) found['false-progress'] ||= count < dueBy(message.progress)
    if (!('events' in message)) continue
    const end = message.more && watch.fragments ? -1 : count + message.events.length
    for (const [revision] of message.events) {
      const endsRevision = ++count === end || (events[count]?.[0] ?? revision) !== revision
      found['torn-transaction'] ||= endsRevision && count > dueBy(revision - 1) && count < dueBy(revision)
    }
  }
  return found
}

function ofMessages({ messages, start, previous }: Watch, claims: Claims, floor: number): Findings {
  const cancel = messages.findIndex((message) => 'sent' in message && message.sent === 'cancel')
  const needsPrevious = (revision: number, at: number) =>
    previous === true && revision > floor && (cancel < 0 || at < cancel)
  const marks = messages.flatMap((message) => {
    if ('progress' in message) return [{ revision: message.progress, isProgress: true }]
    return 'events' in message ? message.events.map(([revision]) => ({ revision, isProgress: false })) : []
  })
  return {
    'stale-progress': marks.some(
      ({ revision, isProgress }, at) => isProgress && revision < (marks[at - 1]?.revision ?? start - 1),
    ),
    'false-compaction': messages.some(
      (message) => 'compacted' in message && (message.compacted > floor || message.compacted <= start),
    ),
    'wrong-previous-value': messages.some(
      (message, at) =>
        'events' in message &&
        message.events.some(
          (event) => (event[3] !== null || needsPrevious(event[0], at)) && claims.hasWrongPrevious(event),
        ),
    ),
  }
}
