import {
  type CheckOptions,
  checkAllLevels,
  checkIsolation,
  type History,
  LEVELS,
  type Operation,
  replayProblem,
  type Transaction,
} from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { IndexedHistory } from '../../../checkers/isolation-ts/src/indexed/indexed-history.ts'
import { type Shape, simulatedHistory } from './simulated-history.ts'

/** Builds a transaction from short notation, such as 'r x null, w y 1'. */
function txn(text: string, more: Omit<Transaction, 'ops'> = {}): Transaction {
  const ops = text.split(', ').map((op) => op.split(' ').map((word, at) => (at < 2 ? word : JSON.parse(word))))
  return { ops: ops as unknown as Operation[], ...more }
}

const SERIALIZABLE = { level: 'serializable' } as const
const WRITE_SKEW = [txn('r x null, w y 1'), txn('r y null, w x 1')]
const SHAPE: Shape = { transactions: 1_000, sessions: 10, keys: 30, ops: 4, object: 'register' }
const verdictOf = (history: History, options: CheckOptions = SERIALIZABLE) => checkIsolation(history, options).verdict

describe('an anomaly', () => {
  it('has a class and a common name, the weakest level that it breaks, and a sentence for each edge', () => {
    const history = [txn('w z 1'), ...WRITE_SKEW, txn('r x 1, r z 1')]
    expect(checkIsolation(history, { level: 'serializable', sessionOrder: true })).toMatchObject({
      anomaly: {
        name: 'G2-item',
        pattern: 'write-skew',
        breaks: { level: 'serializable', sessionOrder: false },
        transactions: [1, 2],
        cycle: [
          { sentence: "T1 read null from key x and missed T2's write of 1." },
          { sentence: "T2 read null from key y and missed T1's write of 1." },
        ],
        sentence: 'No order exists: T1 must come before T2, which must come before T1.',
      },
    })
  })

  it('marks the edges for which it assumes an order of writes', () => {
    expect(checkIsolation([txn('r x null, w x 1'), txn('r x null, w x 2')], SERIALIZABLE)).toMatchObject({
      anomaly: {
        pattern: 'lost-update',
        cycle: [{ isAssumed: false }, { sentence: expect.stringMatching(/^Assume that/) }],
      },
    })
  })

  it('says why the other order of a lost update fails, if both writers read the same value', () => {
    expect(checkIsolation([txn('r x null, w x 1'), txn('r x null, w x 2')], SERIALIZABLE)).toMatchObject({
      anomaly: { sentence: expect.stringMatching(/of the writes fails too, because T\d also read null from key x\.$/) },
    })
  })

  it('says why one read of a list must begin with the other', () => {
    const history = [txn('append x 1'), txn('append x 2'), txn('r x [1]'), txn('r x [2]')]
    expect(checkIsolation(history, SERIALIZABLE)).toMatchObject({
      anomaly: { sentence: expect.stringContaining('A list only grows at its end') },
    })
  })

  it('is found when the writer is a very large transaction that fills the whole database', () => {
    const fill = { ops: Array.from({ length: 100 }, (_, key): Operation => ['w', `k${key}`, 1]) }
    expect(verdictOf([fill, txn('r k1 null, r k2 1')], { level: 'read-atomic' })).toBe('violated')
    expect(verdictOf([fill, txn('w x 1'), txn('r x null, r k2 1')], { level: 'read-atomic' })).toBe('kept')
  })
})

describe('a transaction of unknown outcome', () => {
  const unknown = txn('w x 1, w y 1', { status: 'unknown', session: 0, start: 0, end: 1 })
  const strict = { level: 'serializable', sessionOrder: true, realTime: true } as const
  const later = (text: string, start: number) => txn(text, { session: 0, start, end: start })

  it('may commit late or never, but only as a whole', () => {
    expect(verdictOf([unknown, later('r x null', 2), later('r x 1', 3)], strict)).toBe('kept')
    expect(verdictOf([unknown, later('r x 1', 2), later('r y null', 3)], strict)).toBe('violated')
  })
})

