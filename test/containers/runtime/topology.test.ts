import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('the workload topology', () => {
  it.each(['kafka', 'rabbitmq'])('is valid on one healthy node of %s', { timeout: 240_000 }, async (system) => {
    const args = `run --system ${system} --workload topology --nodes 1 --nemesis none --time 6s --rate 40 --deadline 10s --seed 1 --json`
    const { exitCode, stdout, stderr } = await ordeal([...args.split(' '), '--out', temporaryFolder()])
    expect(exitCode, stderr).toBe(0)
    expect(
      JSON.parse(stdout).results.find(({ checker }) => checker === 'topology').totals.acknowledged,
    ).toBeGreaterThan(1)
  })
})
