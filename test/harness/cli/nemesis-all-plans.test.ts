/** `--nemesis all` must yield a fault schedule for every system, version, workload and cluster size. */
import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { isLocal } from '../../../harness/contracts/system.ts'
import { unsupported } from '../../../harness/contracts/workload.ts'
import { allFamilies } from '../../../harness/scenario/all-families.ts'
import { leaderFactsIn } from '../../../harness/scenario/check-plans.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { WORKLOADS } from '../../../harness/workloads/index.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { planFaults } from '../../../nemesis/schedule/plan-faults.ts'
import { SYSTEMS } from '../../../systems/index.ts'

/** These election algorithms promise nothing under pauses or network faults. */
const NEEDS_RELIABLE_LINKS = ['bully', 'ring']

const CASES = SYSTEMS.flatMap((system) =>
  (system.runtime === 'sim' || system.versions.length === 0 ? [undefined] : system.versions).flatMap((version) =>
    WORKLOADS.filter((workload) => unsupported(workload, system) === undefined).map(({ name }) => ({
      system,
      version,
      workload: name,
    })),
  ),
)

describe.each(CASES)('$system.name $version with the workload $workload', ({ system, version, workload }) => {
  const options: ScenarioOptions = {
    system: system.name,
    workload,
    ...(version === undefined ? {} : { version }),
    // RabbitMQ refuses the workload `log` unless its queues are streams.
    ...(system.name === 'rabbitmq' && workload === 'log' ? { set: ['queue-type=stream'] } : {}),
    // Only Kafka's Java client subscribes.
    ...(workload === 'exactly-once' ? { set: ['client=java'] } : {}),
    nemesis: 'all',
    // The workload `leadership` gets a long run, because its faults come one at a time and each outlasts a lease.
    time: workload === 'leadership' ? '20m' : '120s',
  }

  it.each(
    system.roles
      ? [system.roles.length]
      : [1, 3, 5].filter((nodes) => system.nodes.min <= nodes && nodes <= system.nodes.max),
  )('gets a fault of every supported family from --nemesis all, on %i nodes', (nodes) => {
    const scenario = scenarioFromOptions(system.roles ? options : { ...options, nodes: String(nodes) }, 7)
    const types = scenario.nemeses.map(({ family }) => family)
    const requests = types.map((type) => ({ family: faultFamily(type) }))
    const planned = new Set(
      planFaults(scenario, requests, leaderFactsIn({ ...partsOfScenario(scenario), scenario })).map(
        ({ fault }) => fault.type,
      ),
    )
    expect([...planned].sort()).toEqual([...types].sort())
    expect(types).toContain('kill')
    const ofNetworks = isLocal(system) ? [] : ['partition', 'halves', 'client-cut']
    if (nodes > 1 && !NEEDS_RELIABLE_LINKS.includes(system.name))
      expect(types).toEqual(expect.arrayContaining(['pause', ...ofNetworks]))
  })
})

it.each(SYSTEMS)('--nemesis all finds enough fault families for every setting of $name', (system) => {
  for (const [name, { values }] of Object.entries(system.options))
    for (const value of values) {
      const settings = resolveSettings(system.options, { [name]: value })
      expect(allFamilies(system, { settings, nodes: 3 }).families.length, `${name}=${value}`).toBeGreaterThan(
        NEEDS_RELIABLE_LINKS.includes(system.name) ? 0 : isLocal(system) ? 3 : 5,
      )
    }
})
