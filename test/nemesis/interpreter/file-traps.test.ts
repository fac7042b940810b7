import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { planText } from '../../../harness/core/plan/write.ts'
import { staged } from './stage.ts'

const when = { file: '*.wal', call: 'sync' }
const call = (node, trap) => ({ on: 'file', node, trap, text: '/data/0.wal' })

describe('a step that waits for a call on a file', () => {
  it('sets its trap only when it is reached, and holds the call until its fault is in force', async () => {
    const run = await staged([{ at: '2s', when, power: 'it', for: '3s' }], {
      events: { 2500: call('n2', 0) },
      takesMs: { power: 300 },
    })
    expect(run.done).toEqual(['2000 trap n1,n2,n3', '2500 power n2', '2800 release n1,n2,n3', '5500 start n2'])
    expect(run.steps[0]).toMatchObject({ did: 'trigger', text: 'the start of a sync of /data/0.wal', nodes: ['n2'] })
  })

  it('sets the next trap only after the round, and ignores a late report of the old one', async () => {
    const run = await staged([{ when: { ...when, nodes: ['n1', 'n3'] }, times: 2, kill: 'it', for: '1s' }], {
      events: { 100: call('n1', 0), 1200: call('n3', 0), 4000: call('n3', 1) },
    })
    expect(run.done.filter((line) => /trap|kill/.test(line))).toEqual([
      '0 trap n1,n3',
      '100 kill n1',
      '1100 trap n1,n3',
      '4000 kill n3',
    ])
  })

  it('holds the call through a group of steps until the first fault', async () => {
    const steps = [{ wait: '1s' }, { kill: 'it' }, { wait: '1s' }, { kill: 'n3' }]
    const run = await staged([{ when, steps }], { events: { 100: call('n1', 0) } })
    expect(run.done).toEqual(['0 trap n1,n2,n3', '1100 kill n1', '1100 release n1,n2,n3', '2100 kill n3'])
  })

  it('lets the call go on when a step without a fault ends', async () => {
    const run = await staged([{ when, after: '500ms' }], { events: { 100: call('n1', 0) } })
    expect(run.done).toEqual(['0 trap n1,n2,n3', '600 release n1,n2,n3'])
  })

  it('removes its trap if no call comes, and makes the run unknown', async () => {
    const run = await staged([{ when: { ...when, moment: 'after' }, within: '2s', power: 'it' }])
    expect(run.done).toEqual(['0 trap n1,n2,n3', '2000 release n1,n2,n3'])
    expect([run.verdict, run.reason]).toEqual([
      'unknown',
      expect.stringContaining("'the end of a sync of *.wal' never fired"),
    ])
  })

  it.each([
    { pause: 'it' },
    { pause: 'all' },
    { pause: 'n1' },
    { pause: ['n1', 'n2'] },
    { pause: ['it', 'n2'] },
    { steps: [{ pause: 'it' }] },
    { parallel: [{ after: '5s', kill: 'n2' }, { pause: 'it' }] },
    { parallel: [{ wait: '5s' }, { pause: 'it' }] },
    { parallel: [{ pause: 'it' }, { pause: 'n1' }] },
  ])('is refused before it runs if it has %j at a held call of n1', async (action) => {
    await expect(staged([{ when: { ...when, node: 'n1' }, ...action }])).rejects.toMatchObject({
      code: 'PLAN_MISTAKE',
      message: expect.stringContaining("'pause' cannot freeze a server while its call on a file is held"),
    })
  })

  it.each([
    { parallel: [{ kill: 'n2' }, { after: '1s', pause: 'it' }] },
    { parallel: [{ steps: [{ after: '3s', pause: 'it' }] }, { after: '1s', kill: 'n2' }] },
    { parallel: [{ pause: 'it' }, { kill: 'n2' }] },
    { after: '6s', steps: [{ after: '6s', pause: 'it' }] },
  ])('may pause the server once its call is released, as with %j', async (action) => {
    const run = await staged([{ when: { ...when, node: 'n1' }, ...action }], { events: { 100: call('n1', 0) } })
    expect(run.done).toContainEqual(expect.stringContaining('pause n1'))
  })

  it('may pause another server', async () => {
    const run = await staged([{ when: { ...when, node: 'n1' }, pause: 'n2' }], { events: { 100: call('n1', 0) } })
    expect(run.done).toEqual(['0 trap n1', '100 pause n2', '100 release n1'])
  })

  it('is written as it was read', () => {
    expect(planText(plan([{ when: { file: 'db', node: 'n1' }, power: 'it' }]))).toContain(
      'when: { file: db, call: write, moment: before, nodes: [n1] }',
    )
  })

  it.each([
    [{ file: 'db', call: 'fsync' }, "Did you mean 'sync'?"],
    [{ file: '' }, 'a glob'],
    [{ log: 'saved', call: 'sync' }, "'call'"],
  ])('is refused with %j', (wrong, words) => {
    expect(() => {
      try {
        plan([{ when: wrong, power: 'it' }])
      } catch (error) {
        throw new Error(`${error.message} ${error.hint}`)
      }
    }).toThrow(words)
  })
})
