/**
 * Random histories for the deciders (fast algorithms for particular data types), with crashed operations, falsified
 * answers, and records that no real client would produce.
 */
import type { Operation } from 'porcupine-ts'
import { Random } from '../../../harness/core/random.ts'
import { objectHistory, type Shape } from './object-histories.ts'
import { type AnyObject, queueObject } from './objects.ts'
import { randomHistory, versioned } from './random-histories.ts'
import { SHIPPED } from './shipped-objects.ts'

export type AnyOperations = readonly Operation<unknown, unknown>[]

/** Sometimes alters a history in ways that no real client would record, and sometimes makes timestamps coincide. */
function distorted(random: Random, history: AnyOperations): AnyOperations {
  let operations = history
  if (random.fraction() < 0.3) operations = operations.map(shifted(random, random.integer(0, operations.length - 1)))
  if (random.fraction() < 0.15) operations = operations.map(bent(random, random.integer(0, operations.length - 1)))
  return random.fraction() < 0.3 ? operations.map(coarse) : operations
}

/** Moves one operation earlier or later in time. */
function shifted(random: Random, victim: number) {
  const by = random.integer(-12, 12)
  return (operation: Operation<unknown, unknown>, index: number) => {
    if (index !== victim) return operation
    const { call, return: end } = operation
    return { ...operation, call: call + by, ...(end === undefined ? {} : { return: end + by }) }
  }
}

/** Changes the request of one operation: acquire and release are swapped, and a cas expects another value. */
function bent(random: Random, victim: number) {
  return (operation: Operation<unknown, unknown>, index: number) => {
    if (index !== victim) return operation
    const input = operation.input as { f: string; value: unknown }
    const { output } = operation
    if (input.f === 'acquire') return { ...operation, input: { ...input, f: 'release' } }
    if (input.f === 'release') return { ...operation, input: { ...input, f: 'acquire' } }
    if (input.f !== 'cas') return operation
    const to = (input.value as readonly unknown[])[1]
    const seen = (output as { seen?: readonly unknown[] } | undefined)?.seen?.[1]
    return { ...operation, input: { ...input, value: [typeof seen === 'number' ? seen : random.integer(1, 4), to] } }
  }
}

function coarse({ input, output, call, return: end }: Operation<unknown, unknown>): Operation<unknown, unknown> {
  const from = Math.floor(call / 2)
  if (end === undefined) return output === undefined ? { input, call: from } : { input, call: from, output }
  return { input, call: from, output, return: Math.max(from + 1, Math.floor(end / 2)) }
}

export function* ofObject(object: AnyObject, count: number): Generator<AnyOperations> {
  const random = Random.stream(12, `decider ${object.model.name}`)
  for (let i = 0; i < count; i++) yield distorted(random, objectHistory(random, object, shapeOf(random)))
}

/** Gives about half of the crashed operations a known answer. */
function overheard(random: Random, history: AnyOperations): AnyOperations {
  return history.map((operation) => {
    if (operation.return !== undefined || random.fraction() < 0.5) return operation
    return { ...operation, output: random.integer(1, 6) }
  })
}

export const ofHeldValues = (object: unknown) =>
  function* (count: number): Generator<AnyOperations> {
    yield* HELD[(object as AnyObject).model.name] ?? []
    const random = Random.stream(14, `overheard ${(object as AnyObject).model.name}`)
    for (const history of ofObject(object as AnyObject, count)) yield overheard(random, history)
  }

function shapeOf(random: Random, values = 0): Shape {
  return {
    operations: random.integer(3, 11),
    clients: random.integer(2, 4),
    values,
    crashRate: random.pick([0, 0, 0.12, 0.25]),
    lieRate: random.pick([0, 0.2]),
  }
}

/**
 * Generates histories, each of one of the given objects. Values go up to `values`, where 0 means that all are distinct.
 * Some histories have a crashed operation whose answer is known.
 */
export function ofLayers(name: string, ...kinds: readonly { readonly object: unknown; readonly values: number }[]) {
  return function* (count: number): Generator<AnyOperations> {
    yield* LAYERED[name] ?? []
    const random = Random.stream(14, name)
    for (let i = 0; i < count; i++) {
      const { object, values } = random.pick(kinds)
      const history = distorted(random, objectHistory(random, object as AnyObject, shapeOf(random, values)))
      yield random.fraction() < 0.2 ? history.map(unreturned(random.integer(0, history.length - 1))) : history
    }
  }
}

/** Removes the return of one operation. */
function unreturned(victim: number) {
  return (operation: Operation<unknown, unknown>, index: number) => {
    if (index !== victim) return operation
    const { return: _, ...open } = operation
    return open
  }
}

