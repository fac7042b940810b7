import { describe, expect, it } from 'vitest'
import { type Plan, plan } from '../../../harness/contracts/plan.ts'
import { run } from '../../../harness/run-from-code.ts'
import { npxCommand } from '../../../harness/vitest/failure-text.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, familiesOf, ran } from '../../support/plan-runs.ts'

const own = { ...kill, type: 'own' }

async function replayOf(nemesis: Plan): Promise<string> {
  return (await run({ nemesis, seed: 7, rate: 20, time: '2s', out: temporaryFolder() })).record.replay
}

describe('the replay of a plan that a program gave', () => {
  it.each([
    ['its options', plan([{ own: 'n1', for: '1s' }], { families: [own] })],
    ['a verb', plan((t) => t.fault(own, 'n1', { for: '1s' }))],
  ])('is advice, and no command that would fail, if a family came from %s', async (_, nemesis) => {
    const replay = await replayOf(nemesis)
    expect(replay).toBe('# Run your test or program again with seed 7: only it has the code of own.')
    expect(npxCommand(replay, 'runs/a')).toBe(replay)
  })

  it('is a command that works if the steps use only built-in families', async () => {
    const replay = await replayOf(plan([{ kill: 'n1', for: '1s' }], { families: [own, kill] }))
    expect(familiesOf((await ran(...argsOf(replay))).record)).toEqual(['kill'])
  })
})
