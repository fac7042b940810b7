import { checkHistory, checkOperations, findLoss, modelOf } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { missesWrite } from '../../../checkers/linearizability/recheck-missed-write.ts'
import { Random } from '../../../harness/core/random.ts'

const small = (random) => random.integer(1, 3)
const orNull = (random) => random.pick([null, null, 1, 2, 3])
const some = (random) => random.pick([[], [1], [2], [1, 2], [2, 1], [1, 1], [1, 2, 3]])
const container = (put, take) => [(random) => [put, small(random), null], (random) => [take, null, orNull(random)]]
const register = [(random) => ['write', small(random), null], (random) => ['read', null, orNull(random)]]
const txn = (...steps) => ['txn', steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]), steps]
const versioned = (random) => [random.integer(0, 4), orNull(random)]

/** For each model, the ways to draw an operation as [f, value, output]. The answers are arbitrary, and values repeat. */
const DRAWS = {
  'list-append': [
    (random) => txn(['append', 'k', small(random)]),
    (random) => txn(['r', 'k', some(random)]),
    (random) => txn(['append', 'k', small(random)], ['r', 'k', some(random)]),
  ],
  set: [
    (random) => [random.pick(['add', 'add', 'remove']), small(random), null],
    (random) => ['read', null, some(random)],
  ],
  kv: [
    (random) => [random.pick(['append', 'append', 'put']), random.pick(['a', 'b', 'ab', '']), null],
    (random) => ['get', null, random.pick(['', 'a', 'b', 'ab', 'ba', 'aab'])],
  ],
  counter: [(random) => ['add', random.pick([1, 2, 2, -1]), null], (random) => ['read', null, random.integer(0, 4)]],
  'fifo-queue': container('enqueue', 'dequeue'),
  'unordered-queue': container('enqueue', 'dequeue'),
  'priority-queue': container('enqueue', 'dequeue'),
  stack: container('push', 'pop'),
  register,
  'cas-register': [
    ...register,
    (random) => ['cas', [small(random), small(random)], { applied: random.pick([true, false]) }],
  ],
  'versioned-register': [
    (random) => ['write', 1, [small(random), 1]],
    (random) => ['write', 2, [small(random), 2]],
    (random) => ['read', null, versioned(random)],
    (random) => ['cas', [small(random), small(random)], { applied: false, seen: versioned(random) }],
  ],
  'multi-register': [
    (random) => txn(['w', random.pick(['x', 'y']), small(random)]),
    (random) => txn(['r', 'x', orNull(random)], ['w', 'y', small(random)]),
    (random) => txn(['w', 'x', small(random)], ['r', random.pick(['x', 'y']), orNull(random)]),
  ],
}

function drawn(name, random) {
  return Array.from({ length: random.integer(2, 5) }, (_, at) => {
    const [f, value, output] = random.pick(DRAWS[name])(random)
    const call = 2 * at
    const input = { f, value }
    return random.integer(1, 4) === 1 ? { input, call } : { input, output, call, return: call + random.integer(1, 3) }
  })
}

describe.each(Object.keys(DRAWS))('a missed write in the model %s', (name) => {
  it('is found only where the search finds no order, and the recheck agrees', () => {
    const { model } = modelOf(name)
    const random = Random.stream(1, name)
    const counts = { losses: 0, legal: 0 }
    for (let round = 0; round < 1_500; round++) {
      const operations = drawn(name, random)
      const isLegal = checkOperations(model, operations, { decide: false }).type === 'linearizable'
      const loss = findLoss(model, operations)
      const confirmed = operations.filter((read) => missesWrite(name, operations, read))
      const isWrong =
        loss === undefined ? isLegal && confirmed.length > 0 : isLegal || !confirmed.includes(operations[loss.read])
      if (isWrong) expect.fail(JSON.stringify({ operations, loss, isLegal, confirmed }))
      counts.losses += Number(loss !== undefined)
      counts.legal += Number(isLegal)
    }
    expect(counts.losses).toBeGreaterThan(20)
    expect(counts.legal).toBeGreaterThan(20)
  })
})

const op = (f, value, call, end?, output = null) => ({ input: { f, value }, call, ...(end && { return: end, output }) })

