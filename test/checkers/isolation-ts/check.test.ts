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

/** Such as 'r x null, w y 1'. */
function txn(text: string, more: Omit<Transaction, 'ops'> = {}): Transaction {
  const ops = text.split(', ').map((op) => op.split(' ').map((word, at) => (at < 2 ? word : JSON.parse(word))))
  return { ops: ops as unknown as Operation[], ...more }
}

const SERIALIZABLE = { level: 'serializable' } as const
const WRITE_SKEW = [txn('r x null, w y 1'), txn('r y null, w x 1')]
const SHAPE: Shape = { transactions: 1_000, sessions: 10, keys: 30, ops: 4, object: 'register' }
const verdictOf = (history: History, options: CheckOptions = SERIALIZABLE) => checkIsolation(history, options).verdict

describe('an anomaly', () => {
  it('has its names, the weakest level that it breaks, and a sentence for each edge', () => {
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

  it('says where it assumes an order of writes', () => {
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

  it('is found behind a transaction that fills the whole database', () => {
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

describe.each(['register', 'repeated', 'list', 'counter'] as const)('a long history: %s', (object) => {
  const shape = { ...SHAPE, object, times: object !== 'register' }

  it('of a serial store keeps every level', () => {
    const history = simulatedHistory(shape)
    for (const level of LEVELS) expect(verdictOf(history, { level, sessionOrder: true }), level).toBe('kept')
  })

  it('of a store with snapshots keeps snapshot isolation, and is not serializable', () => {
    const history = simulatedHistory({ ...shape, snapshots: true })
    const options = { sessionOrder: true, realTime: shape.times, steps: 50e6 }
    expect(verdictOf(history, { ...options, level: 'snapshot-isolation' })).toBe('kept')
    expect(verdictOf(history, { ...options, level: 'serializable' })).toBe('violated')
  })
})

it.each(['register', 'list'] as const)('ten times the transactions take at most 13 times the steps: %s', (object) => {
  const steps = (transactions: number) =>
    checkIsolation(simulatedHistory({ ...SHAPE, object, transactions, times: true }), SERIALIZABLE).steps
  expect(steps(10_000) / steps(1_000)).toBeLessThan(13)
})

it('reports all strongest levels that are kept', () => {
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

it('does not try the sources of reads that have no part in a violation', () => {
  const others = Array.from({ length: 20 }, (_, key) => [
    txn(`w k${key} 1`),
    txn(`w k${key} 1`),
    txn(`r k${key} 1`),
  ]).flat()
  const history = [...others, txn('inc x 1'), txn('r x 1, r x 0')].map((each, at) => ({ ...each, start: at, end: at }))
  expect(verdictOf(history, { level: 'monotonic-read-committed', steps: 5e6 })).toBe('violated')
})

it('tells apart values that look alike', () => {
  const values = ['0', '1', '"1"', '-1', '1.5', 'true', '4294967297', '2147483648']
  for (const written of values)
    for (const read of values)
      expect(verdictOf([txn(`w x ${written}`), txn(`r x ${read}`)])).toBe(read === written ? 'kept' : 'violated')
})

it('starts from the initial values', () => {
  const history = [txn('r x 7, w x 8'), txn('inc y 1, r y 11')]
  expect(verdictOf(history)).toBe('violated')
  expect(verdictOf(history, { ...SERIALIZABLE, initial: { x: 7, y: 10 } })).toBe('kept')
})

describe('no verdict', () => {
  it.each([
    ['steps', { steps: 100 }],
    ['bytes', { bytes: 100 }],
    ['aborted', { signal: AbortSignal.abort() }],
  ])('at the limit of %s', (reason, budget) => {
    expect(checkIsolation(simulatedHistory(SHAPE), { ...SERIALIZABLE, ...budget })).toMatchObject({
      verdict: 'undecided',
      reason,
    })
  })

  it('where nothing was judged', () => {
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
])('refuses input %#', (history, options, message) => {
  expect(() => checkIsolation(history as History, { ...SERIALIZABLE, ...options })).toThrow(message)
})

it('finds a missed cause among more sessions than one pass of vector clocks takes', () => {
  const others = Array.from({ length: 80 }, (_, session) =>
    [1, 2, 3, 4].map((value) => txn(`w k${session} ${value}`, { session })),
  ).flat()
  const reading = (x: string) => [...others, txn('w x 1'), txn('r x 1, w y 1'), txn(`r y 1, r x ${x}`)]
  expect(verdictOf(reading('null'), { level: 'causal', sessionOrder: true })).toBe('violated')
  expect(verdictOf(reading('1'), { level: 'causal', sessionOrder: true })).toBe('kept')
})

it.each(LEVELS)('tells keys apart that look alike, at %s', (level) => {
  const keys = [1, '1', 1.5, -1, 2 ** 32 + 1]
  const writes = keys.map((key, value): Transaction => ({ ops: [['w', key, value]] }))
  for (const [value, key] of keys.entries()) {
    expect(verdictOf([...writes, { ops: [['r', key, value]] }], { level })).toBe('kept')
    expect(verdictOf([...writes, { ops: [['r', key, value === 0 ? 1 : 0]] }], { level })).toBe('violated')
  }
})

it('refuses a witness whose snapshot is no number of commits', () => {
  const lostUpdate = [txn('r x null, w x 1'), txn('r x null, w x 2')]
  const guarantee = { level: 'snapshot-isolation', sessionOrder: false, realTime: false } as const
  expect(replayProblem(lostUpdate, guarantee, { order: [0, 1], snapshots: [0, Number.NaN] })).toContain(
    'snapshot of T1',
  )
})

it.each(LEVELS)('replays a read before the first write by the kind of its key, at %s', (level) => {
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
})

it('refuses a witness in which a read has a later source', () => {
  const guarantee = { level: 'causal', sessionOrder: false, realTime: false } as const
  const witness = { order: [0, 1], readsFrom: [{ txn: 0, op: 0, sources: [1] }] }
  expect(replayProblem([txn('r x null'), txn('w x 1')], guarantee, witness)).toContain('did not commit before it')
})

it.each(LEVELS)('knows a list whose only append was aborted, at %s', (level) => {
  const history: Transaction[] = [{ ops: [['r', 'x', null]] }, { ops: [['append', 'x', 1]], status: 'aborted' }]
  expect(verdictOf(history, { level, initial: 5 })).toBe('kept')
})

it.each(LEVELS)('replays neither a list with a hole nor a malformed history, at %s', (level) => {
  const replay = (second: Transaction) =>
    replayProblem([txn('append x 1'), second], { level, sessionOrder: false, realTime: false }, { order: [0, 1] })
  expect(replay({ ops: [['r', 'x', new Array(1)]] })).toContain('T1 read what it cannot read')
  expect(() => replay(txn('w x 1'))).toThrow('that key is a list')
})

it('decides causal in linear steps for a history with times and without sessions', () => {
  const steps = (transactions: number) => {
    const history = simulatedHistory({ ...SHAPE, transactions, times: true }).map(({ session: _, ...rest }) => rest)
    const outcome = checkIsolation(history, { level: 'causal' })
    expect(outcome.verdict).toBe('kept')
    return outcome.steps
  }
  expect(steps(12_000) / steps(1_200)).toBeLessThan(13)
})

it('judges a history that is large enough to take its arrays from one buffer', () => {
  const history = simulatedHistory({ ...SHAPE, transactions: 30_000, keys: 1_000, ops: 20 })
  const { columns, writes } = new IndexedHistory(history, null)
  expect(columns.keys.buffer === writes.repeats.buffer).toBe(true)
  const fractured = [txn('w x 1, w y 1'), txn('r x 1, r y null')]
  expect(verdictOf(history, { level: 'read-atomic' })).toBe('kept')
  expect(verdictOf([...history, ...fractured], { level: 'read-atomic' })).toBe('violated')
})

describe('the steps of a weak level', () => {
  const values = Array.from({ length: 2_000 }, (_, value) => value)
  const writers = values.map((value) => txn(`w x ${value}`, { session: 0 }))

  it('are checked within one long reader', () => {
    const history = [...writers, txn(values.map((value) => `r x ${value}`).join(', '))]
    expect(checkIsolation(history, { level: 'monotonic-read-committed', steps: 200_000 }).steps).toBeLessThan(210_000)
  })

  it('include the search for ancestors in the replay', () => {
    const history = [txn('w y 1'), ...writers, ...values.map((value) => txn(`r x ${value}, r y null`))]
    expect(verdictOf(history, { level: 'causal', sessionOrder: true, steps: 1e6 })).toBe('undecided')
    expect(verdictOf(history, { level: 'causal', sessionOrder: true })).toBe('kept')
    expect(verdictOf(history, { level: 'causal', steps: 1e6 })).toBe('kept')
  })

  it('include the sources of each ancestor', () => {
    const ancestor = txn([...values.map((key) => `r k${key} null`), 'w x 1'].join(', '))
    const history = [txn('w y 1'), ancestor, ...values.map(() => txn('r x 1, r y null'))]
    expect(verdictOf(history, { level: 'causal', steps: 1e6 })).toBe('undecided')
  })

  it('stay linear for a chain of writers with a reader after each', () => {
    const history = values.flatMap((value) => [txn(`r x ${value}`), txn(`r x ${value}, w x ${value + 1}`)])
    expect(verdictOf(history, { level: 'causal', initial: 0, steps: 1e6 })).toBe('kept')
  })
})

it('refuses to replay an unknown level, or real time without times', () => {
  const replay = (change: object) =>
    replayProblem(WRITE_SKEW, { ...SERIALIZABLE, sessionOrder: false, realTime: false, ...change }, { order: [0, 1] })
  expect(() => replay({ level: 'serialisable' })).toThrow('level must be one of')
  expect(() => replay({ realTime: true })).toThrow('T0 has no start or no end')
})

it('refuses a witness that names a source which did not write the key', () => {
  const guarantee = { level: 'causal', sessionOrder: false, realTime: false } as const
  const witness = { order: [0, 1, 2], readsFrom: [{ txn: 2, op: 0, sources: [1] }] }
  expect(replayProblem([txn('w x 1'), txn('w y 1'), txn('r x 1')], guarantee, witness)).toContain('T2 read')
})
