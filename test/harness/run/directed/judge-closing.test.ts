import { expect, it } from 'vitest'
import { judgeClosing, withoutStaleness } from '../../../../harness/run/directed/judge-closing.ts'

/** The leader n1 acknowledges a write, the follower n2 misses it at index 2, and the only closing read, at index 4, shows it on n1. */
const OPS = [
  ['write', 'n1', 7],
  ['read', 'n2', null],
  ['read', 'n1', 7],
].flatMap(([f, node, value], process) =>
  ['invoke', 'ok'].map((type, i) => ({ index: 2 * process + i, process, type, f, node, key: 'k', value })),
)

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
  const closing = judgeClosing({ reads: [4], problem }, { ops: () => OPS }, hasWeakReads)
  expect(withoutStaleness(LOST, closing, hasWeakReads).status).toBe(status)
})
