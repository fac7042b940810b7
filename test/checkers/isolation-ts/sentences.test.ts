import { checkIsolation, type History, type Initial, type Operation, type Transaction } from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'

const txn = (...ops: Operation[]): Transaction => ({ ops })
const transfer = (amount: number) => txn(['inc', 'x', -amount], ['inc', 'y', amount])
const reader = (x: number | null, y: number) => txn(['r', 'x', x], ['r', 'y', y])
const during = (start: number, end: number, transaction: Transaction) => ({ ...transaction, start, end })

function anomalyOf(history: History, initial: Initial = null) {
  const outcome = checkIsolation(history, { level: 'serializable', initial })
  if (outcome.verdict !== 'violated') throw new Error(`the verdict is ${outcome.verdict}`)
  return outcome.anomaly
}

describe('the explanation of a wrong total of bank balances', () => {
  it('names both totals and the transfer that was seen in part', () => {
    expect(anomalyOf([transfer(2), transfer(5), reader(58, 47)], { x: 60, y: 40 })).toMatchObject({
      transactions: [1, 2],
      sentence:
        'T2 read 58 from key x, 47 from key y: a total of 105 instead of 100. These keys start with a total of 100, and no whole transfer changes it. T2 saw only a part of T1: it saw the increment of key y by 5 and missed that of key x by -5.',
    })
  })

  it('says so if the one transfer that it names does not explain the whole difference', () => {
    expect(anomalyOf([transfer(2), transfer(5), reader(null, 7)]).sentence).toMatch(
      /read null from key x.*part of T0.*alone does not explain/,
    )
  })

  it('counts untouched accounts and the reader’s own increments, but ignores registers', () => {
    const mixed = txn(['inc', 'x', -1], ...reader(9, 15).ops, ['inc', 'y', 1], ['r', 'idle', 10], ['r', 'z', 7])
    expect(anomalyOf([transfer(5), txn(['w', 'z', 7]), mixed], 10).sentence).toMatch(
      /34 instead of 29.*total of 30.*added -1 itself.*part of T0/,
    )
  })

  it.each([
    ['two fit', [transfer(5), transfer(5), reader(0, 5)], 'T1, T0.'],
    ['none fits', [transfer(5), reader(0, 3)], 'T0.'],
    ['there are too many', [...Array(50).fill(transfer(1)), reader(0, 3)], 'and 45 more.'],
  ] as const)('blames no transfer if %s', (_, history, end) => {
    const { transactions, sentence } = anomalyOf(history)
    expect(transactions).toEqual([history.length - 1])
    expect(sentence).toMatch(new RegExp(`cannot name a transfer.* ${end}$`))
  })

  it('leaves out later transfers, and says what it assumes about earlier ones', () => {
    const withOther = (start: number, read: Transaction) =>
      anomalyOf([during(3, 6, transfer(5)), during(4, 5, read), during(start, start + 1, transfer(5))]).sentence
    expect(withOther(7, reader(0, 5))).toContain('. T1 saw only a part of T0')
    expect(withOther(1, reader(-5, 10))).toMatch(/If T1 saw every transfer that committed before.*part of T0/)
  })

  it('blames only the transfer that was really seen in part', () => {
    const blamed = Array.from({ length: 300 }, (_, seed) => {
      const random = Random.stream(seed, 'transfers')
      const [torn = 0, seen = 0, ...missed] = Array.from({ length: 5 }, () => random.pick([1, 2, 3, 5, 8, 13]))
      return anomalyOf([...[seen, torn, ...missed].map(transfer), reader(-seen, seen + torn)]).transactions.join()
    })
    expect(new Set(blamed)).toEqual(new Set(['1,5', '5']))
  })
})

it.each([
  [
    'no-order',
    [txn(['inc', 'x', 2]), txn(['inc', 'x', 4])],
    null,
    "starts as 0 and gets only T0's increment by 2, T1's increment by 4.",
  ],
  ['no-order', [txn(['inc', 'x', 4])], { x: 1 }, "starts as 1 and gets only T0's increment by 4."],
  ['no-order', Array(6).fill(txn(['inc', 'x', 2])), null, 'starts as 0, and 6 transactions write it.'],
  ['garbage-read', [txn(['w', 'x', 1])], null, "starts as null and gets only T0's write of 1."],
  ['garbage-read', [txn(['append', 'x', 1])], 7, 'starts empty'],
  ['garbage-read', [], 7, 'starts as 7, and no transactions write it.'],
])('the explanation of %s names the key’s initial value and its writes (case %#)', (name, writers, initial, words) => {
  expect(anomalyOf([...writers, txn(['r', 'x', 3])], initial)).toMatchObject({
    name,
    sentence: expect.stringContaining(`Key x ${words}`),
  })
})

it('the explanation states the rule of the violated level if that level allows some cycles', () => {
  const fractured = [txn(['w', 'x', 1], ['w', 'y', 1]), txn(['r', 'x', null], ['r', 'y', 1])]
  expect(anomalyOf(fractured).sentence).toContain('A transaction must see all writes of another one, or none.')
  const lostUpdate = [txn(['r', 'x', null], ['w', 'x', 1]), txn(['r', 'x', null], ['w', 'x', 2])]
  expect(anomalyOf(lostUpdate).sentence).toContain(
    'Of two transactions that write the same key, one must see the other.',
  )
})

it('the explanation stays short for a transaction with very many writes', () => {
  const writes = Array.from({ length: 1000 }, (_, value): Operation => ['w', 'x', value])
  expect(anomalyOf([txn(...writes), txn(['r', 'x', -1])]).sentence.length).toBeLessThan(300)
  expect(anomalyOf([txn(...writes, ['r', 'x', 0])]).sentence.length).toBeLessThan(300)
})

it('the search for the transfer behind a wrong total stops at the budget', () => {
  const history = [...Array.from({ length: 12 }, (_, bit) => transfer(2 ** bit)), reader(0, 1)]
  const within = (steps: number) => checkIsolation(history, { level: 'serializable', steps })
  expect(within(1_000_000)).toMatchObject({ anomaly: { name: 'wrong-total', transactions: [0, 12] } })
  expect(within(2_000)).toMatchObject({ anomaly: { name: 'wrong-total', transactions: [12] } })
})

it('the explanation of a wrong total mentions an aborted transfer, and accepts a transfer across many keys as the full cause', () => {
  const spread = txn(['inc', 'a', 1], ['inc', 'b', 1], ['inc', 'c', -1], ['inc', 'd', -1])
  const half = txn(['r', 'a', 1], ['r', 'b', 1], ['r', 'c', 0], ['r', 'd', 0])
  expect(anomalyOf([spread, half]).sentence).not.toContain('does not explain')
  expect(anomalyOf([{ ...spread, status: 'aborted' }, half]).sentence).toContain('a part of T0, which was aborted')
})
