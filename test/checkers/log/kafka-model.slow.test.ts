/** These tests give the log checker and its recheck the histories of a model of Kafka, with and without bugs. */
import { describe, expect, it } from 'vitest'
import { logChecker } from '../../../checkers/log/log.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { Random } from '../../../harness/core/random.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { kafkaOps } from '../../support/kafka-model.ts'

const FACTS = { schema: {}, requestedFaults: [], expectsFinalPhase: false }
const seeds = (count) => Array.from({ length: count }, (_, seed) => seed)
const placesOf = (findings) => [...new Set(findings.map(({ name, key }) => `${name} ${key}`))].sort()

/** Returns the checker's result, after making sure that the recheck finds the same anomalies in the same logs. */
function agreed(ops, title) {
  const history = historyFrom([...ops])
  const result = logChecker.check(history, FACTS, DEFAULT_BUDGET)
  expect(placesOf(logChecker.twin(history, FACTS)), title).toEqual(placesOf(result.anomalies))
  return result
}

/** Changes one outcome, or one number or rebalance of an answer. */
function damaged(ops, random) {
  const at = random.pick(seeds(ops.length).filter((index) => ops[index].type !== 'invoke'))
  const op = ops[at]
  const text = JSON.stringify(op.value)
  const word = random.pick([...text.matchAll(/\d+|assigned|revoked|lost/g), undefined, undefined])
  if (word === undefined)
    return ops.with(at, { ...op, type: op.type === 'info' ? 'fail' : random.pick(['ok', 'fail']) })
  const other = /\d/.test(word[0])
    ? Math.abs(Number(word[0]) + random.integer(-4, 4))
    : random.pick(['assigned', 'revoked', 'rebalanced'])
  return ops.with(at, {
    ...op,
    value: JSON.parse(text.slice(0, word.index) + other + text.slice(word.index + word[0].length)),
  })
}

describe('the checker log and its recheck', () => {
  it.each(['jepsen', 'pipeline'])('find a correct Kafka valid, with clients of the style %s', (style) => {
    const runs = seeds(10).map((seed) => [...kafkaOps({ seed, style, records: 1000 })])
    const results = runs.map((ops, seed) => agreed(ops, `seed ${seed}`))
    expect(results.map(({ verdict, anomalies }) => anomalies[0] ?? verdict)).toEqual(runs.map(() => 'valid'))
    const ops = runs.flat()
    const total = (name) => results.reduce((sum, { stats }) => sum + stats[name], 0)
    const exercised = [
      ...['fail', 'info'].map((outcome) => ops.filter(({ type }) => type === outcome).length),
      ...['revoked', 'lost'].map((kind) => ops.filter(({ value }) => value[0]?.[0] === kind).length),
      total('recovered'),
      total('judgedCommits'),
    ]
    expect(Math.min(...exercised)).toBeGreaterThan(20)
  })

  it.each([
    ['late-end', 'jepsen', 'torn-transaction'],
    ['open-reads', 'jepsen', 'precommitted-read'],
    ['open-reads', 'jepsen', 'circular-information-flow'],
    ['no-fencing', 'pipeline', 'former-owner-commit'],
    ['unstable-offsets', 'jepsen', 'processed-twice'],
    ['aborted-offsets', 'jepsen', 'committed-offset-ignored'],
    ['aborted-offsets', 'pipeline', 'never-processed'],
    ['no-transactions', 'pipeline', 'processed-twice'],
  ])('catch the bug %s, with clients of the style %s, as %s', (bug, style, name) => {
    const shows = (seed) =>
      agreed(kafkaOps({ seed, style, bug, records: 1000 }), `seed ${seed}`).stats.anomalies[name] > 0
    expect(seeds(20).some(shows)).toBe(true)
  })

  it('find nothing in a correct history that ends before its final polls', () => {
    const cuts = seeds(6).map((seed) => [...kafkaOps({ seed, records: 1000 })].slice(0, 900))
    expect(cuts.flatMap((ops) => agreed(ops).anomalies)).toEqual([])
  })

  it('agree on 200 histories with random damage', () => {
    const random = Random.stream(1, 'damage')
    const names = seeds(200).flatMap((seed) => {
      const ops = [...kafkaOps({ seed, style: random.pick(['jepsen', 'pipeline']), records: 80, keys: 4 })]
      return agreed(damaged(damaged(ops, random), random), `seed ${seed}`).anomalies.map(({ name }) => name)
    })
    expect(new Set(names).size).toBeGreaterThanOrEqual(12)
  })
})
