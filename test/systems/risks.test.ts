import { expect, it } from 'vitest'
import { safeSettingsStep } from '../../reports/diagnosis/next-step.ts'
import { blamedRows } from '../../reports/diagnosis/setting-sentences.ts'
import { ordealHere } from '../support/ordeal-command.ts'
import { argsOf } from '../support/plan-runs.ts'

async function dryRun(args) {
  const { stdout, stderr } = await ordealHere(['run', ...args, '--dry-run', '--json'])
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout)
}

const withSettings = (system, settings) => [
  '--system',
  system,
  ...settings.split(' ').flatMap((each) => ['--set', each]),
]

it.each([
  [
    'kafka',
    'acks=1 topic.replication.factor=1 unclean-election=on topic.min.insync.replicas=1 retries=on isolation=uncommitted',
  ],
  ['kafka', 'acks=0 topic.retention.ms=1000 server.offsets.topic.replication.factor=1'],
  ['rabbitmq', 'ack=auto confirms=off queue-type=classic messages=transient'],
  ['rabbitmq', 'delivery-limit=20 queue.x-max-length=10 queue.x-message-ttl=1000 queue.x-expires=1000'],
  ['etcd', 'reads=serializable server.unsafe-no-fsync=true'],
])('the command in the warning has a plan for each risk of %s with %s', async (system, settings) => {
  const { risks } = await dryRun(withSettings(system, settings))
  for (const nemesis of ['risks', 'risks:safe']) {
    const { trials } = await dryRun(argsOf(risks.command.replace('--nemesis risks', `--nemesis ${nemesis}`)))
    const inForce = settings.split(' ').map((each, i) => {
      const [name, value] = each.split('=')
      // The safe value of a limit on the length is another overflow.
      return name === 'queue.x-max-length'
        ? !('queue.x-overflow' in trials[i].scenario.settings)
        : trials[i].scenario.settings[name] === value
    })
    expect(inForce).toEqual(settings.split(' ').map((each) => nemesis === 'risks' || each === 'retries=on'))
  }
})

it.each([
  ['kill', false],
  ['power:all', true],
])('a dry run says whether %s could expose a missing fsync', async (nemesis, couldShow) => {
  const { risks } = await dryRun([...withSettings('etcd', 'fsync=off'), '--nemesis', nemesis])
  expect(risks.inForce).toMatchObject([{ instead: 'fsync=on', couldShow }])
})

it.each([
  ['quorum', true],
  ['classic', false],
])('whether a full %s queue with reject-publish-dlx drops messages is %s', async (type, drops) => {
  const { risks } = await dryRun(
    withSettings('rabbitmq', `queue-type=${type} queue.x-max-length=1 queue.x-overflow=reject-publish-dlx`),
  )
  expect(risks.inForce.some(({ settings }) => settings.includes('queue.x-max-length=1'))).toBe(drops)
})

it.each([
  [{ replication: '1', 'min-insync-replicas': '1' }, 'lost-write', 'Set replication=3 and'],
  [{ isolation: 'uncommitted' }, 'aborted-read', 'Set isolation=committed'],
])('a violation under %o gets the right advice', (settings, anomaly, advice) => {
  expect(safeSettingsStep(blamedRows({ system: 'kafka', settings }, { anomaly, faults: ['wipe'] }))).toContain(advice)
})

it.each([
  ['--system raft-kv --nemesis risks', 'declares no risky settings'],
  ['--system etcd --nemesis risks,kill', 'needs a run of its own'],
  ['--system etcd --nemesis risks --confirm 1', 'makes several'],
])('%s is refused', async (args, message) => {
  await expect(dryRun(args.split(' '))).rejects.toThrow(message)
})
