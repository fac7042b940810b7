/**
 * The generator for workloads on plain objects. It uses one object for every two workers at a time. Each object is
 * replaced by a fresh one after a number of operations, which keeps its history short enough to check.
 */
import type { Generator, GeneratorEvent } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import type { Random } from '../../core/random.ts'
import type { SourceDefinition } from '../../generator/source.ts'
import { freshSlot, sourceAcrossFaults } from '../across-faults.ts'
import { keyName } from '../numbered-keys.ts'

/** The number of recently submitted elements that are remembered for each object. */
const REMEMBERED = 4

/**
 * What the generator knows about one key's object (a register, a queue and so on) when it draws the next operation on
 * it.
 */
export type KnownObject = {
  /** An element that no operation has used yet. */
  readonly fresh: number
  /** The elements most recently submitted to the object, with the newest last. */
  readonly given: readonly number[]
  /** The last number that an operation on this object returned. */
  readonly seen?: number
}

export type KeyedCall = { readonly f: string; readonly value: Json }

export type ObjectRules = {
  readonly operationsPerKey: number
  /** Draws the next operation. `has` returns true if the client supports an optional function. */
  draw(known: KnownObject, random: Random, has: (f: string) => boolean): KeyedCall
}

type Slot = Omit<KnownObject, 'fresh'> & { readonly number: number; readonly operations: number }
type State = { readonly slots: readonly Slot[]; readonly nextKey: number; readonly fresh: number }

export function keyedObjects(
  { operationsPerKey, draw }: ObjectRules,
  context: WorkloadContext,
  canRead: boolean,
): Generator {
  const { random, concurrency, functions, settings } = context
  const keys = Math.max(1, Math.ceil(concurrency / 2))
  // A durability check uses no `remove`, because removing an element would hide that its add was lost.
  const unused = settings?.['check'] === 'durability' ? 'remove' : undefined
  const has = (f: string) => f !== unused && (functions?.includes(f) ?? true)
  const state: State = {
    slots: Array.from({ length: keys }, (_, number) => freshSlot(number)),
    nextKey: keys,
    fresh: 1,
  }
  const definition: Required<SourceDefinition<State>> = {
    random,
    state,
    draw(before, stream) {
      const { slots, nextKey, fresh } = before
      const place = stream.integer(0, slots.length - 1)
      const slot = slots[place] as Slot
      const { f, value } = draw({ ...slot, fresh }, stream, has)
      const isGiven = value === fresh || (Array.isArray(value) && value.includes(fresh))
      const isLast = slot.operations + 1 === operationsPerKey
      const given = isGiven ? [...slot.given, fresh].slice(-REMEMBERED) : slot.given
      const after = isLast ? freshSlot(nextKey) : { ...slot, operations: slot.operations + 1, given }
      return {
        request: { f, value, key: keyName(slot.number) },
        state: {
          ...before,
          slots: slots.with(place, after),
          nextKey: isLast ? nextKey + 1 : nextKey,
          fresh: isGiven ? fresh + 1 : fresh,
        },
      }
    },
    observe: learn,
  }
  return sourceAcrossFaults(definition, context, canRead)
}

function learn(state: State, { type, key, value }: GeneratorEvent): State {
  if (type !== 'ok' || typeof value !== 'number') return state
  const place = state.slots.findIndex(({ number }) => keyName(number) === key)
  const slot = state.slots[place]
  return slot === undefined ? state : { ...state, slots: state.slots.with(place, { ...slot, seen: value }) }
}
