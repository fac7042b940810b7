import { expect, it } from 'vitest'
import { judgeClosing } from '../../../../harness/run/directed/judge-closing.ts'

/** The leader n1 acknowledges a write, the follower n2 misses it at index 2, and the only closing read, at index 4, shows it on n1. */
const OPS = [
  ['write', 'n1', 7],
  ['read', 'n2', null],
  ['read', 'n1', 7],
].flatMap(([f, node, value], process) =>
  ['invoke', 'ok'].map((type, i) => ({ index: 2 * process + i, process, type, f, node, key: 'k', value })),
)

it.each([
  ['was only stale if the closing reads ended before its node could lead', 'n2 did not serve', false, [2]],
  ['stands if they were complete, and its node answered none of them', undefined, false, []],
  ['stands with weak reads, since its node had been seen to catch up', 'n2 did not serve', true, []],
])('a read that missed a write %s', (_, problem, hasWeakReads, staleReads) => {
  expect(judgeClosing({ reads: [4], problem }, { ops: () => OPS }, hasWeakReads).staleReads).toEqual(staleReads)
})
