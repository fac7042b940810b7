import { describe, expect, it } from 'vitest'
import { staged } from './stage.ts'

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8]

async function lastOfEachSeed(steps, options = {}) {
  const lines = new Set()
  for (const seed of SEEDS) lines.add((await staged(steps, { ...options, seed })).done.at(-1))
  return [...lines].sort()
}

describe('a step that names a role', () => {
  const failover = [
    { isolate: 'leader', as: 'old' },
    { at: '1s', kill: { role: 'leader', not: 'old' }, within: '10s' },
  ]

  it('waits until a node has it, which is no lateness', async () => {
    const { done, verdict, steps } = await staged(failover, { leaders: { 0: 'n1', 2000: undefined, 6000: 'n3' } })
    expect([done.at(-1), verdict]).toEqual(['6000 kill n3', 'valid'])
    expect(steps[1]).toMatchObject({ plannedNs: 1e9, waitedNs: 5e9 })
  })

  it('gives up after its limit, and leaves out the steps after it', async () => {
    const { done, reason } = await staged([...failover, { pause: 'n2' }])
    expect(done).toHaveLength(1)
    expect(reason).toContain('found no such node within 10 s, when n1 led')
  })
})

describe('a random choice', () => {
  it('depends on the seed, and never takes the leader for a follower', async () => {
    expect(await lastOfEachSeed([{ kill: 'follower' }], { leaders: { 0: 'n2' } })).toEqual(['0 kill n1', '0 kill n3'])
  })

  it('avoids nodes that a fault is on, and nodes that the same step has chosen', async () => {
    expect(await lastOfEachSeed([{ kill: ['n1', 'n2'] }, { pause: 'one' }])).toEqual(['0 pause n3'])
    expect(await lastOfEachSeed([{ kill: ['one', 'leader'] }])).toEqual(['0 kill n1,n2', '0 kill n1,n3'])
    expect(await lastOfEachSeed([{ cut: { from: 'one', to: 'leader' } }])).toEqual(['0 drop n2>n1', '0 drop n3>n1'])
  })

  it("keeps to a role, and takes followers only from the leader's kind", async () => {
    const roles = [{ role: 'store' }, { role: 'store' }, { role: 'worker' }]
    expect(await lastOfEachSeed([{ kill: 'worker' }], { roles })).toEqual(['0 kill n3'])
    expect(await lastOfEachSeed([{ kill: 'follower' }], { roles })).toEqual(['0 kill n2'])
  })
})

describe('a heal', () => {
  const healing = async (heal) =>
    (await staged([{ kill: 'n1', as: 'first' }, { isolate: 'n1' }, { pause: 'n2' }, { heal }])).done.slice(3)

  it('ends the faults of a name, of a family or on a node', async () => {
    expect(await healing('first')).toEqual(['0 start n1'])
    expect(await healing('pause')).toEqual(['0 resume n2'])
    expect((await healing('n1')).toSorted()).toEqual(['0 restore', '0 start n1'])
  })

  it('does not wait for a slow restart before it ends a partition', async () => {
    const { done } = await staged([{ kill: 'n1' }, { isolate: 'n2' }, { at: '1s', heal: 'all' }], {
      takesMs: { start: 900 },
    })
    expect(done).toContain('1000 restore')
  })

  it('of a named group ends every fault in it', async () => {
    const { done } = await staged([
      { steps: [{ pause: 'n1' }, { pause: 'n2' }], as: 'both' },
      { pause: 'n3' },
      { heal: 'both' },
    ])
    expect(done.slice(3)).toEqual(['0 resume n1', '0 resume n2'])
  })

  it('by role waits for a leader, and makes the run unknown if it finds no fault', async () => {
    const steps = [{ pause: 'n2' }, { heal: 'followers' }]
    expect((await staged(steps, { leaders: { 1000: 'n1' } })).done.at(-1)).toBe('1000 resume n2')
    expect((await staged(steps, { leaders: { 0: 'n2' } })).reason).toContain('found no fault on such a node')
  })

  it('leaves a node dead while a fault of another family holds it', async () => {
    expect(await staged([{ kill: 'n1' }, { power: 'n1', for: '1s' }])).toMatchObject({
      done: ['0 kill n1', '0 power n1'],
      atEnd: ['start n1'],
    })
  })

  it('leaves a node dead while another kill is in force on it', async () => {
    const { done } = await staged([
      { kill: ['n1', 'n2'], for: '2s' },
      { at: '1s', kill: 'n1', for: '2s' },
    ])
    expect(done.slice(2)).toEqual(['2000 start n2', '3000 start n1'])
  })
})
