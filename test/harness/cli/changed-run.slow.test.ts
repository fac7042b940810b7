import { readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { risksIn } from '../../../harness/core/results/risks.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { safeRerunCommand } from '../../../reports/safe-rerun.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, FAMILY, familiesOf, LIGHT, ran, renamedSystem, withFiles } from '../../support/plan-runs.ts'

const RANDOM = ['--nemesis', 'partition', '--time', '3s', ...LIGHT]
const KILL = { atNs: 1e9, durationNs: 1e9, fault: { type: 'kill', target: 'leader' } }

const scheduleIn = (folder: string) => readFileSync(join(folder, 'schedule.json'), 'utf8')

/** Returns the scenario and the messages of a dry run. */
async function dry(...args: readonly string[]) {
  const { stdout, stderr } = await ordealHere(['run', ...args, '--dry-run', '--json'])
  if (stdout === '') throw new Error(stderr)
  return { ...JSON.parse(stdout), stderr }
}

/** Returns the folder that a run in containers leaves, as far as a repetition reads it. */
async function storedRun(options) {
  const scenario = (await loadRunPreparer({ seed: '1', ...options })).draft()
  const folder = withFiles({ 'scenario.json': JSON.stringify(scenario) })('')
  return { folder, scenario, replay: replayCommand(scenario) }
}