describe.each(['register', 'repeated', 'list', 'counter'] as const)(
  'a long history on objects of the kind %s',
  (object) => {
    const shape = { ...SHAPE, object, times: object !== 'register' }

    it('satisfies every isolation level if it comes from a serial store', () => {
      const history = simulatedHistory(shape)
      for (const level of LEVELS) expect(verdictOf(history, { level, sessionOrder: true }), level).toBe('kept')
    })

    it('satisfies snapshot isolation but is not serializable if it comes from a store with snapshots', () => {
      const history = simulatedHistory({ ...shape, snapshots: true })
      const options = { sessionOrder: true, realTime: shape.times, steps: 50e6 }
      expect(verdictOf(history, { ...options, level: 'snapshot-isolation' })).toBe('kept')
      expect(verdictOf(history, { ...options, level: 'serializable' })).toBe('violated')
    })
  },
)

it.each(['register', 'list'] as const)(
  'ten times as many transactions on a %s take at most 13 times as many steps',
  (object) => {
    const steps = (transactions: number) =>
      checkIsolation(simulatedHistory({ ...SHAPE, object, transactions, times: true }), SERIALIZABLE).steps
    expect(steps(10_000) / steps(1_000)).toBeLessThan(13)
  },
)

it('checkAllLevels reports every strongest satisfied level and the weakest violated one', () => {
  const { strongestKept, weakestViolated } = checkAllLevels([
    txn('w x 1', { session: 0 }),
    txn('r x null', { session: 0 }),
  ])
  expect(strongestKept).toMatchObject([
    { level: 'serializable', sessionOrder: false },
    { level: 'monotonic-read-committed', sessionOrder: true },
  ])
  expect(weakestViolated).toMatchObject([{ level: 'read-atomic', sessionOrder: true }])
})

it('the search does not try out writers for ambiguous reads that play no part in the violation', () => {
  const others = Array.from({ length: 20 }, (_, key) => [
    txn(`w k${key} 1`),
    txn(`w k${key} 1`),
    txn(`r k${key} 1`),
  ]).flat()
  const history = [...others, txn('inc x 1'), txn('r x 1, r x 0')].map((each, at) => ({ ...each, start: at, end: at }))
  expect(verdictOf(history, { level: 'monotonic-read-committed', steps: 5e6 })).toBe('violated')
})

it('distinguishes values that look alike, such as the number 1 and the string "1"', () => {
  const values = ['0', '1', '"1"', '-1', '1.5', 'true', '4294967297', '2147483648']
  for (const written of values)
    for (const read of values)
      expect(verdictOf([txn(`w x ${written}`), txn(`r x ${read}`)])).toBe(read === written ? 'kept' : 'violated')
})

it('starts each key at the initial value that the options give', () => {
  const history = [txn('r x 7, w x 8'), txn('inc y 1, r y 11')]
  expect(verdictOf(history)).toBe('violated')
  expect(verdictOf(history, { ...SERIALIZABLE, initial: { x: 7, y: 10 } })).toBe('kept')
})

describe('the verdict is undecided', () => {
  it.each([
    ['steps', { steps: 100 }],
    ['bytes', { bytes: 100 }],
    ['aborted', { signal: AbortSignal.abort() }],
  ])('when the check reaches the limit "%s"', (reason, budget) => {
    expect(checkIsolation(simulatedHistory(SHAPE), { ...SERIALIZABLE, ...budget })).toMatchObject({
      verdict: 'undecided',
      reason,
    })
  })

  it('when no committed transaction has an answered read', () => {
    for (const history of [[], [txn('w x 1, r x')], [txn('r x 5', { status: 'aborted' })]])
      expect(checkIsolation(history, SERIALIZABLE)).toMatchObject({ verdict: 'undecided', reason: 'no-reads' })
  })
})

