import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { declaredWorkload } from '../../../../harness/core/results/exploration.ts'
import { defineSystem } from '../../../../harness/plugins/define-system.ts'
import { drawTest } from '../../../../harness/scenario/exploration/draw-test.ts'
import { scopeOf } from '../../../../harness/scenario/exploration/scope.ts'
import { loadSearchSpace } from '../../../../harness/scenario/exploration/search-space.ts'
import { firstOfCycle, turnOf } from '../../../../harness/scenario/exploration/turns.ts'
import { loadRunPreparer } from '../../../../harness/scenario/prepare-run.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const DISK_FAULTS = [
  'power',
  'disk',
  'full-disk',
  'aimed:power',
  'log-points:power',
  'file-points',
  'file-points:error',
]

const NO_FORMS = { early: [], others: [] }

/** Thirteen seeds pass once through all kinds of draw. */
async function drawn(options, seeds = 13) {
  const space = await loadSearchSpace(options)
  const all = Array.from({ length: seeds }, (_, seed) => drawTest(space, seed, turnOf(seed, NO_FORMS)))
  const tests = all.map(({ test }) => test)
  const [faults, settings] = ['faults', 'settings'].map((part) => [...new Set(tests.flatMap((test) => test[part]))])
  return { all, tests, faults, settings, space }
}

const whyUntested = (space, what) => scopeOf(space).untested.find((each) => each.what.includes(what))?.why

function own(fields) {
  const client = () => ({ invoke() {}, close() {} })
  const system = defineSystem({
    name: 'mine',
    image: 'mine',
    port: 1,
    client,
    start: () => ({ data: ['/data'] }),
    ...fields,
  })
  return { system: 'mine', ownSystems: [system] }
}

function fileWith(name, text) {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, text)
  return path
}

