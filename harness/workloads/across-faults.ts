/**
 * Makes a workload on short-lived keys read after a fault what it wrote before. Otherwise it would use up its keys during an outage, or
 * overwrite them, and a loss would show only in the final reads or never. Whenever a fault has begun or ended:
 *
 * - Every second key in use is retired, so that no write can ever hide what became of its last one.
 * - The other keys stay, because some bugs need changes on both sides of a fault. Each is only read until a read has succeeded.
 * - All retired keys are read once more, the newest first. A bad snapshot shows only on old keys, and only once its node leads.
 * - These extra reads begin only after a few writes, or a failure. A leader that is cut off may take writes only briefly, and must get some.
 *
 * After the last heal all keys are retired, so that the closing phase overwrites nothing.
 */
import type { Generator, GeneratorEvent, Worker } from '../contracts/generator.ts'
import type { WorkloadContext } from '../contracts/workload.ts'
import { type Request, type SourceDefinition, source } from '../generator/source.ts'
import { keyName } from './numbered-keys.ts'

/** After a fault, one in this many operations reads a key that is no longer written, until all such keys have been read. */
const OPERATIONS_PER_REREAD = 4
/** This many writes come before the extra reads. */
const FIRST_WRITES = 10
/** For each of those writes, an operation is drawn at most this often, until one can take effect. */
const REDRAWS_MAX = 30

type Slot = { readonly number: number; readonly operations: number; readonly given: readonly number[] }

/** The keys in use. All other keys numbered below `nextKey` are never written again. */
type Keys = { readonly slots: readonly Slot[]; readonly nextKey: number; readonly isClosing?: true }

type State<Inner> = {
  readonly inner: Inner
  /** The number of starts and ends of faults so far. The other fields describe the time since the last one. */
  readonly changes: number
  /** The number of writes that must still succeed before the extra reads begin. */
  readonly firstWrites: number
  /** The keys that stayed in use when a fault last began or ended, and have not been read since. */
  readonly unread: readonly string[]
  /** Keys that are no longer written are re-read, newest first. This is the number of the next one, or -1 when done. */
  readonly next: number
  /** The keys that are no longer written and whose re-read did not succeed, so it must be retried. */
  readonly again: readonly string[]
  /** The workers that are currently re-reading a key after a fault. */
  readonly readers: readonly Worker[]
}

export function freshSlot(number: number): Slot {
  return { number, operations: 0, given: [] }
}

/** Makes a generator re-read its keys after faults. Queues (`canRead` false) skip this, and rely on a drain to reveal any loss. */
export function sourceAcrossFaults<Inner extends Keys>(
  definition: Required<SourceDefinition<Inner>>,
  { faultChanges }: WorkloadContext,
  canRead = true,
): Generator {
  const observe = (inner: Inner, event: GeneratorEvent): Inner => {
    if (event.f === 'heal-all') return { ...withFreshKeys(inner, () => true), isClosing: true }
    const after = definition.observe(inner, event)
    return faultChanges !== undefined || inner.isClosing ? refunded(after, event) : after
  }
  if (faultChanges === undefined || !canRead) return source({ ...definition, observe })
  return source<State<Inner>>({
    random: definition.random,
    state: { inner: definition.state, changes: 0, firstWrites: 0, unread: [], next: -1, again: [], readers: [] },
    draw(before, random, worker) {
      const changes = faultChanges()
      const state = changes === before.changes ? before : afterChange(before.inner, changes)
      const { inner, firstWrites, unread, next, again } = state
      const reading = (key: string, change?: Partial<State<Inner>>): { request: Request; state: State<Inner> } => ({
        request: { f: 'read', value: null, key },
        state: { ...state, ...change, readers: [...state.readers, worker] },
      })
      if (firstWrites === 0 && (next >= 0 || again.length > 0) && random.integer(1, OPERATIONS_PER_REREAD) === 1)
        return again[0] === undefined
          ? reading(keyName(next), { next: retiredBelow(next, inner) })
          : reading(again[0], { again: again.slice(1) })
      let drawn = definition.draw(inner, random, worker)
      // A compare-and-set is no use here, because it would be refused on a fresh key.
      const isFreeWrite = ({ f, key = '' }: Request) => f !== 'read' && f !== 'cas' && !unread.includes(key)
      const mustWrite = firstWrites > 0 && drawn.request.f !== 'read'
      for (let i = 0; mustWrite && !isFreeWrite(drawn.request) && i < REDRAWS_MAX; i++)
        drawn = definition.draw(inner, random, worker)
      const { request, state: after } = drawn
      const { key = '' } = request
      return unread.includes(key) ? reading(key) : { request, state: { ...state, inner: after } }
    },
    observe(before, event) {
      const { type, worker, key = '' } = event
      const state = withFirstWrite(before, event)
      if (type === 'invoke' || !state.readers.includes(worker)) return { ...state, inner: observe(state.inner, event) }
      const isInUse = state.inner.slots.some(({ number }) => keyName(number) === key)
      return {
        ...state,
        inner: definition.observe(state.inner, event),
        unread: type === 'ok' ? state.unread.filter((other) => other !== key) : state.unread,
        again: type === 'ok' || isInUse ? state.again : [...state.again, key],
        readers: state.readers.filter((other) => other !== worker),
      }
    },
  })
}

/** Counts the first writes after a fault. A cut-off leader may have acknowledged one, so its key is read before it is written again. */
function withFirstWrite<Inner>(state: State<Inner>, { type, f, worker, key }: GeneratorEvent): State<Inner> {
  if (state.firstWrites === 0 || type === 'invoke' || worker === 'nemesis') return state
  if (type !== 'ok') return { ...state, firstWrites: 0 }
  if (f === 'read' || key === undefined) return state
  return { ...state, firstWrites: state.firstWrites - 1, unread: [...state.unread, key] }
}

/** A failed operation costs the checker nothing, so it does not count towards the limit of operations on its key. */
function refunded<Inner extends Keys>(inner: Inner, { type, key }: GeneratorEvent): Inner {
  if (type !== 'fail') return inner
  const refund = (slot: Slot): Slot =>
    keyName(slot.number) === key ? { ...slot, operations: slot.operations - 1 } : slot
  return { ...inner, slots: inner.slots.map(refund) }
}

function withFreshKeys<Inner extends Keys>(inner: Inner, isDue: (slot: Slot, place: number) => boolean): Inner {
  let { nextKey } = inner
  const slots = inner.slots.map((slot, place) => (isDue(slot, place) ? freshSlot(nextKey++) : slot))
  return { ...inner, slots, nextKey }
}

function afterChange<Inner extends Keys>(before: Inner, changes: number): State<Inner> {
  const inner = withFreshKeys(before, (slot, place) => place % 2 === 0 && slot.operations > 0)
  const { slots, nextKey } = inner
  const unread = slots.flatMap(({ number, operations }) => (operations > 0 ? keyName(number) : []))
  return {
    inner,
    changes,
    firstWrites: FIRST_WRITES,
    unread,
    next: retiredBelow(nextKey, inner),
    again: [],
    readers: [],
  }
}

function retiredBelow(limit: number, { slots }: Keys): number {
  let retired = limit - 1
  while (slots.some(({ number }) => number === retired)) retired--
  return retired
}
