import { expect, it } from 'vitest'
import { damageHeadline } from '../../../../harness/core/results/missed-write.ts'
import { damageOfAttempt } from '../../../../harness/run/attempt/attempt-damage.ts'
import { judgeClosing, withoutStaleness } from '../../../../harness/run/attempt/judge-closing.ts'

const NODES = ['n1', 'n2', 'n3']

const opsOf = (calls) =>
  calls.flatMap(([f, node, value], process) =>
    ['invoke', 'ok'].map((type, i) => ({ index: 2 * process + i, process, type, f, node, key: 'k', value })),
  )

/** The leader n1 acknowledges a write, the follower n2 misses it at index 2, and the only closing read, at index 4, shows it on n1. */
const OPS = opsOf([
  ['write', 'n1', 7],
  ['read', 'n2', null],
  ['read', 'n1', 7],
])

const LOST = {
  name: 'survives',
  kind: 'held',
  status: 'refuted',
  sentence: 'n2 lacks it',
  symptom: 'old-value',
  proofs: [{ op: 2 }],
}

it.each([
  ['decides nothing if the closing reads ended before its node could lead', 'n2 did not serve', false, 'unknown'],
  ['shows a loss if they were complete, and its node answered none of them', undefined, false, 'refuted'],
  ['shows a loss with weak reads, since its node had been seen to catch up', 'n2 did not serve', true, 'refuted'],
])('a read that missed a write %s', (_, problem, hasWeakReads, status) => {
  const closing = judgeClosing({ reads: [4], problem }, { ops: () => OPS }, NODES, hasWeakReads)
  expect(withoutStaleness(LOST, closing, hasWeakReads).status).toBe(status)
})

/** n1 acknowledges 7, and n2 misses it. Then each node in turn gives its answer, and those in `leaders` lead meanwhile. */
function damageOf(answers, leaders = NODES) {
  const closing = answers.map((value, i) => ['read', NODES[i], value])
  const reads = closing.map((_, i) => 4 + 2 * i)
  const readsAtLeaders = reads.filter((_, i) => leaders.includes(NODES[i]))
  const ops = opsOf([['write', 'n1', 7], ['read', 'n2', null], ...closing])
  return judgeClosing({ reads, readsAtLeaders }, { ops: () => ops }, NODES).damaged[0].damage
}

it.each([
  [[null, null, null], NODES, 'lost'],
  [[7, null, 7], NODES, 'replicas-differ'],
  [[7, 7, 7], NODES, 'stale'],
  [[null, null], NODES, 'missed'],
  [[7, 7], NODES, 'missed'],
  [[null, null, null], ['n1', 'n2'], 'missed'],
])('with the closing answers %j, of which %j come from leaders, the damage is %s', (answers, leaders, kind) => {
  expect(damageOf(answers, leaders).kind).toBe(kind)
})

it('the evidence of differing replicas has the answer of each', () => {
  expect(damageOf([7, null, 7]).sentence).toBe(
    "n1 acknowledged the write of 7 for key 'k', but a later read at n2 returned null. As the leader after a later commit, n1 and n3 returned 7, and n2 returned null",
  )
})

it('a write that every replica lacks is not called lost if a restart brings back a newer one', () => {
  const round = (...values) => values.map((value, i) => ['read', NODES[i], value])
  const calls = [['write', 'n1', 7], ['write', 'n1', 8], ...round(null, null, null), ...round(8, null, null)]
  const ops = opsOf(calls).map((op) => (op.index === 3 ? { ...op, type: 'info' } : op))
  const closing = { reads: [4, 6, 8], readsAfterRestart: [10, 12, 14] }
  expect(judgeClosing(closing, { ops: () => ops }, NODES).damaged[0].damage.kind).toBe('missed')
})

it.each([
  ['ok', 'A read missed an acknowledged write'],
  ['info', 'A read missed a write that a client had read'],
])('an overwritten write that ended as %s and was missed has the headline "%s"', (type, headline) => {
  const calls = [
    ['write', 'n1', 7],
    ['read', 'n1', 7],
    ['read', 'n2', null],
    ['write', 'n1', 8],
    ['read', 'n2', 8],
  ]
  const history = { ops: () => opsOf(calls).map((op) => (op.index === 1 ? { ...op, type } : op)) }
  const anomalies = [{ name: 'stale-read', sentence: 'n2 lacks it', ops: [2, 3, 4, 5], key: 'k' }]
  const ofChecker = { facts: [], results: [{ checker: 'linearizability', anomalies }] }
  const ofFact = { facts: [{ ...LOST, symptom: 'stale', proofs: [{ op: 4 }] }], results: [] }
  for (const found of [ofChecker, ofFact])
    expect(damageHeadline(damageOfAttempt([], { ...found, violations: ['stale-read'] }, history))).toBe(headline)
})
