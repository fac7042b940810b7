import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('a compacted topic of Kafka', () => {
  it('has deleted keys again on a replica that was away for longer than their retention', async () => {
    const set = ['topic.cleanup.policy=compact', 'topic.delete.retention.ms=1000', 'transactions=off']
    const args = ['run', '--system', 'kafka', '--nemesis', 'risks', '--seed', '1', '--json', '--out', temporaryFolder()]
    const { exitCode, stdout, stderr } = await ordeal([...args, ...set.flatMap((each) => ['--set', each])])
    expect(exitCode, stderr).toBe(1)
    const { anomalies, stats } = JSON.parse(stdout).results.find(({ checker }) => checker === 'tables')
    // The replicas may also differ on a write whose outcome is unknown, if the fault happened to interrupt one.
    const names = anomalies.map(({ name }) => name).filter((name) => name !== 'states-differ')
    expect([names, stats.replicas]).toEqual([['deleted-key-returned'], ['n1', 'n2', 'n3']])
  }, 300_000)
})