describe('ordeal run FOLDER with options', () => {
  it('changes only the named setting, keeps the schedule, and has a replay command that repeats it', async () => {
    const first = await ran(...RANDOM, '--set', 'reads=serializable', '--set', 'check-quorum=off')
    const { record, stderr, folder, history } = await ran(first.folder, '--set', 'reads=linearizable')
    const { scenario } = first.record
    expect(record.scenario).toEqual({ ...scenario, settings: { ...scenario.settings, reads: 'linearizable' } })
    expect(scheduleIn(folder)).toBe(scheduleIn(first.folder))
    expect(stderr).toContain('changed    reads=linearizable (was serializable)\nfaults     the stored schedule\n')
    expect((await ran(...argsOf(record.replay))).history).toBe(history)
  })

  it.each([
    [['--seed', '2'], '--seed 2 (was 1)'],
    [['--time', '9s'], '--time 9s (was 3s)'],
    [['--nodes', '5'], '--nodes 5 (was 3), --concurrency 20 (was 12)'],
    [['--nemesis', 'kill'], '--nemesis kill (was partition)'],
    [['--nemesis', 'failover', '--time', '30s'], '--nemesis failover (was partition), --time 30s (was 3s)'],
    [['--recovery-time', '9s'], '--recovery-time 9s (was not given)'],
  ])('with %j makes the run that these options make without a folder', async (change, said) => {
    const { folder } = await ran(...RANDOM)
    const [changed, fresh] = [await dry(folder, ...change), await dry(...withOptions(RANDOM, change))]
    expect([changed.scenario, changed.timeline]).toEqual([fresh.scenario, fresh.timeline])
    expect(changed.stderr).toContain(`changed    ${said}\n`)
  })

  it('keeps an edited schedule for another setting, and draws the faults anew for another seed', async () => {
    const { folder } = await ran(...RANDOM)
    writeFileSync(join(folder, 'schedule.json'), JSON.stringify([KILL]))
    const kept = await ran(folder, '--set', 'check-quorum=off')
    expect([familiesOf(kept.record), kept.record.replay]).toEqual([['kill'], `ordeal run ${kept.folder}`])
    const drawn = await dry(folder, '--seed', '2')
    expect(drawn.scenario.storedSchedule).toBeUndefined()
    expect(drawn.stderr).toContain('faults     drawn anew')
    expect(drawn.stderr).not.toContain('schedule.json')
  })

  it('drops the stored expectation and name, and the options that do not apply to a plan', async () => {
    const { folder } = await ran(
      ...RANDOM,
      '--fault-time',
      '1s',
      '--intensity',
      'harsh',
      '--expect',
      'invalid',
      '--name',
      'broken',
    )
    const { scenario, stderr } = await dry(folder, '--nemesis', 'failover')
    expect(scenario).toEqual((await dry('--nemesis', 'failover', ...LIGHT)).scenario)
    expect(stderr).toContain('no --expect invalid')
    expect((await dry(folder, '--nemesis', 'kill')).scenario).toMatchObject({
      intensity: 'harsh',
      faultTime: { minMs: 1000 },
    })
    const other = await dry(folder, '--rate', '10')
    expect([other.scenario.expect, other.scenario.name]).toEqual([undefined, 'raft-kv-register-partition-harsh'])
  })

  it('uses the stored copies of a system, a family and a plan, but only if the folder is trusted', async () => {
    const path = withFiles({
      'system.ts': renamedSystem('raft-kv'),
      'mine.ts': `export default ${FAMILY}`,
      'plan.yaml': 'families: [./mine.ts]\nsteps: [{ at: 1s, mine: one, for: 1s }]',
    })
    const out = temporaryFolder()
    await ordeal(['run', '--system', path('system.ts'), '--nemesis', path('plan.yaml'), ...LIGHT, '--out', out])
    const folder = realpathSync(join(out, 'latest'))
    for (const name of ['system.ts', 'mine.ts', 'plan.yaml']) rmSync(path(name))
    const again = (...more) => ordeal(['run', folder, '--seed', '2', '--json', '--out', out, ...more])
    const record = JSON.parse((await again()).stdout)
    expect([record.scenario.system, record.scenario.seed, familiesOf(record)]).toEqual(['mine', 2, ['mine']])
    rmSync(join(folder, 'code-signature.txt'))
    for (const change of [
      ['--seed', '2'],
      ['--nemesis', 'kill'],
    ])
      expect((await ordealHere(['run', folder, ...change])).stderr).toContain('PLUGINS_NOT_TRUSTED')
    expect((await again('--trust-plugins', '--dry-run')).exitCode).toBe(0)
  })

  it.each([
    ['--system', 'etcd'],
    ['--plugin', './mine.ts'],
    ['--compose', './compose.yaml'],
    ['--nemesis', 'risks'],
  ])('refuses %s %s, and names a command to use', async (...change) => {
    const { folder } = await storedRun({})
    const { exitCode, stderr } = await ordealHere(['run', folder, ...change])
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/SCENARIO_AND_OPTIONS.*run --system raft-kv/s)])
  })

  it('keeps the digests of the images for another setting, but not for another version', async () => {
    const sameImage = [`etcd@sha256:${'a'.repeat(64)}`]
    const { folder } = await storedRun({ system: 'etcd', sameImage })
    const digests = async (...change) => (await dry(folder, ...change, '--trust-plugins')).scenario.sameImages
    expect([await digests('--set', 'fsync=off'), await digests('--version', '3.6.0')]).toEqual([sameImage, undefined])
  })

  it('drops the stored image for another version', async () => {
    const { folder } = await storedRun({ system: 'etcd', image: 'mine:1' })
    const { scenario } = await dry(folder, '--version', '3.6.0', '--trust-plugins')
    expect([scenario.version, scenario.image]).toEqual(['3.6.0', undefined])
  })
})

describe('ordeal run FOLDER with a configuration file', () => {
  const UNSAFE = 'unsafe-no-fsync: true\nsnapshot-count: 77\n'
  const configured = async () => {
    const file = withFiles({ 'etcd.yaml': UNSAFE })('etcd.yaml')
    return { file, ...(await storedRun({ system: 'etcd', serverConfig: [file] })) }
  }

  it.each(['fsync=on', 'server.unsafe-no-fsync=false'])(
    'lets %s override the file, even if that has changed since',
    async (set) => {
      const { file, folder } = await configured()
      const fresh = await dry('--system', 'etcd', '--server-config', file, '--nodes', '3', '--seed', '1', '--set', set)
      expect((await dry(folder, '--set', set)).scenario).toEqual(fresh.scenario)
      writeFileSync(file, 'snapshot-count: 5\n')
      const { scenario, stderr } = await dry(folder, '--set', set)
      expect(scenario.settings).toEqual(fresh.scenario.settings)
      expect(stderr).toContain(`take the place of ${file}`)
      expect((await dry(...argsOf(replayCommand(scenario)))).scenario.settings).toEqual(scenario.settings)
    },
  )

  it('reads an edited file that is named again, and forgets its former keys', async () => {
    const { file, folder } = await configured()
    writeFileSync(file, 'snapshot-count: 5\n')
    const fresh = await dry('--system', 'etcd', '--server-config', file, '--nodes', '3', '--seed', '1')
    expect((await dry(folder, '--server-config', file)).scenario).toEqual(fresh.scenario)
  })

  it('lets a first file decide a setting that had its default', async () => {
    const [{ file }, { folder }] = [await configured(), await storedRun({ system: 'etcd' })]
    expect((await dry(folder, '--server-config', file)).scenario.settings.fsync).toBe('off')
  })
})

