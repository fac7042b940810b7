import { expect, it } from 'vitest'
import { replayOptions } from '../../../harness/core/replay-command.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { demandsOf } from '../../../harness/plugins/demands.ts'
import { drawSchedule } from '../../../harness/scenario/check-scenario.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { partsOfOptions } from '../../../harness/scenario/scenario-options.ts'
import { clientRows } from '../../../reports/client-rows.ts'

const scenarioOf = async (options) => (await loadRunPreparer(options)).prepareOffline(1).scenario
const KAFKA = { system: 'kafka', client: './p' }
const OWN = { servers: '127.0.0.1:1', client: './c' }

it.each([
  ['kafka', 'producer-log'],
  ['rabbitmq', 'producer-queue'],
])(
  'makes --client a producer on %s, which a replay repeats and a stored run needs trust for',
  async (system, workload) => {
    const scenario = await scenarioOf({ system, client: './p', producer: ['./q'] })
    expect(scenario).toMatchObject({ workload, producers: ['./p', './q'], clientRecoveryMs: 30_000 })
    expect(scenario.nemeses.map(({ family }) => family)).toEqual(expect.arrayContaining(['lost-reply', 'kill']))
    expect(await scenarioOf(replayOptions(scenario))).toEqual(scenario)
    expect(demandsOf(scenario)).toEqual(['run the command "./p"', 'run the command "./q"'])
  },
)

it('never drops all replies during a kill, since nobody could then see the failover', async () => {
  const run = (await loadRunPreparer({ ...KAFKA, time: '10m' })).prepareOffline(1)
  const faults = drawSchedule(run, run.families)
  expect(faults.length).toBeGreaterThan(20)
  expect(faults.slice(1).filter(({ atNs }, i) => atNs < faults[i].atNs + faults[i].durationNs)).toEqual([])
})

it('allows redelivery if a client program runs the workload queue', async () => {
  expect((await scenarioOf({ ...OWN, workload: 'queue' })).workload).toBe('at-least-once-queue')
})

it.each([
  ['queue', true],
  ['plain-queue', false],
])('repeats the workload %s, and says whether it leaves the order unchecked', async (workload, isSaid) => {
  const scenario = await scenarioOf({ ...OWN, workload })
  expect((await scenarioOf(replayOptions(scenario))).workload).toBe(scenario.workload)
  const rows = clientRows({ scenario, clientPrograms: { crashes: 0, replacements: 0 } })
  expect(rows.some(({ text }) => /order .* not checked.*plain-queue/.test(text))).toBe(isSaid)
})

it.each([
  ['plain-queue', 'a function', () => ({})],
  ['at-least-once-queue', 'a program', commandClient(['./c'])],
])('runs queue as %s if the client of a definition is %s', (name, _, client) => {
  const ownSystems = [defineSystem({ name: 'mine', image: 'mine', port: 1, client })]
  expect(partsOfOptions({ system: 'mine', ownSystems, workload: 'queue' }).workload.name).toBe(name)
})

it.each([
  [{ system: 'etcd', producer: ['./p'] }, 'cannot test a producer against etcd'],
  [{ system: 'kafka', workload: 'producer-log' }, 'needs your producer'],
  [{ ...KAFKA, workload: 'exactly-once' }, 'cannot run the workload'],
  [{ ...KAFKA, set: ['acks=1'] }, 'would not reach your producer'],
  [{ ...KAFKA, attach: 'a,b,c' }, 'needs a cluster that ordeal starts'],
  [{ ...KAFKA, producer: ['./q'], concurrency: '1' }, 'at least 2'],
  [{ system: 'etcd', keepClient: true }, 'is for your own client'],
  [{ ...OWN, workload: 'lock', keepClient: true }, 'give up its lock'],
  [{ ...OWN, clientRecovery: '5s' }, 'kept alive'],
])('refuses %j', (options, message) => expect(scenarioOf(options)).rejects.toThrow(message))
