import { checkIsolation, type Operation, type Transaction } from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { simulatedHistory } from './simulated-history.ts'

/** These steps suffice to read the histories below once, but not for a search. */
const STRICT = { level: 'serializable', sessionOrder: true, realTime: true, steps: 8_000 } as const
const SESSIONS = { level: 'causal', sessionOrder: true, steps: 8_000 } as const

const increments = (sign: number, count = 100) =>
  Array.from({ length: count }, (_, at): Operation => ['inc', 'x', sign * (1 + (at % 4))])
const inTurn = (ops: Operation[], sessionOf = (at: number) => at): Transaction[] =>
  ops.map((op, at) => ({ ops: [op], session: sessionOf(at), start: 2 * at, end: 2 * at + 1 }))

describe('a read of a counter', () => {
  it.each<[string, number, number, string, string]>([
    ['misses an earlier increment', 1, 249, 'G-single', 'at least 250, but T100 read 249'],
    ['sees a later increment', 1, 251, 'G1c', 'at most 250, but T100 read 251'],
    ['misses an earlier decrement', -1, -249, 'G-single', 'at most -250, but T100 read -249'],
    ['sees a later decrement', -1, -251, 'G1c', 'at least -250, but T100 read -251'],
  ])('is refuted without a search if it %s', (_, sign, value, name, sentence) => {
    const ops: Operation[] = [...increments(sign), ['r', 'x', value], ...increments(sign)]
    const refuted = { verdict: 'violated', anomaly: { name, sentence: expect.stringContaining(sentence) } }
    expect(checkIsolation(inTurn(ops), STRICT)).toMatchObject(refuted)
    expect(
      checkIsolation(
        inTurn(ops, () => 0),
        SESSIONS,
      ),
    ).toMatchObject(refuted)
  })

  it('is refuted without a search if it is below an earlier read, while all increments may still be running', () => {
    const crashed = inTurn(increments(1)).map((each): Transaction => ({ ...each, status: 'unknown', start: 0 }))
    const history = [
      ...crashed,
      ...inTurn(
        [
          ['r', 'x', 120],
          ['r', 'x', 119],
        ],
        () => -1,
      ),
    ]
    for (const options of [STRICT, SESSIONS])
      expect(checkIsolation(history, options)).toMatchObject({
        anomaly: { transactions: [100, 101], sentence: expect.stringContaining('T100 read 120 from key x') },
      })
  })

  it('is not refuted in a correct store with concurrent clients', () => {
    const history = simulatedHistory({
      transactions: 200,
      sessions: 4,
      keys: 2,
      ops: 3,
      object: 'counter',
      times: true,
    })
    expect(checkIsolation(history, { ...STRICT, steps: 50_000_000 }).verdict).toBe('kept')
  })
})