const operation = (f: string, value: unknown, output: unknown, call: number, end: number) => ({
  input: { f, value },
  output,
  call,
  return: end,
})

const enqueue = (value: number, call: number, end: number) => ({
  input: { f: 'enqueue', value },
  output: value,
  call,
  return: end,
})
const dequeue = (output: number | null, call: number, end: number) => ({
  input: { f: 'dequeue', value: null },
  output,
  call,
  return: end,
})
const crashedDequeue = (call: number) => ({ input: { f: 'dequeue', value: null }, call })

const knownDequeue = (output: number, call: number) => ({ ...crashedDequeue(call), output })

/**
 * Builds a queue history in which 2 and later 4 are dequeued, so 1 and 3 must have been removed before them. Only two
 * crashed dequeues, called at the times `first` and `second`, can have done that.
 */
const twoStuck = (first: number, second: number): AnyOperations => [
  enqueue(1, 0, 1),
  enqueue(2, 2, 3),
  crashedDequeue(first),
  dequeue(2, 15, 20),
  enqueue(3, 22, 23),
  enqueue(4, 24, 25),
  crashedDequeue(second),
  dequeue(4, 35, 40),
]

/** These queue histories cover cases that random histories reach too rarely. */
export const QUEUES: readonly AnyOperations[] = [
  twoStuck(10, 30),
  twoStuck(21, 30),
  // Two crashed dequeues, one with the answer 1 and one with no known answer, both begin early enough to explain why a
  // third found the queue empty.
  [enqueue(1, 0, 2), dequeue(null, 3, 15), knownDequeue(1, 4), crashedDequeue(5)],
  // The queue is found empty, so 1 was removed before. Only the crashed dequeue without an answer can have done that,
  // because the crashed one with the answer 1 is called too late.
  [
    crashedDequeue(0),
    enqueue(1, 1, 4),
    dequeue(null, 5, 12),
    enqueue(2, 8, 10),
    dequeue(2, 11, 20),
    knownDequeue(1, 13),
  ],
  // This is legal only if the crashed dequeue with the answer 1 removes 1, so that the first two crashed dequeues
  // without an answer remain to remove 2 and 3. The third of them has to remove 5.
  [
    crashedDequeue(0),
    crashedDequeue(1),
    enqueue(1, 2, 3),
    dequeue(null, 4, 20),
    knownDequeue(1, 10),
    enqueue(2, 21, 22),
    dequeue(null, 23, 24),
    enqueue(3, 25, 26),
    dequeue(null, 27, 28),
    crashedDequeue(30),
    enqueue(4, 31, 32),
    dequeue(null, 34, 50),
    enqueue(5, 35, 38),
    dequeue(4, 40, 42),
    knownDequeue(5, 60),
  ],
  // The queue can be empty only after 1 is dequeued, and by then 2 has been enqueued. So the crashed dequeue without an
  // answer must have removed 2.
  [
    crashedDequeue(0),
    enqueue(1, 1, 2),
    dequeue(null, 4, 20),
    enqueue(2, 5, 8),
    dequeue(1, 10, 12),
    knownDequeue(2, 30),
  ],
  // Two dequeues find the queue empty. Either of these answers can be right, but not both.
  [
    enqueue(2, 1, 4),
    crashedDequeue(2),
    enqueue(1, 3, 6),
    dequeue(null, 7, 10),
    enqueue(3, 8, 11),
    crashedDequeue(9),
    dequeue(null, 12, 15),
    knownDequeue(2, 13),
  ],
  // The dequeue that finds the queue empty must take effect after 2 has left the queue and before 1, whose enqueue was
  // called earlier, enters it.
  [enqueue(1, 0, 20), enqueue(2, 2, 4), dequeue(2, 5, 30), dequeue(null, 10, 12), dequeue(1, 13, 22)],
]

const took = (f: string, output: number | null, call: number, end: number) => operation(f, null, output, call, end)
const put = (f: string, value: number, call: number, end: number) => operation(f, value, null, call, end)

/**
 * These histories test which values a crashed dequeue or pop without a known answer must have removed, or cannot have
 * removed.
 */
export const HELD: { readonly [name: string]: readonly AnyOperations[] } = {
  'unordered-queue': [
    // This is illegal: the queue is found empty, but the crashed dequeue cannot have removed 1, because a later dequeue
    // returns it.
    [put('enqueue', 1, 0, 1), crashedDequeue(2), took('dequeue', null, 3, 4), took('dequeue', 1, 5, 6)],
    // This is legal: the dequeue that finds the queue empty overlaps the one that returns 1, and can take effect after
    // it.
    [put('enqueue', 1, 0, 1), crashedDequeue(2), took('dequeue', null, 3, 10), took('dequeue', 1, 5, 8)],
    [took('dequeue', 1, 0, 1), put('enqueue', 1, 2, 3)],
  ],
  stack: [
    [put('push', 1, 0, 1), put('push', 2, 2, 3), { input: { f: 'pop', value: null }, call: 4 }, took('pop', 1, 5, 6)],
  ],
  'priority-queue': [[put('enqueue', 1, 0, 1), put('enqueue', 2, 2, 3), crashedDequeue(4), took('dequeue', 1, 5, 6)]],
}

