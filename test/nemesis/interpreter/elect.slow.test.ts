import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { run } from '../../../harness/run-from-code.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { staged } from './stage.ts'

const call = (ms, node, f = 'write', value = 1) => ({
  [ms]: { type: 'invoke', f, node },
  [ms + 10]: { type: 'ok', f, node, value },
})

describe('the verb elect', () => {
  it.each([3, 5])('makes each of %i nodes of raft-kv the leader in turn', async (nodes) => {
    const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`)
    const nemesis = plan(function* (t) {
      for (const name of names) {
        yield* t.elect(name)
        yield* t.pause('leader', { for: '1ms' })
      }
    })
    const { record } = await run({ nemesis, nodes, rate: 50, seed: 1, out: temporaryFolder() })
    expect(record.verdict).toBe('valid')
    expect(record.faults.flatMap(({ type, nodes: hit }) => (type === 'pause' ? hit : []))).toEqual(names)
  })

  it('waits for a write that began after each cut on the side of the node, and then for its time', async () => {
    const early = { ...call(995, 'n1'), ...call(1100, 'n1', 'read'), ...call(1200, 'n1', 'cas', false) }
    const ops = { ...early, ...call(2000, 'n1'), ...call(3000, 'n1'), ...call(4000, 'n3') }
    const { done } = await staged([{ at: '1s', elect: 'n2', for: '2s' }], { ops })
    expect(done.map((line) => line.replace(/\d{3} /, 's '))).toEqual([
      '1s drop n1>n3,n2>n3,n3>n1,n3>n2',
      '2s drop n1>n2,n1>n3,n2>n1,n3>n1',
      '2s restore',
      '6s restore',
    ])
  })

  it.each([
    ['saw no write succeed on n2 or n1 within 3 s', {}],
    ['made n3 the leader', { ops: { ...call(100, 'n1'), ...call(900, 'n3') }, leaders: { 0: 'n1', 800: 'n3' } }],
  ])('heals its cuts and makes the run unknown if it %s', async (reason, options) => {
    const ran = await staged([{ elect: 'n2', within: '3s' }], options)
    expect(ran).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(reason), atEnd: [] })
  })

  it.each([
    ['followers', 3, 'exactly one node'],
    ['n1', 4, 'an odd number of voters'],
  ])('refuses %s among %i nodes before the run', async (elect, nodes, message) => {
    await expect(run({ nemesis: plan([{ elect }]), nodes, out: temporaryFolder() })).rejects.toThrow(message)
  })
})
