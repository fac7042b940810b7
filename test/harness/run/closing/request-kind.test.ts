import { expect, it } from 'vitest'
import { RequestKind } from '../../../../harness/run/closing/request-kind.ts'

/** No write fails at first. In the closing round n1 serves 500, and n2 has two timeouts beside `served` writes. */
function riseWith(served) {
  const kind = new RequestKind('write', 'write')
  for (let i = 0; i < 500; i++) {
    kind.noteAtFirst('n2', 'served')
    kind.noteInRound(0, 'n1', 'served')
    if (i < served) kind.noteInRound(0, 'n2', 'served')
    if (i < 2) kind.noteInRound(0, 'n2', 'failed', { code: 'deadline' })
  }
  return kind.rise
}

it('finds a node that hangs on half of its few requests', () => {
  expect(riseWith(2)).toMatchObject({ now: { served: 2, failed: 2 }, isCertain: true })
})

it('allows a busy node a few timeouts', () => {
  expect(riseWith(200)).toBeUndefined()
})

it('lets a rare kind that has failed pass only after several successes in a row', () => {
  const kind = new RequestKind('grant', 'write')
  for (let i = 0; i < 20; i++) kind.noteAtFirst('n1', 'served')
  const hasRisen = ['failed', ...Array(5).fill('served')].map((outcome, round) => {
    kind.note('n1', outcome, round)
    kind.noteInRound(round, 'n1', outcome)
    return kind.rise !== undefined
  })
  expect(hasRisen).toEqual([true, true, true, true, true, false])
})

it('forgets the failures of the round in which a rare kind came back', () => {
  const kind = new RequestKind('grant', 'write')
  for (let i = 0; i < 5; i++) kind.noteAtFirst('n1', 'served')
  for (const outcome of [...Array(11).fill('failed'), ...Array(5).fill('served')]) {
    kind.note('n1', outcome, 0)
    kind.noteInRound(0, 'n1', outcome)
  }
  expect(kind.rise).toMatchObject({ isCertain: true })
  kind.beginRound()
  expect(kind.rise).toBeUndefined()
})