describe('the tests that an exploration draws', () => {
  it.each(['etcd', 'rabbitmq', 'kafka'])('are all accepted as runs of %s', async (system) => {
    const { all } = await drawn({ system, powerLoss: true })
    for (const [seed, { options, test }] of all.entries()) {
      const { scenario, system: tested } = (await loadRunPreparer(options)).prepareOffline(seed)
      expect(scenario).toMatchObject({
        workload: test.workload,
        nodes: test.nodes,
        rate: test.rate,
        timeMs: test.timeMs,
      })
      for (const [name, value] of test.settings.map((each) => each.split('=')))
        expect(scenario.settings[name] ?? tested.options[name].default).toBe(value)
    }
  })

  it('depend on the seed alone, and have low thresholds and two to four families, or else a plan', async () => {
    const [{ tests, faults }, again] = [await drawn({ system: 'etcd' }, 26), await drawn({ system: 'etcd' }, 3)]
    expect(again.tests).toEqual(tests.slice(0, 3))
    expect(new Set(tests.map(({ workload }) => workload)).size).toBeGreaterThan(3)
    expect(faults).toEqual(expect.arrayContaining(['aimed', 'log-points', 'members', 'transfer', 'upgrade']))
    for (const test of tests) {
      expect(test.settings.join()).toMatch(/snapshots=(often|constantly)/)
      expect(test.faults.length).toBeOneOf(/^(aimed|log-points)/.test(test.faults[0]) ? [1] : [2, 3, 4])
      expect(test.upgradeTo).toBe(test.faults.includes('upgrade') ? '3.7.5' : undefined)
    }
  })

  it('pass through all workloads before they repeat one, each time in another order', async () => {
    const workloads = ['plain-register', 'plain-set', 'append', 'rw-register', 'plain-queue']
    const { tests } = await drawn(own({ explore: { workloads } }), 15)
    const rounds = [0, 5, 10].map((first) => tests.slice(first, first + 5).map(({ workload }) => workload))
    for (const round of rounds) expect(round.toSorted()).toEqual(workloads.toSorted())
    expect(new Set(rounds.map(String)).size).toBe(3)
  })

  it('have slow procedures, such as rolling restarts, in only a third of the storms', async () => {
    const { all } = await drawn({ system: 'etcd' }, 52)
    const storms = all.filter(({ options }) => options.intensity === 'storm')
    const slow = storms.filter(({ test }) => /restart|members|upgrade|graceful/.test(test.faults))
    expect(slow.length).toBeGreaterThan(2)
    expect(slow.length).toBeLessThanOrEqual(storms.length / 3)
  })

  it('sweep the smallest cluster that survives the loss of a node', async () => {
    const { tests } = await drawn({ system: 'etcd', powerLoss: true })
    const space = { ...(await loadSearchSpace({ system: 'etcd', powerLoss: true })), sizes: [1, 5, 3, 1] }
    const seeds = [...tests.keys()].filter((seed) => /-points/.test(tests[seed].faults[0]))
    expect(seeds.map((seed) => drawTest(space, seed, turnOf(seed, NO_FORMS)).test.nodes)).toEqual([3, 3, 3])
  })

  it('say which of their settings belong to the workload', async () => {
    const { tests } = await drawn({ system: 'kafka' }, 11)
    expect(tests.map(declaredWorkload)).toEqual(
      expect.arrayContaining(['log-transactions', 'log-transactions client=java']),
    )
  })

  it('give aimed faults the time of twenty failovers or more, since one chain of them can take ten', async () => {
    const { tests } = await drawn({ system: 'kafka' }, 26)
    const lengths = tests.filter(({ faults }) => faults[0] === 'aimed').map(({ timeMs }) => timeMs)
    expect(lengths).toHaveLength(2)
    expect(Math.min(...lengths)).toBeGreaterThanOrEqual(80_000)
  })

  it('have disk faults only with the option, which the analysis otherwise names', async () => {
    const [without, allowed] = [
      await drawn({ system: 'etcd' }),
      await drawn({ system: 'etcd', workload: 'register', powerLoss: true }, 26),
    ]
    expect(without.faults.filter((each) => DISK_FAULTS.includes(each))).toEqual([])
    expect(whyUntested(without.space, 'power')).toContain('--power-loss')
    expect(allowed.faults).toEqual(expect.arrayContaining(['power', 'aimed:power', 'log-points:power']))
    expect(whyUntested(allowed.space, 'bit-flip')).toContain('never drawn')
  })

  it('soon have the sweeps of files, and leave the choice of a real file system to the run', async () => {
    const { tests, settings } = await drawn({ system: 'etcd', workload: 'register', powerLoss: true })
    expect([1, 7].map((turn) => tests[turn])).toMatchObject([
      { faults: ['file-points'], rate: 100 },
      { faults: ['file-points:error'], rate: 100 },
    ])
    expect(settings.join()).not.toContain('file-system')
  })

  it('begin with a short storm at a low rate, which ends at its first violation', async () => {
    const [{ options, test }] = (await drawn({ system: 'etcd', workload: 'register' }, 1)).all
    expect(options).toMatchObject({ intensity: 'storm', stopOnViolation: true })
    expect(test.settings).toContain('elections=fast')
    expect([test.timeMs <= 40_000, test.rate <= 100]).toEqual([true, true])
  })

  it('keep a node of Kafka away until the others have cleaned their metadata', async () => {
    const { all } = await drawn({ system: 'kafka' })
    expect(all.map(({ run }) => run.scenario.faultTime?.minMs)).toContain(70_000)
  })

  it('take each form once in a cycle, the early ones first', () => {
    const forms = { early: ['a', 'b', 'c', 'd'], others: ['e', 'f', 'g'] }
    const turns = Array.from({ length: 101 }, (_, i) => turnOf(firstOfCycle(5_000) + i, forms).form ?? '.')
    expect(turns.join('')).toMatch(/^abcd\.+e\.+f\.+g\.+$/)
  })

  it('cut the power of Kafka only if it flushes, and never that of a stream', async () => {
    const kafka = await drawn({ system: 'kafka', powerLoss: true })
    const cuts = kafka.tests.filter(({ faults }) => /power|file-points/.test(faults.join()))
    expect(cuts.length).toBeGreaterThan(1)
    for (const { settings } of cuts) expect(settings).toContain('flush=each-record')
    const streams = await drawn({ system: 'rabbitmq', workload: 'log', powerLoss: true })
    expect(streams.faults.join()).not.toMatch(/power|file-points/)
    expect(whyUntested(streams.space, 'power')).toContain('promises nothing')
  })

  it('have no plan that kills if the settings give up a guarantee under kills', async () => {
    const { faults } = await drawn({ system: 'rabbitmq', set: ['queue-type=classic', 'messages=transient'] })
    expect(faults.filter((each) => /aimed|-points|kill|restart/.test(each))).toEqual([])
    expect(faults.length).toBeGreaterThan(3)
  })
})

