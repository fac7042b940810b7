import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('an exploration of etcd', () => {
  it('lowers the thresholds, so that snapshots happen', async () => {
    const fixed = '--workload register --nodes 3 --rate 200 --nemesis kill:follower --time 10s --set elections=default'
    const args = `explore --system etcd ${fixed} --seeds 1 --first-seed 0 --json`.split(' ')
    const { exitCode, stdout, stderr } = await ordeal([...args, '--out', temporaryFolder()])
    expect(exitCode, stderr).toBe(0)
    const { concluded, tested } = JSON.parse(stdout).cells[0].exploration
    expect([concluded, tested.faults]).toEqual([1, { kill: 1 }])
    expect(tested.events).toMatchObject({ 'a member saved a snapshot': 1, 'a member installed a snapshot': 1 })
  })
})