it.each<[unknown, object, string]>([
  [WRITE_SKEW, { level: 'serialisable' }, 'level must be one of'],
  [WRITE_SKEW, { realtime: true }, "unknown option 'realtime'"],
  [WRITE_SKEW, { level: 'causal', realTime: true }, 'real-time order is defined for'],
  [WRITE_SKEW, { realTime: true }, 'T0 has no start or no end'],
  [[txn('append x 1'), txn('append x 1')], {}, 'must be unique'],
  [[txn('w x 1'), txn('inc x 1')], {}, 'that key is a register'],
  [[txn('put x 1')], {}, 'is no operation'],
  [[txn('inc x 9007199254740991, inc x 2')], {}, 'below 2^53'],
  [[{ ops: [], status: 'ok' }], {}, 'status must be'],
  [[null], {}, 'needs a list'],
  [new Array(1), {}, 'needs a list'],
  ['r x 1', {}, 'a list of transactions'],
  [[txn('w x')], {}, 'is no operation'],
  [[txn('r x {}')], {}, 'is no operation'],
])('rejects a malformed history or an invalid option with a clear message (case %#)', (history, options, message) => {
  expect(() => checkIsolation(history as History, { ...SERIALIZABLE, ...options })).toThrow(message)
})

it('finds a causality violation when there are more sessions than one pass of vector clocks handles', () => {
  const others = Array.from({ length: 80 }, (_, session) =>
    [1, 2, 3, 4].map((value) => txn(`w k${session} ${value}`, { session })),
  ).flat()
  const reading = (x: string) => [...others, txn('w x 1'), txn('r x 1, w y 1'), txn(`r y 1, r x ${x}`)]
  expect(verdictOf(reading('null'), { level: 'causal', sessionOrder: true })).toBe('violated')
  expect(verdictOf(reading('1'), { level: 'causal', sessionOrder: true })).toBe('kept')
})

it.each(LEVELS)('distinguishes keys that look alike, such as 1 and "1", at the level %s', (level) => {
  const keys = [1, '1', 1.5, -1, 2 ** 32 + 1]
  const writes = keys.map((key, value): Transaction => ({ ops: [['w', key, value]] }))
  for (const [value, key] of keys.entries()) {
    expect(verdictOf([...writes, { ops: [['r', key, value]] }], { level })).toBe('kept')
    expect(verdictOf([...writes, { ops: [['r', key, value === 0 ? 1 : 0]] }], { level })).toBe('violated')
  }
})

it('the replay rejects a witness whose snapshot size is not a number', () => {
  const lostUpdate = [txn('r x null, w x 1'), txn('r x null, w x 2')]
  const guarantee = { level: 'snapshot-isolation', sessionOrder: false, realTime: false } as const
  expect(replayProblem(lostUpdate, guarantee, { order: [0, 1], snapshots: [0, Number.NaN] })).toContain(
    'snapshot of T1',
  )
})

it.each(LEVELS)(
  'the replay requires a read before the first write to return the empty value of that kind of key, at the level %s',
  (level) => {
    const problemOf = (value: number | null | number[], f: 'w' | 'append' | 'inc') =>
      replayProblem(
        [{ ops: [['r', 'x', value]] }, { ops: [[f, 'x', 1]] }],
        { level, sessionOrder: false, realTime: false },
        { order: [0, 1] },
      )
    expect([problemOf(null, 'w'), problemOf([], 'append'), problemOf(0, 'inc')]).toEqual([
      undefined,
      undefined,
      undefined,
    ])
    for (const problem of [problemOf(0, 'w'), problemOf([], 'w'), problemOf(0, 'append'), problemOf([], 'inc')])
      expect(problem).toContain('T0 read what it cannot read')
  },
)

it('the replay rejects a witness in which a transaction reads from one that commits later', () => {
  const guarantee = { level: 'causal', sessionOrder: false, realTime: false } as const
  const witness = { order: [0, 1], readsFrom: [{ txn: 0, op: 0, sources: [1] }] }
  expect(replayProblem([txn('r x null'), txn('w x 1')], guarantee, witness)).toContain('did not commit before it')
})

it.each(LEVELS)(
  'a list whose only append was aborted reads as empty, whatever the initial value, at the level %s',
  (level) => {
    const history: Transaction[] = [{ ops: [['r', 'x', null]] }, { ops: [['append', 'x', 1]], status: 'aborted' }]
    expect(verdictOf(history, { level, initial: 5 })).toBe('kept')
  },
)