describe('what the user gives to an exploration', () => {
  it('is the same in every test', async () => {
    const given = { workload: 'watch', nodes: '5', time: '45s', rate: '30', intensity: 'calm' }
    const { all, settings } = await drawn({ system: 'etcd', ...given, set: ['server.snapshot-count=777'] })
    for (const { options } of all) {
      expect(options).toMatchObject(given)
      expect(options.set).toContain('server.snapshot-count=777')
      expect(options.beyondPromises).toBeUndefined()
    }
    expect(settings.join()).not.toContain('snapshots=')
  })

  it('may be a plan, which then decides the length', async () => {
    const { all } = await drawn({ system: 'etcd', nemesis: 'careful-restarts' }, 3)
    expect(all.map(({ options, test }) => [options.time, test.faults])).toEqual(
      Array(3).fill([undefined, ['careful-restarts']]),
    )
  })

  it('may be a risk, which no workload takes back', async () => {
    const { settings } = await drawn({ system: 'kafka', workload: 'log', set: ['retries=on'] })
    expect(settings).not.toContain('idempotent=on')
  })

  it('may be a file, which keeps its keys and its way of flushing', async () => {
    const serverConfig = fileWith(
      'server.properties',
      'log.roll.hours=24\nmin.insync.replicas=2\ndefault.replication.factor=3\n',
    )
    const { settings, faults, space } = await drawn({ system: 'kafka', serverConfig, powerLoss: true }, 4)
    expect(settings.join()).not.toMatch(/log\.roll|flush|checkpoints/)
    expect(settings.join()).toContain('log.cleaner.backoff.ms')
    expect(faults.join()).not.toContain('power')
    expect(whyUntested(space, 'server.log.roll.ms=5000')).toContain('Your own configuration')
  })

  it('is not blamed for a threshold that the workload has already set', async () => {
    const space = await loadSearchSpace({ system: 'kafka', set: ['topic.cleanup.policy=compact'] })
    expect(whyUntested(space, 'server.log.cleaner.backoff.ms=500')).toBeUndefined()
  })

  it('may be a file that states the version', async () => {
    const queueConfig = fileWith(
      'definitions.json',
      '{"rabbit_version":"4.0.5","queues":[{"name":"q","vhost":"/","durable":true,"arguments":{"x-queue-type":"quorum"}}]}',
    )
    const { all, space } = await drawn({ system: 'rabbitmq', queueConfig }, 2)
    expect([scopeOf(space).subject, all[1].options.version, space.upgradeTo]).toEqual([
      'rabbitmq 4.0.5',
      '4.0.5',
      '4.2.5',
    ])
  })

  it.each([
    [{ system: 'etcd', set: ['snapshot=often'] }, /snapshot/],
    [{ system: 'etcd', version: '3.5.16', upgradeTo: '3.7.5' }, /3\.7\.5/],
    [{ system: 'raft-kv' }, /simulated/],
  ])('is refused at once if it is wrong: %j', async (options, message) => {
    await expect(loadSearchSpace(options)).rejects.toThrow(message)
  })
})

describe("an exploration of the user's definition", () => {
  it('works without a declaration, on the usual workload', async () => {
    const { tests, faults, settings } = await drawn(own({}))
    expect([new Set(tests.map(({ workload }) => workload)).size, settings]).toEqual([1, []])
    expect(faults).toEqual(expect.arrayContaining(['aimed', 'log-points']))
  })

  it('draws what it declares, and names a setting that it cannot draw', async () => {
    const options = { batch: { summary: 'size', values: ['1', '64'], default: '64' } }
    const explore = { workloads: ['counter'], nodes: [5], thresholds: { batch: [1], bach: [1] } }
    const { tests, space } = await drawn(own({ options, explore }), 3)
    expect(tests).toMatchObject(Array(3).fill({ workload: 'counter', nodes: 5, settings: ['batch=1'] }))
    expect(whyUntested(space, 'bach=1')).toMatch(/cannot be set.*bach/)
  })

  it('restarts no server that has no folder for its data, and says so', async () => {
    const { faults, space } = await drawn({ ...own({ start: () => ({}) }), powerLoss: true })
    expect(faults.filter((each) => /kill|restart|power|disk|graceful|aimed|-points/.test(each))).toEqual([])
    expect(whyUntested(space, 'kill')).toContain('`data`')
  })

  it('tells a fault that cannot be injected from one that an option would allow', async () => {
    const { untested } = scopeOf(await loadSearchSpace(own({})))
    const isImpossible = (type) => untested.find(({ what }) => what.includes(type)).isImpossible
    expect(['transfer', 'power'].map(isImpossible)).toEqual([true, undefined])
  })

  it('expects no failover of a single node', async () => {
    const scopes = [1, 3].map(async (size) => scopeOf(await loadSearchSpace(own({ explore: { nodes: [size] } }))))
    const events = (await Promise.all(scopes)).map(({ events }) => events.some((each) => each.includes('took over')))
    expect(events).toEqual([false, true])
  })

  it('refuses a declaration of the wrong shape', () => {
    expect(() => own({ explore: { thresholds: { batch: [] } } })).toThrow(/explore\.thresholds\.batch/)
  })
})