/**
 * In these histories a get returns a string that no order of the writes can produce, although each piece of it was
 * written.
 */
const CONTRADICTORY: { readonly [name: string]: readonly AnyOperations[] } = {
  kv: [
    [
      operation('put', 'a', null, 0, 30),
      operation('append', 'b', null, 1, 2),
      operation('get', null, 'ab', 3, 4),
      operation('get', null, 'b', 5, 6),
    ],
    [operation('put', 'a', null, 0, 1), operation('put', 'b', null, 2, 3), operation('get', null, 'ab', 4, 5)],
  ],
}

export function* ofQueues(count: number): Generator<AnyOperations> {
  yield* QUEUES
  yield* ofHeldValues(queueObject)(count)
}

/**
 * Generates histories of a built-in model. Values are distinct, or, unless `isOnce` is set, drawn repeatedly from
 * three.
 */
export function ofShipped(name: string, isOnce = false) {
  return function* (count: number): Generator<AnyOperations> {
    yield* HELD[name] ?? CONTRADICTORY[name] ?? []
    const all = SHIPPED.find((each) => each.name === name)?.objects ?? []
    const objects = isOnce ? all.filter(({ values }) => values === 0) : all
    const random = Random.stream(15, name)
    for (let i = 0; i < count; i++) {
      const { object, values } = random.pick(objects)
      const history = distorted(random, objectHistory(random, object, shapeOf(random, values && 3)))
      yield name === 'unordered-queue' ? overheard(random, history) : history
    }
  }
}

export function* ofVersions(count: number): Generator<AnyOperations> {
  const random = Random.stream(13, 'versions')
  for (let i = 0; i < count; i++) {
    const shape = { operationsMax: 9, clients: 3, values: random.pick([3, 6]), crashRate: random.pick([0, 0.05, 0.15]) }
    yield distorted(
      random,
      randomHistory(random, ['read', 'read', 'write', 'cas'], shape).map(versioned) as AnyOperations,
    )
  }
}

/** These histories of logs, locks and sets cover cases that random histories reach too rarely. */
export const LAYERED: { readonly [name: string]: readonly AnyOperations[] } = {
  // Two crashed appends both write 1. The earlier one must fill offset 0, which nobody reads, and the later one
  // explains the read at offset 2.
  'append-log': [
    [
      { input: { f: 'append', value: 1 }, call: 0 },
      operation('append', 2, 1, 1, 10),
      { input: { f: 'append', value: 1 }, call: 20 },
      operation('read', 2, [1], 30, 31),
    ],
  ],
  // Nobody acquires the lock, so there are no fencing tokens to order the operations by.
  'fenced-mutex': [[operation('release', null, null, 0, 1), operation('release', null, null, 2, 3)]],
  // This is illegal: the empty read must follow the removal of 1 and precede the adds of 2 and 3, while the read of [1,
  // 2, 3] needs the opposite order.
  set: [
    [
      operation('add', 1, null, 0, 1),
      operation('add', 2, null, 2, 30),
      operation('add', 3, null, 3, 31),
      operation('read', null, [1], 4, 5),
      operation('remove', 1, null, 6, 40),
      operation('read', null, [], 7, 20),
      operation('read', null, [1, 2, 3], 8, 21),
    ],
    // The set holds elements of different types.
    [
      operation('add', 'a', null, 0, 1),
      operation('add', 1e9, null, 2, 3),
      operation('add', -1, null, 4, 5),
      operation('add', false, null, 6, 7),
      operation('read', null, [-1, 'a', 1e9, false], 8, 9),
    ],
    // A crashed add is seen by a read before the remove is called.
    [
      { input: { f: 'add', value: 1 }, call: 0 },
      operation('read', null, [1], 1, 2),
      operation('remove', 1, null, 3, 4),
      operation('read', null, [], 5, 6),
    ],
    // The empty read overlaps both the add and the remove of 1. It must precede the add, because a later read still
    // sees 1.
    [
      operation('add', 1, null, 0, 20),
      operation('read', null, [], 5, 25),
      operation('remove', 1, null, 21, 40),
      operation('read', null, [1], 30, 31),
    ],
  ],
}
