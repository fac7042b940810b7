/**
 * Tests how a run handles nodes that are still stuck after the last fault is healed. Each test lists the nodes that a
 * fake system reports as stuck at each check.
 */
import { describe, expect, it } from 'vitest'
import type { StuckNode } from '../../../harness/core/results/liveness.ts'
import type { Answer, Ask } from '../../../nemesis/tasks/ask.ts'
import { recoverySteps } from '../../../nemesis/tasks/recovery-script.ts'

const WITHIN_MS = 30_000
const HANGS = (node: string): StuckNode => ({ node, reason: `${node} hangs` })

/**
 * Runs the recovery that follows the last heal. `answers` lists the stuck nodes for each wait for availability. A wait
 * takes one second if no node is stuck, and the whole time limit otherwise.
 */
function recover(answers: readonly (readonly StuckNode[])[]) {
  const asked: string[] = []
  let nowNs = 5e9
  let rounds = 0
  const answer = (ask: Ask): Answer => {
    asked.push(ask.ask === 'perform' && ask.step.port === 'process' ? `${ask.step.do} ${ask.step.nodes}` : ask.ask)
    if (ask.ask !== 'available') return {}
    const stuck = answers[rounds++] ?? []
    const askedNs = nowNs
    nowNs += stuck.length === 0 ? 1e9 : WITHIN_MS * 1e6
    const crashed = stuck.filter(({ reason }) => reason === 'down')
    return { standing: { withinMs: WITHIN_MS, askedNs, nowNs, stuck, ...(crashed.length > 0 && { crashed }) } }
  }
  const script = recoverySteps()
  let step = script.next({})
  while (step.done !== true) step = script.next(answer(step.value))
  return { asked, ended: step.value }
}

describe('recovery after the last fault is healed', () => {
  it('restarts no node if the system recovers by itself', () => {
    const { asked, ended } = recover([[]])
    expect(asked).toEqual(['available'])
    expect(ended).toEqual({ liveness: { healedNs: 5e9, withinMs: WITHIN_MS, steps: [], backNs: 6e9 } })
  })

  it('restarts a stuck node and waits for the system again', () => {
    const { asked, ended } = recover([[HANGS('n2')], []])
    expect(asked).toEqual(['available', 'kill n2', 'start n2', 'available'])
    expect(ended).toEqual({
      liveness: {
        healedNs: 5e9,
        withinMs: WITHIN_MS,
        steps: [{ do: 'restart', node: 'n2', reason: 'n2 hangs', timeNs: 35e9 }],
        backNs: 36e9,
      },
    })
  })

  it('restarts stuck nodes one at a time, because one may be blocking the others', () => {
    const { asked } = recover([[HANGS('n1'), HANGS('n3')], [HANGS('n3')], []])
    expect(asked.filter((ask) => ask !== 'available')).toEqual(['kill n1', 'start n1', 'kill n3', 'start n3'])
  })

  it('restarts no node twice, and reports a failure with reasons if nodes stay stuck', () => {
    const { asked, ended } = recover(Array.from({ length: 9 }, () => [HANGS('n1'), HANGS('n2')]))
    expect(asked.filter((ask) => ask.startsWith('kill'))).toEqual(['kill n1', 'kill n2'])
    expect(ended).toMatchObject({
      failure: 'not available within 30 s, though n1, n2 were restarted one after another: n1: n1 hangs; n2: n2 hangs',
      liveness: { steps: [{ node: 'n1' }, { node: 'n2' }] },
    })
    expect(ended.liveness).not.toHaveProperty('backNs')
  })

  it('restarts a crashed node first, and no other once it has crashed again', () => {
    const stuck = [HANGS('n1'), { node: 'n2', reason: 'down' }]
    const { asked, ended } = recover([stuck, stuck, stuck])
    expect(asked).toEqual(['available', 'kill n2', 'start n2', 'available'])
    expect(ended.failure).toBe('n2 exited after ordeal had restarted it')
  })

  it('restarts a second crashed node even if the first crashes at every start', () => {
    const [n1, n2] = ['n1', 'n2'].map((node) => ({ node, reason: 'down' }))
    const { asked, ended } = recover([[n1, n2], [n1, n2], [n1]])
    expect(asked.filter((ask) => ask.startsWith('start'))).toEqual(['start n1', 'start n2'])
    expect(ended.failure).toBe('n1 exited after ordeal had restarted it')
  })

  it('waits for all nodes to answer if the runtime cannot report stuck nodes', () => {
    const script = recoverySteps()
    expect(script.next({}).value).toEqual({ ask: 'available' })
    expect(script.next({}).value).toEqual({ ask: 'ready' })
    expect(script.next({ failure: 'n2 does not answer' })).toEqual({
      done: true,
      value: { failure: 'n2 does not answer' },
    })
  })
})
