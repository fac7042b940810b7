import { replayProblem } from 'isolation-ts'
import { describe, expect, it } from 'vitest'
import { Arena } from '../../../checkers/isolation-ts/src/arena.ts'
import { Meter } from '../../../checkers/isolation-ts/src/budget.ts'
import { isRefutation } from '../../../checkers/isolation-ts/src/decision.ts'
import { opCountOf } from '../../../checkers/isolation-ts/src/history.ts'
import { IndexedHistory } from '../../../checkers/isolation-ts/src/indexed/indexed-history.ts'
import { DISTINCT_LEVELS } from '../../../checkers/isolation-ts/src/levels.ts'
import { observe } from '../../../checkers/isolation-ts/src/reads/observe.ts'
import { replay } from '../../../checkers/isolation-ts/src/replay/replay.ts'
import { decideStrong } from '../../../checkers/isolation-ts/src/strong/strong.ts'
import { compareWithEnumeration } from './compare-with-enumeration.ts'
import { keptByEnumeration } from './enumerate.ts'
import { draws, OBJECTS, randomHistory } from './random-history.ts'

const SEEDS = Array.from({ length: 400 }, (_, seed) => seed)

describe.each(OBJECTS)('random histories on objects of the kind %s', (object) => {
  it('get the same verdict as from brute-force enumeration at every level, with a minimal set of transactions', () => {
    const weakestBroken = SEEDS.map((seed) => compareWithEnumeration(seed, object, 6).findIndex(Boolean))
    expect(new Set(weakestBroken).size).toBeGreaterThanOrEqual(6)
  })

  it.each([
    ['runs without saturation', { maySaturate: false }],
    ['turns to annealing at once', { maySaturate: false, firstTurn: 1 }],
  ])('get the same verdict as from enumeration when the search %s', (_, tuning) => {
    for (const seed of SEEDS) {
      const history = randomHistory(seed, object, 6).filter(({ status }) => status !== 'unknown')
      const observation = observe(new IndexedHistory(history, null))
      if (isRefutation(observation)) continue
      for (const level of ['prefix', 'snapshot-isolation', 'serializable'] as const) {
        const guarantee = { level, sessionOrder: true, realTime: false }
        const decision = decideStrong(observation, guarantee, new Meter(), tuning)
        expect(!isRefutation(decision), `${seed} ${level}`).toBe(keptByEnumeration(history, guarantee))
        if (!isRefutation(decision)) expect(replayProblem(history, guarantee, decision)).toBeUndefined()
      }
    }
  })

  it('have no random witness that the replay accepts for a level that enumeration refutes', () => {
    for (const seed of SEEDS) {
      const history = randomHistory(seed, object, 5)
      const below = draws(seed)
      const guarantees = DISTINCT_LEVELS.map((level) => ({
        level,
        sessionOrder: seed % 2 === 0,
        realTime: seed % 3 === 0,
      }))
      const broken = guarantees.find((guarantee) => !keptByEnumeration(history, guarantee))
      for (let tries = 0; broken !== undefined && tries < 60; tries++) {
        const order = [...history.keys()].filter((txn) => below(history[txn]?.status === 'committed' ? 20 : 2) > 0)
        if (tries % 2 === 0) order.sort(() => below(3) - 1)
        const snapshots = order.map((_, place) => below(place + 1))
        const readsFrom = order.map((txn) => ({ txn, op: below(3), sources: order.filter(() => below(3) === 0) }))
        const witness = { order, snapshots, readsFrom: tries % 3 === 0 ? readsFrom : [] }
        const resources = { arena: new Arena(), meter: new Meter(), opCount: opCountOf(history) }
        const problem = replay(history, broken, witness, null, resources)
        if (problem === undefined) expect.fail(`seed ${seed}: the replay accepts ${JSON.stringify(witness)}`)
      }
    }
  })
})
