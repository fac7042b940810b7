/**
 * Tests the quick pass before the search that looks for impossible answers, such as a read of a value that nobody
 * wrote. It must find such violations without searching, and never report one in a history that the search finds legal.
 */
import { checkHistory, checkOperations, type Model, modelOf, type Operation, register } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { impossibleAnswer } from '../../../checkers/porcupine-ts/src/contents.ts'
import { Random } from '../../../harness/core/random.ts'

type Deed = readonly [input: object, output: unknown]
type Draw = (random: Random) => Deed

const value = (random: Random) => random.integer(1, 3)
const text = (random: Random) => random.pick(['a', 'b', 'ab'])
const some = (random: Random) => Array.from({ length: random.integer(0, 2) }, () => value(random))
const orNull = (random: Random) => random.pick([null, value(random)])
const reads =
  (f: string, output: (random: Random) => unknown): Draw =>
  (random) => [{ f, value: null }, output(random)]
const writes =
  (f: string, input = value as (random: Random) => unknown): Draw =>
  (random) => [{ f, value: input(random) }, null]
const queue = [writes('enqueue'), reads('dequeue', orNull)]
const txn = (...[f, given, seen]: readonly [string, unknown, unknown]): Deed => [
  { f: 'txn', value: [[f, 'x', given]] },
  [[f, 'x', seen]],
]

const OBJECTS: { readonly [model: string]: readonly Draw[] } = {
  register: [writes('write'), reads('read', orNull)],
  'cas-register': [
    writes('write'),
    reads('read', orNull),
    (random) => [{ f: 'cas', value: [value(random), value(random)] }, { applied: random.pick([true, false]) }],
  ],
  'versioned-register': [
    (random) => {
      const written = value(random)
      return [{ f: 'write', value: written }, [random.integer(1, 4), written]]
    },
    reads('read', (random) =>
      random.pick([
        [0, null],
        [random.integer(1, 4), value(random)],
      ]),
    ),
  ],
  'multi-register': [
    (random) => {
      const written = value(random)
      return txn('w', written, written)
    },
    (random) => txn('r', null, orNull(random)),
  ],
  'list-append': [
    (random) => {
      const item = value(random)
      return txn('append', item, item)
    },
    (random) => txn('r', null, some(random)),
  ],
  kv: [
    writes('put', text),
    writes('append', text),
    reads('get', (random) => random.pick(['', 'a', 'ab', 'ba', 'aab', 'abc'])),
  ],
  set: [writes('add'), writes('remove'), reads('read', some)],
  'fifo-queue': queue,
  'unordered-queue': queue,
  'priority-queue': queue,
  stack: [writes('push'), reads('pop', orNull)],
  'append-log': [
    (random) => [{ f: 'append', value: value(random) }, random.integer(0, 2)],
    (random) => [{ f: 'read', value: 0 }, some(random)],
  ],
}

function history(random: Random, draws: readonly Draw[]): readonly Operation<never, unknown>[] {
  return Array.from({ length: random.integer(1, 5) }, () => {
    const [input, output] = random.pick(draws)(random)
    const call = random.integer(0, 8)
    const isOver = random.fraction() < 0.8
    return { input: input as never, call, ...(isOver ? { output, return: call + random.integer(1, 6) } : {}) }
  })
}

describe.each(Object.entries(OBJECTS))('for the model %s', (name, draws) => {
  const model: Model<unknown, never, unknown> = modelOf(name).model

  it('the one-pass check for impossible answers never rejects a linearizable history, and rejects many others', () => {
    const random = Random.stream(7, name)
    let found = 0
    for (let i = 0; i < 1500; i++) {
      const operations = history(random, draws)
      const searched = checkOperations(model, operations, { decide: false })
      const impossible = impossibleAnswer(model, operations, undefined)
      if (impossible !== undefined) found++
      if (impossible !== undefined && searched.type !== 'violation') expect.fail(JSON.stringify(operations))
      expect(checkOperations(model, operations).type).toBe(searched.type)
    }
    expect(found).toBeGreaterThan(100)
  })
})

/**
 * Builds overlapping writes and compare-and-sets with repeated values. No specialised algorithm can handle them, and
 * the general search would take hours.
 */
function hard(size: number): readonly Operation<never, unknown>[] {
  const writes = Array.from({ length: size }, (_, i) => ({
    input: { f: 'write', value: i % 5 } as never,
    output: null,
    call: i,
    return: 10 * size + i,
  }))
  const cas = Array.from({ length: size }, (_, i) => ({
    input: { f: 'cas', value: [i % 5, (i + 1) % 5] } as never,
    output: { applied: i % 2 === 0 },
    call: size + i,
    return: 11 * size + i,
  }))
  return [...writes, ...cas]
}

it('a read of a value that was never written is found at once, however hard the rest of the history is', () => {
  const model = modelOf('cas-register').model as Model<unknown, never, unknown>
  const read = { input: { f: 'read', value: null } as never, output: 99, call: 2000, return: 2001 }
  const outcome = checkOperations(model, [...hard(100), read], { steps: 50_000 })
  expect(outcome).toMatchObject({
    type: 'violation',
    failed: 200,
    proof: { sentence: expect.stringContaining('99'), operations: [200] },
  })
})

it('a value that is dequeued twice but was enqueued once is reported with a proof', () => {
  const lines = ['enqueue 7', 'dequeue 7', 'dequeue 7'].flatMap((words, process) => {
    const [f, taken] = words.split(' ')
    return [`${process}\t:invoke\t:${f}\t${f === 'enqueue' ? taken : 'nil'}`, `${process}\t:ok\t:${f}\t${taken}`]
  })
  expect(checkHistory(lines.join('\n'), modelOf('unordered-queue'))).toMatchObject({
    verdict: 'violation',
    failed: { invoked: 5 },
    proof: { sentence: '7 was taken more often than it was put in', operations: [{ invoked: 5 }, { invoked: 1 }] },
  })
})

it('the one-pass check is skipped for a model that was derived from a shipped one with another initial state', () => {
  const read: readonly Operation<{ readonly f: 'read'; readonly value: null }, number>[] = [
    { input: { f: 'read', value: null }, output: 5, call: 0, return: 1 },
  ]
  expect(checkOperations(register, read).type).toBe('violation')
  const { decide: _, ...searched } = register
  expect(checkOperations({ ...searched, init: 5 }, read).type).toBe('linearizable')
})
