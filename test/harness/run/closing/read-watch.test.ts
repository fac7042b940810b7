import { describe, expect, it } from 'vitest'
import { ReadWatch } from '../../../../harness/run/closing/read-watch.ts'

const NODES = ['n1', 'n2', 'n3']

/** n1 and n3 answer a final read, and those of n2 end as given. */
function silenceAfter(types, demand) {
  const watch = new ReadWatch({}, NODES)
  for (const node of ['n1', 'n3']) watch.note({ type: 'ok', f: 'read', node }, NODES.indexOf(node))
  for (const type of types) watch.note({ type, f: 'read', node: 'n2' }, 1)
  return watch.silence(demand)
}

const failures = (count) => Array(count).fill('fail')

describe('a node that fails its final reads', () => {
  it('is reported after five failures', () => {
    expect(silenceAfter(failures(5), 3)).toEqual({
      code: 'degraded',
      sentence: 'n2 served none of the final reads',
    })
  })

  it('shows a system that has not recovered if no other node answered', () => {
    const watch = new ReadWatch({}, NODES)
    for (const type of failures(5)) watch.note({ type, f: 'read', node: 'n2' }, 1)
    expect(watch.silence(3)).toMatchObject({ code: 'not-recovered' })
  })

  it.each([
    ['it failed only four', failures(4), 3],
    ['it answered one', ['ok', ...failures(5)], 3],
    ['enough other nodes answered', failures(5), 2],
  ])('is not reported if %s', (_, types, demand) => {
    expect(silenceAfter(types, demand)).toBeUndefined()
  })
})
