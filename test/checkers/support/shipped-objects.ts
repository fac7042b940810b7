/**
 * Test objects for every built-in model, which define the requests of random clients and the correct answers. Many come
 * from objects.ts. `values` is the number of distinct values. With 0 no value repeats, which most deciders require.
 */
import {
  type CounterInput,
  ILLEGAL,
  type KvInput,
  type ListAppendInput,
  type ListStep,
  type MultiRegisterInput,
  type MultiRegisterState,
  type OwnerState,
  type RegisterInput,
  type RegisterStep,
  shippedModel,
  type VersionedOutput,
  type VersionedState,
} from 'porcupine-ts'
import type { Random } from '../../../harness/core/random.ts'
import { fencedObject, grownSetObject, logObject, shrinkingSetObject } from './layered-objects.ts'
import {
  type AnyObject,
  appliedCasObject,
  casObject,
  counterObject,
  kvObject,
  registerObject,
  type TestObject,
} from './objects.ts'

export type ShippedObject = { readonly object: AnyObject; readonly values: number }

const valuesIn = (items: string) => (items === '' ? [] : items.trim().split('\n').map(Number))

const versionedObject: Omit<TestObject<VersionedState, RegisterInput, VersionedOutput>, 'model'> = {
  input: casObject.input as TestObject<VersionedState, RegisterInput, VersionedOutput>['input'],
  answer({ value, revision }, { f, value: asked }) {
    if (f === 'write') return [revision + 1, asked]
    if (f === 'read') return [revision, value]
    if (asked[0] === value) return { applied: true, revision: revision + 1 }
    return { applied: false, seen: [revision, value] }
  },
  falsify(random, { f }, output) {
    if (f === 'cas') return output
    const [revision, value] = output as readonly [number, number]
    const other = Math.max(f === 'write' ? 1 : 0, revision + random.integer(-1, 1))
    return f === 'write' ? [other, value] : [other, other === 0 ? null : value]
  },
}

const KEYS = ['x', 'y', 'z']

/** This object runs transactions of one or two steps on three registers. Half of the steps are reads. */
const multiObject: Omit<TestObject<MultiRegisterState, MultiRegisterInput, readonly RegisterStep[]>, 'model'> = {
  input(random, _, fresh) {
    const steps = Array.from({ length: random.integer(1, 2) }, (): RegisterStep => {
      const key = random.pick(KEYS)
      return random.fraction() < 0.5 ? ['r', key, null] : ['w', key, fresh()]
    })
    return { f: 'txn', value: steps }
  },
  answer(state, { value }) {
    const own = new Map(state)
    return value.map(([f, key, asked]): RegisterStep => {
      if (f === 'w') own.set(key, asked)
      return [f, key, own.get(key) ?? null]
    })
  },
  falsify: (random, _, output, values) =>
    output.map(([f, key, seen]) => [f, key, f === 'w' ? seen : random.integer(1, values)] as const),
}

/** This object runs transactions of one or two steps on one list. */
const listObject: Omit<TestObject<string, ListAppendInput, readonly ListStep[]>, 'model'> = {
  input(random, _, fresh) {
    const steps = Array.from({ length: random.integer(1, 2) }, () => random.fraction() < 0.5)
    return { f: 'txn', value: steps.map((reads) => (reads ? ['r', 'x', null] : ['append', 'x', fresh()])) }
  },
  answer(state, { value }) {
    const items = [...valuesIn(state)]
    return value.map((step): ListStep => {
      if (step[0] === 'r') return ['r', 'x', [...items]]
      items.push(step[2] as number)
      return step
    })
  },
  falsify: (random, _, output) =>
    output.map((step): ListStep => (step[0] === 'r' ? ['r', 'x', (step[2] ?? []).slice(random.integer(0, 1))] : step)),
}

type LockInput = { readonly f: 'acquire' | 'release'; readonly value: number | null; readonly owner: number }

/**
 * Makes a lock whose clients alternately acquire and release it. The holder never crashes, because nobody could release
 * the lock then: an acquire crashes only before it takes effect, and a release only after.
 */
const lockObject = (
  permits: (random: Random) => number | null,
): Omit<TestObject<unknown, LockInput, true>, 'model'> => ({
  input: (random, owner, _, last) =>
    last?.f === 'acquire' ? { ...last, f: 'release' } : { f: 'acquire', value: permits(random), owner },
  answer: () => true,
  falsify: (_, __, output) => output,
  mayCrash: ({ f }, isDone) => isDone === (f === 'release'),
})

/** The holder of this lock sometimes acquires it again. */
const reentrantObject: Omit<TestObject<OwnerState, LockInput, true>, 'model'> = {
  ...lockObject(() => null),
  input(random, owner, _, __, { count, owner: holder }) {
    const isHeld = holder === owner && count > 0
    return { f: isHeld && random.fraction() < 0.7 ? 'release' : 'acquire', value: null, owner }
  },
  mayCrash: ({ f }, isDone, { count }) => (f === 'acquire' ? !isDone && count === 0 : isDone && count === 0),
}

