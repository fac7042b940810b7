/**
 * The state from which the register workload draws operations: the keys in use, the values issued so far, and the
 * newest version that a client has seen of each key, so that a compare-and-set can succeed. Its size depends only on
 * the concurrency, not on the length of the run.
 */

import type { GeneratorEvent } from '../contracts/generator.ts'
import type { Json } from '../core/json.ts'
import type { Random } from '../core/random.ts'
import type { Request } from '../generator/source.ts'
import { freshSlot } from './across-faults.ts'
import { keyName } from './numbered-keys.ts'

/** A key is replaced by a fresh one after this many operations, which keeps its history short enough to check. */
export const OPERATIONS_PER_KEY = 200
/** A compare-and-set may expect one of this many values that were most recently issued for its key. */
const REMEMBERED_VALUES = 4
/**
 * Two in four operations are reads, one is a write, and one is a compare-and-set. Three in four compare-and-sets expect
 * the newest known version.
 */
const QUARTERS = 4

type Version = { readonly revision: number; readonly value: number }

type Slot = {
  readonly number: number
  readonly operations: number
  readonly known?: Version
  /** The values most recently issued for writing to this key, with the newest last. */
  readonly given: readonly number[]
}

export type RegisterState = {
  readonly slots: readonly Slot[]
  readonly nextKey: number
  readonly nextValue: number
  /** The new value of each worker's current compare-and-set, which its completion does not include. */
  readonly setting: ReadonlyMap<number, number>
}

/** `keys` is the number of keys in use at the same time. */
export function registerState(keys: number): RegisterState {
  const slots = Array.from({ length: keys }, (_, number) => freshSlot(number))
  return { slots, nextKey: keys, nextValue: 1, setting: new Map() }
}

export function drawOperation(
  state: RegisterState,
  random: Random,
  worker: number,
): { readonly request: Request; readonly state: RegisterState } {
  const place = random.integer(0, state.slots.length - 1)
  const slot = state.slots[place] as Slot
  const kind = random.integer(0, QUARTERS - 1)
  const key = keyName(slot.number)
  if (kind < 2) return { request: { f: 'read', value: null, key }, state: count(state, place, slot) }
  const to = state.nextValue
  const from = kind === 2 ? undefined : expected(slot, random)
  const given = [...slot.given, to].slice(-REMEMBERED_VALUES)
  const counted = { ...count(state, place, { ...slot, given }), nextValue: to + 1 }
  if (from === undefined) return { request: { f: 'write', value: to, key }, state: counted }
  const setting = new Map(state.setting).set(worker, to)
  return { request: { f: 'cas', value: [from, to], key }, state: { ...counted, setting } }
}

/** Remembers the version that an ok completion reports, if it is newer than the known one. */
export function observeCompletion(state: RegisterState, event: GeneratorEvent): RegisterState {
  if (event.type !== 'ok' || event.key === undefined || event.worker === 'nemesis') return state
  const place = state.slots.findIndex((slot) => keyName(slot.number) === event.key)
  const slot = state.slots[place]
  if (slot === undefined) return state
  const version = seenVersion(event, state.setting.get(event.worker))
  if (version === undefined || version.revision <= (slot.known?.revision ?? 0)) return state
  return { ...state, slots: state.slots.with(place, { ...slot, known: version }) }
}

/** Picks the value that a compare-and-set expects. Returns undefined if no value has been issued for the key yet. */
function expected(slot: Slot, random: Random): number | undefined {
  const others = slot.given.filter((value) => value !== slot.known?.value)
  const newest = random.integer(0, QUARTERS - 1) > 0
  if (slot.known !== undefined && (newest || others.length === 0)) return slot.known.value
  return others.length === 0 ? undefined : random.pick(others)
}

function count(state: RegisterState, place: number, slot: Slot): RegisterState {
  const operations = slot.operations + 1
  if (operations < OPERATIONS_PER_KEY) return { ...state, slots: state.slots.with(place, { ...slot, operations }) }
  return { ...state, slots: state.slots.with(place, freshSlot(state.nextKey)), nextKey: state.nextKey + 1 }
}

/**
 * Returns the register's revision and value that a completed read, write or compare-and-set shows. `setting` is the new
 * value of a compare-and-set, which its result does not include.
 */
function seenVersion({ f, value }: GeneratorEvent, setting: number | undefined): Version | undefined {
  if (f !== 'cas') return versionOf(value)
  if (typeof value !== 'object' || value === null || !('applied' in value)) return undefined
  const { applied, revision, seen } = value
  return versionOf(applied === true ? [revision, setting] : seen)
}

function versionOf(pair: Json | undefined | readonly (Json | undefined)[]): Version | undefined {
  if (!Array.isArray(pair)) return undefined
  const [revision, value] = pair
  return typeof revision === 'number' && typeof value === 'number' ? { revision, value } : undefined
}
