import { describe, expect, it } from 'vitest'
import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import { safeSettingsStep } from '../../reports/diagnosis/next-step.ts'
import { risks } from '../../systems/rabbitmq/promises.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { lostMessageRun } from '../support/sample-lives.ts'
import { invalidRun } from '../support/sample-run.ts'

async function whyOf(command: string): Promise<string> {
  const { stdout } = await ordealHere([...command.split(' '), '--out', temporaryFolder()])
  return /^ {2}why +(.*(\n {3,}.*)*)/m.exec(stdout)?.[1]?.replaceAll(/\s+/g, ' ') ?? ''
}

describe('the explanation of the cause in a report', () => {
  it('names the fault, the consumer and the setting behind a lost message', () => {
    const { record, history } = lostMessageRun()
    const scenario = { ...record.scenario, system: 'rabbitmq', settings: { ack: 'auto' } }
    expect(diagnosisOf({ ...record, scenario }, history)?.why).toMatch(
      /^n2 was killed at 6.050 s\. .* crashed\. With ack=auto \(the broker forgets/,
    )
  })

  it('names the overwritten log entry, using the final logs of real nodes', () => {
    const { record, history } = invalidRun()
    const logs = [{ node: 'n1', term: 2, commit: 9, lastIndex: 9, snapshotIndex: 0, overwritten: 1, entries: [] }]
    const writes = [{ write: 'r/r9=951', entry: { term: 1, index: 7 }, keptBy: [], overwrittenBy: ['n1'] }]
    expect(diagnosisOf({ ...record, finalLogs: { logs, writes, indexes: [] } }, history)?.why).toContain(
      'The write r9=951 is log entry 7; n1 overwrote it, and no node had it at the end.',
    )
  })

  it('mentions intact logs only if no setting explains the violation', () => {
    const { record, history } = invalidRun()
    const writes = [{ write: 'r/r9=951', entry: { term: 1, index: 7 }, keptBy: ['n1'], overwrittenBy: [] }]
    const finalLogs = { logs: [{ node: 'n1' }], writes }
    const why = (reads) =>
      diagnosisOf(
        { ...record, finalLogs, scenario: { ...record.scenario, system: 'etcd', settings: { reads } } },
        history,
      ).why
    expect(why('linearizable')).toContain('replicated to every node')
    expect(why('serializable')).not.toContain('replicated')
  })

  it('describes the fault on a node out of hundreds, if the node lost its vote in a restart', async () => {
    expect(await whyOf('explore --standard --bug forget-vote-on-restart --first-seed 2 --seeds 1 --workers 1')).toMatch(
      /The disk of n4 was faulty from \S+ s to \S+ s\. n4 restarted without its vote/,
    )
  })

  it('names the restore that lost a message, although another fault came sooner after its publish', () => {
    const { record, history } = lostMessageRun()
    const [kill] = record.faults
    const phases = Object.fromEntries(Object.entries(kill.phases).map(([phase, timeNs]) => [phase, timeNs + 1e8]))
    const faults = [...record.faults, { ...kill, fault: 99, type: 'restore', phases }]
    expect(diagnosisOf({ ...record, faults }, history)?.why).toMatch(/was killed .* down for the restore of a backup/)
  })

  it('asks for each safe value once, even one with a comma or a full stop', () => {
    const rows = [{ instead: 'peers=a, b. c' }, ...Array(2).fill({ instead: 'no ttl', removes: 'ttl' })]
    expect(safeSettingsStep(rows)).toBe('Set peers=a, b. c, remove ttl, and run the test again.')
  })

  it.each([
    ['queue.x-message-ttl', false, 'Remove queue.x-message-ttl'],
    ['queue.x-max-length', false, 'Set queue.x-overflow=reject-publish'],
    ['queue.x-delivery-limit', true, 'Set queue.x-delivery-limit=-1'],
  ])('names a crashed consumer only if the limit needs one to lose a message: %s', (key, namesCrash, change) => {
    const { record, history } = lostMessageRun()
    const scenario = { ...record.scenario, system: 'rabbitmq', settings: { [key]: '5' } }
    const declared = { defaults: {}, meanings: {}, promises: risks(scenario.settings) }
    const { why, next } = diagnosisOf({ ...record, scenario, declared }, history)
    expect([why.includes('crashed'), next]).toEqual([namesCrash, `${change}, and run the test again.`])
  })

  it('says that two nodes acted as leaders', async () => {
    const run =
      'run --set bug=ack-on-leader-write --set check-quorum=off --nemesis partition:leader --rate 50 --time 10s --seed 2'
    expect(await whyOf(run)).toMatch(
      /^From .* a partition cut off n1 from n2 and n3\. .* acted as leaders at the same time/,
    )
  })
})