describe('findLoss', () => {
  it.each([
    ['set', 'the add had not returned', [op('add', 1, 0, 1)], [op('add', 1, 0, 9)], ['read', []]],
    [
      'set',
      'a remove may have come later',
      [op('remove', 1, 0, 1), op('add', 1, 2, 3)],
      [op('remove', 1, 0), op('add', 1, 2, 3)],
      ['read', []],
    ],
    [
      'kv',
      'a put may have come later',
      [op('put', 'a', 0, 1), op('append', 'b', 2, 3)],
      [op('put', 'a', 0, 2), op('append', 'b', 2, 3)],
      ['get', 'a'],
    ],
    [
      'counter',
      'a decrease may have happened',
      [op('add', 2, 0, 1), op('add', 5, 2)],
      [op('add', 2, 0, 1), op('add', -1, 2)],
      ['read', 1],
    ],
    [
      'counter',
      'the higher read overlaps',
      [op('add', 5, 0), op('read', null, 1, 2, 5), op('add', 1, 3, 4)],
      [op('add', 5, 0), op('read', null, 1, 9, 5), op('add', 1, 3, 4)],
      ['read', 1],
    ],
    [
      'stack',
      'a pop may have taken the value',
      [op('push', 1, 0, 1), op('push', 2, 2, 3), op('pop', null, 4)],
      [op('push', 1, 0, 1), op('pop', null, 4)],
      ['pop', null],
    ],
    [
      'register',
      'the old value may have come later',
      [op('write', 1, 0, 1), op('write', 2, 2, 3)],
      [op('write', 1, 0), op('write', 2, 2, 3)],
      ['read', 1],
    ],
  ])('proves a loss in a %s, but not if %s', (name, _, lossy, nearMiss, [f, output]) => {
    const { model } = modelOf(name)
    const read = op(f, null, 9, 10, output)
    expect(findLoss(model, [...lossy, read])?.read).toBe(lossy.length)
    expect(findLoss(model, [...lossy, read], 10)).toBeUndefined()
    expect(findLoss(model, [...nearMiss, read])).toBeUndefined()
  })

  it('claims nothing about a model that was copied with another step', () => {
    const { model } = modelOf('set')
    expect(
      findLoss({ ...model, step: (state) => state }, [op('add', 1, 0, 1), op('read', null, 2, 3, [])]),
    ).toBeUndefined()
  })
})

describe('a file of plain appends and reads', () => {
  const lines = (...operations) =>
    operations
      .flatMap(([f, value, key]) => [
        { process: 0, type: 'invoke', f, key, value: f === 'read' ? null : value },
        { process: 0, type: 'ok', f, key, value },
      ])
      .map((event) => `${JSON.stringify(event)}\n`)
      .join('')
  const check = (text, options?) => checkHistory(text, modelOf('list-append'), options)

  it('has one list for each key', () => {
    const text = lines(['append', 1, 'a'], ['read', null, 'b'], ['read', [1], 'a'])
    expect(check(text)).toMatchObject({ verdict: 'linearizable', keys: 2 })
    const wrong = check(lines(['append', 1, 'a'], ['append', 2, 'b'], ['read', [], 'a']))
    expect(wrong).toMatchObject({ verdict: 'violation', key: 'a', failed: { text: 'read -> []', invoked: 5 } })
  })

  it('is one list if it has no keys', () => {
    expect(check(lines(['append', 1], ['read', [1]]))).toMatchObject({ verdict: 'linearizable', keys: 0 })
    expect(check(lines(['append', 1], ['read', []])).verdict).toBe('violation')
  })

  it('may begin with given lists, if it has keys', () => {
    const initial = { a: [7], b: [8] }
    expect(check(lines(['append', 1, 'a'], ['read', [7, 1], 'a'], ['read', [8], 'b']), { initial }).verdict).toBe(
      'linearizable',
    )
    expect(() => check(lines(['read', [7]]), { initial })).toThrow('give each a key')
  })

  it('must not contain transactions', () => {
    expect(() => check(lines(['append', 1], ['txn', [['r', 'k', null]]]))).toThrow('a plain append among transactions')
  })
})
