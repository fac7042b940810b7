import { expect, it } from 'vitest'
import { CauseFinder } from '../../../../harness/simulator/trace/cause-finder.ts'

/** `terms` has the term of each log entry. Every node is in term 2. */
function nodeNow(node, role, commit, terms) {
  const log = { snapshot: { term: 0, index: 0 }, lastIndex: terms.length, termAt: (index) => terms[index - 1] }
  return { node, role, term: 2, commit, applied: commit, log }
}

it('a conflicting entry that a follower kept is the cause only for the entries at its index', () => {
  const finder = new CauseFinder({ violationNs: 9, operations: [] })
  const leader = nodeNow('n1', 'leader', 4, [1, 2, 2, 2])
  const follower = nodeNow('n2', 'follower', 1, [1, 1, 1, 2])
  for (const commit of [2, 3]) {
    const now = { ...follower, commit }
    finder.stepped(commit, { ...follower, commit: commit - 1 }, now, [leader, now])
  }
  const causeOf = (term, index) => finder.cause([{ term, index }], false)
  expect(causeOf(1, 2)).toContain('n2 kept (1, 2)')
  expect(causeOf(2, 3)).toContain('n2 kept (1, 3)')
  expect([causeOf(1, 1), causeOf(2, 4)]).toEqual([undefined, undefined])
})

it.each([
  ['is named if it answers the read before it commits its no-op', 1, expect.stringContaining('During that read')],
  ['is not named if the read waits for that commit, whatever else it answers before', 2, undefined],
])('a new leader %s', (_, request, expected) => {
  const read = { node: 'n1', startNs: 1, endNs: 5, outcome: 'ok', isRead: true }
  const finder = new CauseFinder({ violationNs: 9, operations: [read] })
  const unready = nodeNow('n1', 'leader', 1, [1, 1, 2])
  finder.answered(2, 1, unready, 2)
  finder.answered(3, 2, { ...unready, commit: 3 }, 3)
  finder.completed(4, 3 - request)
  finder.completed(5, request)
  expect(finder.cause([], false)).toEqual(expected)
})
