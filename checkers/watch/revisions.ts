/**
 * Reconstructs the history of revisions, as far as clients can prove it. A change is a transaction of puts and deletes.
 * An acknowledged change reports its revision. A change of unknown outcome gets its revision from the first client that
 * saw one of its values, which are unique. What nobody saw stays undetermined, so no search is needed, and no state is
 * stored per revision.
 */
import { selects, type Version, type WatchEvent, type WatchOptions } from '../../harness/core/watch.ts'
import { type ChangeCall, eventsOf, type WatchHistory, type WatchSpan } from './watch-history.ts'

export type KnownEvent = {
  readonly revision: number
  readonly key: string
  readonly value: number | null
  /**
   * The transaction that made this put or delete. It is undefined for a delete that any of several transactions of
   * unknown outcome may have made.
   */
  readonly change: ChangeCall | undefined
  /**
   * The operation from which the revision of this put or delete is known: the acknowledged transaction itself, or a
   * watch or another transaction that saw it.
   */
  readonly seenBy: WatchSpan
  /**
   * The revision and value that the key had before, as the transaction's ok response reported them. It is null if the
   * key did not exist, and undefined if the transaction was not acknowledged.
   */
  readonly replaced?: Version | null
  /** The previous known event of the same key. */
  before?: KnownEvent | undefined
  /**
   * This is true if the transaction of every revision since the key's previous known event (`before`) is known, so that
   * the key cannot have been deleted unnoticed in between.
   */
  followsBefore?: boolean
}

type Revision = { readonly change: ChangeCall | undefined; readonly events: Map<string, KnownEvent> }

/** The events that match a watch, in order, with a parallel list of their revisions for binary search. */
export type MatchingEvents = { readonly events: KnownEvent[]; readonly revisions: number[] }

export class Revisions {
  /** All known events, in order of revision. */
  readonly events: readonly KnownEvent[]
  readonly #revisions = new Map<number, Revision>()
  /** The operations of unknown outcome whose revision is not known yet, keyed by each value that they put. */
  readonly #unplaced = new Map<WatchEvent[2], ChangeCall>()
  /** For each key, the number of deletes of unknown outcome that no watch has seen. */
  readonly #unseenDeletes = new Map<string, number>()
  /** The events that each watch selects, keyed first by its key or prefix, and then by its other options. */
  readonly #selections = new Map<string, Map<string, MatchingEvents & { readonly options: WatchOptions }>>()

  constructor({ changes, watches }: WatchHistory) {
    for (const change of changes) this.#addChange(change)
    for (const change of changes)
      for (const [at, [key]] of change.writes.entries()) this.#placePut(key, change.result?.previous[at], change)
    for (const watch of watches)
      for (const [revision, key, value, previous] of eventsOf(watch)) {
        if (value !== null) this.#placePut(key, [revision, value], watch)
        this.#placePut(key, previous, watch)
      }
    // Deletes are matched to their operations last. They carry no value to identify them, so the match relies on
    // knowing which operation created each revision.
    for (const watch of watches)
      for (const [revision, key, value] of eventsOf(watch)) if (value === null) this.#placeDelete(key, revision, watch)
    this.events = this.#inOrder()
    this.#index(watches.map(({ options }) => options))
  }

  get count(): number {
    return this.#revisions.size
  }

  at(revision: number, key: string): KnownEvent | undefined {
    return this.#revisions.get(revision)?.events.get(key)
  }

  changeAt(revision: number): ChangeCall | undefined {
    return this.#revisions.get(revision)?.change
  }

  /**
   * Returns all known puts and deletes that match a watch's key or prefix and its filter, ignoring its start revision.
   * `options` must belong to a watch of this history.
   */
  selectedBy(options: WatchOptions): MatchingEvents {
    return this.#selections.get(options.key)?.get(selectorOf(options)) as MatchingEvents
  }