it.each(LEVELS)(
  'the replay rejects a read of a sparse array, and throws for a malformed history, at the level %s',
  (level) => {
    const replay = (second: Transaction) =>
      replayProblem([txn('append x 1'), second], { level, sessionOrder: false, realTime: false }, { order: [0, 1] })
    expect(replay({ ops: [['r', 'x', new Array(1)]] })).toContain('T1 read what it cannot read')
    expect(() => replay(txn('w x 1'))).toThrow('that key is a list')
  },
)

it('decides causal consistency in a linear number of steps for a history with times but without sessions', () => {
  const steps = (transactions: number) => {
    const history = simulatedHistory({ ...SHAPE, transactions, times: true }).map(({ session: _, ...rest }) => rest)
    const outcome = checkIsolation(history, { level: 'causal' })
    expect(outcome.verdict).toBe('kept')
    return outcome.steps
  }
  expect(steps(12_000) / steps(1_200)).toBeLessThan(13)
})

it('gives correct verdicts for a history so large that its arrays are allocated from one shared buffer', () => {
  const history = simulatedHistory({ ...SHAPE, transactions: 30_000, keys: 1_000, ops: 20 })
  const { columns, writes } = new IndexedHistory(history, null)
  expect(columns.keys.buffer === writes.repeats.buffer).toBe(true)
  const fractured = [txn('w x 1, w y 1'), txn('r x 1, r y null')]
  expect(verdictOf(history, { level: 'read-atomic' })).toBe('kept')
  expect(verdictOf([...history, ...fractured], { level: 'read-atomic' })).toBe('violated')
})

describe('the steps of checking a weak isolation level', () => {
  const values = Array.from({ length: 2_000 }, (_, value) => value)
  const writers = values.map((value) => txn(`w x ${value}`, { session: 0 }))

  it('stay close to the limit even inside one very long reading transaction', () => {
    const history = [...writers, txn(values.map((value) => `r x ${value}`).join(', '))]
    expect(checkIsolation(history, { level: 'monotonic-read-committed', steps: 200_000 }).steps).toBeLessThan(210_000)
  })

  it('include the search for ancestors in the replay', () => {
    const history = [txn('w y 1'), ...writers, ...values.map((value) => txn(`r x ${value}, r y null`))]
    expect(verdictOf(history, { level: 'causal', sessionOrder: true, steps: 1e6 })).toBe('undecided')
    expect(verdictOf(history, { level: 'causal', sessionOrder: true })).toBe('kept')
    expect(verdictOf(history, { level: 'causal', steps: 1e6 })).toBe('kept')
  })

  it('include the work on the reads of each ancestor transaction', () => {
    const ancestor = txn([...values.map((key) => `r k${key} null`), 'w x 1'].join(', '))
    const history = [txn('w y 1'), ancestor, ...values.map(() => txn('r x 1, r y null'))]
    expect(verdictOf(history, { level: 'causal', steps: 1e6 })).toBe('undecided')
  })

  it('stay linear for a chain of writers with a reader after each', () => {
    const history = values.flatMap((value) => [txn(`r x ${value}`), txn(`r x ${value}, w x ${value + 1}`)])
    expect(verdictOf(history, { level: 'causal', initial: 0, steps: 1e6 })).toBe('kept')
  })
})

it('the replay throws for an unknown level, and for real-time order on a history without times', () => {
  const replay = (change: object) =>
    replayProblem(WRITE_SKEW, { ...SERIALIZABLE, sessionOrder: false, realTime: false, ...change }, { order: [0, 1] })
  expect(() => replay({ level: 'serialisable' })).toThrow('level must be one of')
  expect(() => replay({ realTime: true })).toThrow('T0 has no start or no end')
})

it('the replay rejects a witness in which a transaction reads from one that did not write the key', () => {
  const guarantee = { level: 'causal', sessionOrder: false, realTime: false } as const
  const witness = { order: [0, 1, 2], readsFrom: [{ txn: 2, op: 0, sources: [1] }] }
  expect(replayProblem([txn('w x 1'), txn('w y 1'), txn('r x 1')], guarantee, witness)).toContain('T2 read')
})