describe('the command that repeats a run with safe values', () => {
  const row = (instead: string) => ({
    guarantee: 'g',
    settings: [],
    faults: [],
    promised: 'not promised' as const,
    citation: '',
    instead,
  })

  it('makes an invalid run valid', async () => {
    const { record, folder } = await ran(
      '--set',
      'reads=serializable',
      '--nemesis',
      'partition',
      '--time',
      '10s',
      '--rate',
      '50',
      '--seed',
      '1',
    )
    const command = safeRerunCommand(record, folder, [row('reads=linearizable')]) ?? ''
    expect([record.verdict, (await ran(...argsOf(command))).record.verdict]).toEqual(['invalid', 'valid'])
  })

  it.each([
    ['etcd', 'serverConfig', 'etcd.yaml', 'unsafe-no-fsync: true'],
    ['kafka', 'clientConfig', 'producer.properties', 'bootstrap.servers=k:9092\nacks=1'],
    ['kafka', 'topicConfig', 'topic.properties', 'unclean.leader.election.enable=true\nmin.insync.replicas=1'],
    ['rabbitmq', 'queueConfig', 'queue.json', '{ "x-queue-type": "quorum", "x-message-ttl": 500, "x-max-length": 10 }'],
  ])('removes the risks of %s with a %s', async (system, option, name, text) => {
    const options = { system, [option]: [withFiles({ [name]: text })(name)] }
    const run = (await loadRunPreparer(options)).prepareOffline(1)
    const risks = risksIn(declaredBy(run, run.scenario)).filter(({ instead }) => !instead.includes('idempoten'))
    expect(risks).not.toEqual([])
    const stored = await storedRun(options)
    const { scenario } = await dry(...argsOf(safeRerunCommand(stored, stored.folder, risks) ?? ''))
    const left = risksIn(declaredBy(run, scenario)).map(({ instead }) => instead)
    expect(risks.filter(({ instead }) => left.includes(instead))).toEqual([])
  })

  it.each([
    ['advice that is no assignment', { system: 'etcd' }, {}, 'use quorum reads'],
    ['an unknown setting', { system: 'etcd' }, {}, 'quorum=on'],
    [
      'a value that the other settings exclude',
      { system: 'kafka', set: ['acks=1', 'idempotent=off'] },
      {},
      'idempotent=on',
    ],
    ["a setting of the user's servers", { system: 'etcd' }, { attached: { containers: ['a'] } }, 'fsync=on'],
    ["a setting of the user's producer", { system: 'kafka' }, { producers: ['./mine'] }, 'acks=all'],
    ['a system that was an object', { system: 'etcd' }, { system: 'mine' }, 'fsync=on'],
    ['a secret that was not stored', { system: 'etcd' }, { app: 'run {secret:ORDEAL_SECRET_1}' }, 'fsync=on'],
  ])('does not exist for %s', async (_, options, more, instead) => {
    const { scenario, replay, folder } = await storedRun(options)
    expect(safeRerunCommand({ scenario: { ...scenario, ...more }, replay }, folder, [row(instead)])).toBeUndefined()
  })

  it('quotes the folder', async () => {
    const stored = await storedRun({ system: 'etcd' })
    expect(safeRerunCommand(stored, 'my runs/1', [row('fsync=on')])).toBe("ordeal run 'my runs/1' --set fsync=on")
  })
})

/** Replaces or adds options that each have one value. */
function withOptions(...lists: readonly (readonly string[])[]): readonly string[] {
  const pairs = lists.flatMap((args) =>
    args.flatMap((flag, i) => (i % 2 === 0 ? [[flag, args[i + 1] ?? ''] as const] : [])),
  )
  return [...new Map(pairs)].flat()
}