  /** Returns true if the key definitely had a value just before the event. */
  hadValueBefore({ key, value, replaced, before, followsBefore }: KnownEvent): boolean {
    if (value === null || (replaced ?? null) !== null) return true
    return (before?.value ?? null) !== null && (followsBefore === true || (this.#unseenDeletes.get(key) ?? 0) === 0)
  }

  #addChange(change: ChangeCall): void {
    const { writes, result } = change
    for (const [at, [key, value]] of writes.entries()) {
      if (result !== undefined) {
        const replaced = result.previous[at] ?? null
        if (value !== null || replaced !== null)
          this.#add({ revision: result.revision, key, value, change, seenBy: change, replaced })
      } else if (value !== null) this.#unplaced.set(value, change)
      else this.#unseenDeletes.set(key, (this.#unseenDeletes.get(key) ?? 0) + 1)
    }
  }

  /**
   * Gives a change of unknown outcome the revision at which a client saw one of its puts. That proves all puts of its
   * transaction.
   */
  #placePut(seenKey: string, version: Version | null | undefined, seenBy: WatchSpan): void {
    if (version === null || version === undefined) return
    const [revision, seen] = version
    const change = this.#unplaced.get(seen)
    if (change === undefined || this.#revisions.has(revision) || !hasWrite(change, seenKey, seen)) return
    for (const [key, value] of change.writes)
      if (this.#unplaced.delete(value)) this.#add({ revision, key, value, change, seenBy })
  }

  #placeDelete(key: string, revision: number, seenBy: WatchSpan): void {
    const unseen = this.#unseenDeletes.get(key) ?? 0
    if (unseen === 0 || this.at(revision, key) !== undefined) return
    const change = this.changeAt(revision)
    if (change !== undefined && (change.result !== undefined || !hasWrite(change, key, null))) return
    this.#unseenDeletes.set(key, unseen - 1)
    this.#add({ revision, key, value: null, change, seenBy })
  }

  #add(event: KnownEvent): void {
    const revision = this.#revisions.get(event.revision) ?? { change: event.change, events: new Map() }
    this.#revisions.set(event.revision, revision)
    if (revision.change === event.change) revision.events.set(event.key, event)
  }

  /**
   * Returns all known puts and deletes in order of revision, and links each to the previous one of its key. It also
   * infers deletes that nobody saw: if a transaction of unknown outcome is known to have committed, its deletes of keys
   * that existed then are added at its revision.
   */
  #inOrder(): readonly KnownEvent[] {
    const latest = new Map<string, KnownEvent>()
    /** The latest revision so far for which it is not known which operation created it. */
    let open = 0
    const isCurrent = (key: string) => (latest.get(key)?.revision ?? -1) >= open
    return [...this.#revisions]
      .sort(([a], [b]) => a - b)
      .flatMap(([revision, { change, events }]) => {
        if (this.changeAt(revision - 1) === undefined) open = revision - 1
        const [{ seenBy }] = [...events.values()] as [KnownEvent]
        for (const [key, value] of change?.writes ?? [])
          if (value === null && isCurrent(key) && latest.get(key)?.value !== null)
            this.#placeDelete(key, revision, seenBy)
        for (const event of events.values()) {
          event.before = latest.get(event.key)
          event.followsBefore = isCurrent(event.key)
          latest.set(event.key, event)
        }
        return [...events.values()]
      })
  }

  /**
   * Builds for each watch the list of puts and deletes that match its key or prefix and its filter. Watches with the
   * same key and filter share one list, so a watch costs only as much as it receives.
   */
  #index(watches: readonly WatchOptions[]): void {
    for (const options of watches) {
      const ofKey = this.#selections.get(options.key) ?? new Map()
      this.#selections.set(options.key, ofKey.set(selectorOf(options), { options, events: [], revisions: [] }))
    }
    for (const event of this.events) {
      for (let length = 0; length <= event.key.length; length++) this.#select(event, event.key.slice(0, length))
    }
  }

  #select(event: KnownEvent, prefix: string): void {
    for (const { options, events, revisions } of this.#selections.get(prefix)?.values() ?? []) {
      if (!selects(options, event.key, event.value)) continue
      events.push(event)
      revisions.push(event.revision)
    }
  }
}

/**
 * Returns true if this revision and value can be what the key held just before the put or delete, which means that they
 * match the key's previous known event.
 */
export function canReplace({ before, replaced }: KnownEvent, [revision, value]: Version): boolean {
  return replaced !== null && before?.revision === revision && before.value === value
}

function hasWrite({ writes }: ChangeCall, key: string, value: WatchEvent[2]): boolean {
  return writes.some((write) => write[0] === key && write[1] === value)
}

function selectorOf({ prefix = false, only }: WatchOptions): string {
  return `${prefix} ${only}`
}
