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
