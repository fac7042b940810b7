import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { vocabularyOf } from '../../../harness/core/plan/parameters.ts'
import { readSteps } from '../../../harness/core/plan/read.ts'
import { planText } from '../../../harness/core/plan/write.ts'
import { family, staged } from './stage.ts'

const when = { log: 'election won' }
const thread = { id: 12, name: 'store' }
const line = (node, trap) => ({ on: 'held-line', node, trap, thread, text: 'raft: election won: term=7' })
const ALL = 'n1,n2,n3'

describe('a hold', () => {
  it('sets its trap when it is reached, takes the thread over for its time, and records the line', async () => {
    const run = await staged([{ at: '2s', when, hold: 'it', for: '4s' }], { events: { 2500: line('n2', 0) } })
    expect(run.done).toEqual([`2000 trap ${ALL}`, '2500 hold n2', `2500 release ${ALL}`, '6500 free n2'])
    const held = { node: 'n2', line: 'raft: election won: term=7', thread, pattern: 'election won', sinceNs: 2e9 }
    expect(run.steps.slice(0, 2)).toMatchObject([
      { did: 'trigger', nodes: ['n2'] },
      { did: 'inject', held },
    ])
    expect(run.verdict).toBe('valid')
  })

  it('ignores a line that has already been written', async () => {
    const events = { 500: { node: 'n1', text: 'election won' } }
    const run = await staged([{ when, within: '1s', hold: 'it' }], { events })
    expect([run.done, run.verdict]).toEqual([[`0 trap ${ALL}`, `1000 release ${ALL}`], 'unknown'])
  })

  it('makes the run unknown if the launcher does not confirm it', async () => {
    const run = await staged([{ when, hold: 'it', for: '1s' }], { events: { 100: line('n1', 0) }, holds: () => false })
    expect(run.reason).toContain("no measurement confirmed 'hold it'")
  })

  it('is a verb of TypeScript plans, which learn the line', async () => {
    let outcome: unknown
    const script = plan(function* (t) {
      outcome = yield* t.hold('it', { when, for: '1s' })
      yield* t.on(when, { exact: true, times: 1 }, (event) => t.hold(event))
    })
    const run = await staged(script, { events: { 100: line('n3', 0), 2000: line('n2', 1) } })
    expect(run.done.filter((each) => /hold|free/.test(each))).toEqual(['100 hold n3', '1100 free n3', '2000 hold n2'])
    expect([run.atEnd, outcome]).toMatchObject([['free n2'], { node: 'n3', held: { thread } }])
  })
})

describe('an exact step', () => {
  it('keeps the thread until its fault is in force', async () => {
    const steps = [{ when: { ...when, node: 'n2' }, exact: true, isolate: 'it', for: '1s' }]
    const run = await staged(steps, { events: { 100: line('n2', 0) }, takesMs: { drop: 300 } })
    expect(run.done.slice(0, 3)).toEqual(['0 trap n2', expect.stringMatching(/^100 drop/), '400 release n2'])
    expect(run.steps[1].held).toMatchObject({ node: 'n2' })
  })

  it('keeps the thread until all faults that begin side by side are in force', async () => {
    const steps = [{ when, exact: true, parallel: [{ isolate: 'n1' }, { kill: 'n3' }] }]
    const run = await staged(steps, { events: { 100: line('n2', 0) }, takesMs: { drop: 10, kill: 300 } })
    expect(run.done.at(-1)).toBe(`400 release ${ALL}`)
  })

  it('is written as it was read, and is an ordinary step with `exact: false`', () => {
    expect(planText(plan([{ when, exact: true, kill: 'it' }]))).toContain('won/" }, exact: true, kill: it }')
    expect(planText(plan([{ when, exact: false, kill: 'it' }]))).not.toContain('exact')
  })

  it("leaves the key to a user's family that has a parameter of that name", () => {
    const own = { ...family('kill'), type: 'mine', plan: () => ({ parameters: { exact: true } }) }
    const [step] = readSteps([{ when, mine: 'it', exact: true }], vocabularyOf([own]))
    expect([step.when, step.action.parameters]).toEqual([{ on: 'log', pattern: 'election won' }, { exact: true }])
  })
})

describe('a plan that stops a thread', () => {
  it.each([
    [{ hold: 'n1', for: '1s' }, 'needs a thread that waits at a log line'],
    [{ when: 'new-leader', hold: 'it' }, 'needs a thread that waits at a log line'],
    [{ when, steps: [{ hold: 'it' }] }, 'needs a thread that waits at a log line'],
    [{ when, exact: true, steps: [{ hold: 'n3' }] }, 'can hit only n1'],
    [{ when, hold: 'leader' }, 'only the node that writes the line'],
    [{ when, hold: 'it', after: '1s' }, "'after' cannot go with 'hold'"],
    [{ when, hold: 'it', flap: '1s', for: '3s' }, 'cannot flap'],
    [{ when, hold: 'it', trap: 3 }, "'trap'"],
    [{ when, exact: true, kill: 'it', after: '1s' }, "'after' cannot go with 'exact'"],
    [{ when, exact: true, wait: '1s' }, "'exact' needs a fault"],
    [{ when, exact: 'yes', kill: 'it' }, 'true or false'],
    [{ when: { ...when, exact: true }, kill: 'it' }, 'belongs to the step'],
  ])('is refused before it runs with %j', async (step, words) => {
    await expect(staged([step])).rejects.toMatchObject({
      code: 'PLAN_MISTAKE',
      message: expect.stringContaining(words),
    })
  })

  it('is refused with `exact` beside another trigger', () => {
    const steps = [{ when: 'start', exact: true, kill: 'it' }]
    expect(() => readSteps(steps, vocabularyOf([family('kill')]))).toThrow("'exact' needs a log line")
  })
})
