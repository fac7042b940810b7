import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { ORIGINS, runAndRepeat } from '../../support/written-plans.ts'

const SHORT = { seed: 1, time: '12s', rate: 200 }

describe('a plan beside a random schedule', () => {
  it('keeps its nodes dead although the schedule heals its own kills', async () => {
    const { record, history } = await run({
      ...SHORT,
      nemesis: 'kill:one,[{ at: 1s, kill: all, for: 10s }]',
      out: temporaryFolder(),
    })
    expect(record.faults.filter(({ phases }) => phases.healed < 10e9).length).toBeGreaterThan(0)
    const answered = [...history.ops()].filter(({ time, type }) => time > 1.1e9 && time < 11e9 && type !== 'invoke')
    expect(new Set(answered.flatMap(({ error, process }) => (process === 'nemesis' ? [] : [error?.code])))).toEqual(
      new Set(['refused']),
    )
  })
})

describe('the plan that a simulated run writes', () => {
  it.each(Object.entries(ORIGINS))('repeats the history of %s byte for byte', async (_, options) => {
    const { history, repeated, record, again } = await runAndRepeat({ ...SHORT, ...options }, temporaryFolder())
    expect(record.faults.length).toBeGreaterThan(2)
    expect(repeated === history).toBe(true)
    const injected = again.steps.filter(({ did }) => did === 'inject').map(({ fault }) => fault)
    expect(injected).toEqual(record.faults.flatMap(({ phases }, number) => ('applied' in phases ? number : [])))
  })

  it('keeps the length of a run that lasted until its plan ended', async () => {
    const nemesis = [{ when: { operation: 100 }, kill: 'it', for: '1s' }]
    const { history, repeated } = await runAndRepeat({ seed: 2, rate: 200, nemesis }, temporaryFolder())
    expect(repeated === history).toBe(true)
  })

  it('obeys an edit of its nodes, and then no longer calls them the leader', async () => {
    const out = temporaryFolder()
    const { directory, record } = await run({ ...SHORT, nemesis: 'kill:leader', out })
    const [leader] = record.faults[0].nodes
    const other = leader === 'n1' ? 'n2' : 'n1'
    const nemesis = join(out, 'edited.yaml')
    writeFileSync(
      nemesis,
      readFileSync(join(directory, 'plan.yaml'), 'utf8').replace(`kill: ${leader}`, `kill: ${other}`),
    )
    const edited = await run({ ...SHORT, nemesis, out })
    expect(edited.record.faults[0]).toMatchObject({ nodes: [other], target: 'plan' })
  })
})