type HeldInput = { readonly f: string; readonly value: number | null }

/**
 * Makes a collection with a put and a take. `share` is the share of puts, which decides how often it is empty. `next`
 * chooses the item that a take returns.
 */
const heldObject = (
  put: string,
  take: string,
  share: number,
  next: (items: readonly number[]) => number | undefined,
  scatter = (value: number) => value,
): Omit<TestObject<unknown, HeldInput, number | null>, 'model'> => ({
  input: (random, _, fresh) =>
    random.fraction() < share ? { f: put, value: scatter(fresh()) } : { f: take, value: null },
  answer: (state, { f, value }) => (f === put ? value : (next(itemsOf(state)) ?? null)),
  falsify: (random, { f }, output, values) =>
    f === put ? output : random.fraction() < 0.3 ? null : scatter(random.integer(1, values)),
})

/** Returns the items in a model's state, which is a string, a list of strings or a list of numbers. */
function itemsOf(state: unknown): readonly number[] {
  if (typeof state === 'string') return valuesIn(state)
  const [first] = state as readonly unknown[]
  return typeof first === 'string' ? valuesIn(first) : (state as readonly number[])
}

/** Maps ascending numbers to distinct ones in a scattered order. 10 007 is a prime. */
const scattered = (value: number) => (value * 7919) % 10_007

/** With these fractions of insertions among its operations, a collection is empty often, sometimes, and hardly ever. */
const SHARES = [0.4, 0.5, 0.6]

/** This key-value object never writes or appends the same string twice. */
const piecesObject = {
  ...kvObject,
  input(random: Random, _: number, fresh: () => number): KvInput {
    const f = random.pick(['get', 'get', 'append', 'append', 'put'] as const)
    return f === 'get' ? { f, value: null } : { f, value: `${fresh()};` }
  },
}

/** This counter adds positive and negative amounts, which is as hard to check as repeated values. */
const amountsObject = {
  ...counterObject,
  input: (random: Random): CounterInput =>
    random.fraction() < 0.5 ? { f: 'add', value: random.integer(-2, 5) } : { f: 'read', value: null },
}

/** The number of distinct values in histories whose values may repeat. */
const FEW = 5

const both = (...objects: readonly unknown[]) => [...of(0, ...objects), ...of(FEW, ...objects)]
const of = (values: number, ...objects: readonly unknown[]) =>
  objects.map((object) => ({ object: object as Omit<AnyObject, 'model'>, values }))
const held = (
  put: string,
  take: string,
  next: (items: readonly number[]) => number | undefined,
  scatter?: (value: number) => number,
) => both(...SHARES.map((share) => heldObject(put, take, share, next, scatter)))

const OBJECTS: { readonly [model: string]: readonly { object: Omit<AnyObject, 'model'>; values: number }[] } = {
  register: both(registerObject),
  'cas-register': [...both(casObject), ...of(0, appliedCasObject)],
  'versioned-register': both(versionedObject),
  'multi-register': both(multiObject),
  'list-append': both(listObject),
  mutex: of(
    0,
    lockObject(() => null),
  ),
  'owner-mutex': of(
    0,
    lockObject(() => null),
  ),
  'reentrant-mutex': of(0, reentrantObject),
  'fenced-mutex': of(0, fencedObject),
  kv: [...of(0, piecesObject), ...of(FEW, kvObject)],
  counter: [...of(0, counterObject), ...of(FEW, amountsObject)],
  set: [...both(grownSetObject), ...of(0, shrinkingSetObject), ...of(FEW, shrinkingSetObject)],
  'fifo-queue': held('enqueue', 'dequeue', (items) => items[0]),
  'unordered-queue': held('enqueue', 'dequeue', (items) => items[(7 * items.length) % 5] ?? items[0]),
  stack: held('push', 'pop', (items) => items.at(-1)),
  'priority-queue': held('enqueue', 'dequeue', (items) => items.at(-1), scattered),
  'append-log': both(logObject),
  'semaphore:1': of(
    0,
    lockObject(() => 1),
  ),
  'semaphore:4': of(
    0,
    lockObject((random) => random.integer(1, 3)),
  ),
}

/** Lists every built-in model, with the test objects from which its histories are generated. */
export const SHIPPED: readonly { readonly name: string; readonly objects: readonly ShippedObject[] }[] = Object.entries(
  OBJECTS,
).map(([name, objects]) => {
  const model = shippedModel(name)?.model as AnyObject['model']
  return { name, objects: objects.map(({ object, values }) => ({ object: waiting({ ...object, model }), values })) }
})

/** Makes an operation block for as long as the model does not allow it to take effect. */
function waiting(object: AnyObject): AnyObject {
  const answer = (state: unknown, input: unknown) => {
    const output = object.answer(state, input)
    return output === ILLEGAL || object.model.step(state, input, output) === ILLEGAL ? ILLEGAL : output
  }
  return { ...object, answer }
}
