import { describe, expect, it } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { timelineOf } from '../../../harness/scenario/timeline.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { planFaults } from '../../../nemesis/schedule/plan-faults.ts'

const restarts = (options, running) =>
  scenarioFromOptions(options, 1, undefined, running).nemeses.some(({ target }) => target === 'all')
const promising = (promised, faults, settings = []) => ({
  promises: [{ guarantee: 'durability', citation: 'README', promised, faults, settings }],
})

function scheduleOf(options, seed, facts) {
  const scenario = scenarioFromOptions(options, seed)
  const requests = scenario.nemeses.map(({ family, target }) => ({ family: faultFamily(family), target }))
  return planFaults(scenario, requests, { hasLeader: false, ...facts })
}

describe('the default faults', () => {
  it.each([
    ['declares data', {}, true],
    ['promises to tolerate kills', promising('promised', ['kill']), true],
    ['withholds a promise under other settings', promising('not promised', ['kill'], ['log=memory']), true],
    ['declares no data', { start: () => ({}) }, false],
    ['has a node without data', { start: (_, { name }) => ({ data: name === 'n3' ? [] : ['/data'] }) }, false],
    ['withholds a promise under kills', promising('not promised', ['kill']), false],
    ['tolerates only other faults', promising('promised', ['partition']), false],
  ])('decide on a restart of all nodes for a definition that %s', (_, fields, expected) => {
    const start = () => ({ data: ['/data'] })
    const system = defineSystem({ name: 'own', image: 'own', port: 1, client: () => ({}), start, ...fields })
    expect(restarts({ system: 'own', ownSystems: [system] })).toBe(expected)
  })

  it('have no such restart in a short run, or on attached containers', () => {
    expect(restarts({ system: 'etcd' })).toBe(true)
    expect(restarts({ system: 'etcd', time: '20s' })).toBe(false)
    expect(restarts({ system: 'raft-kv' })).toBe(true)
    expect(restarts({ system: 'etcd' }, { attached: { containers: ['a', 'b', 'c'] } })).toBe(false)
  })

  it.each(['etcd', 'raft-kv'])('kill and pause a single node of %s', (system) => {
    const types = scheduleOf({ system, nodes: '1' }, 1).map(({ fault }) => fault.type)
    expect(new Set(types)).toEqual(new Set(['kill', 'pause']))
  })

  it.each([
    ['3', false],
    ['5', true],
  ])('on %s nodes let a partition overlap a kill: %s', (nodes, expected) => {
    const faults = scheduleOf({ system: 'etcd', nodes, time: '5m' }, 1)
    expect(faults.some(({ atNs, durationNs }, i) => faults[i + 1]?.atNs < atNs + durationNs)).toBe(expected)
  })

  it('include a long partition for an election whose leader is unknown', () => {
    const faults = scheduleOf({ system: 'etcd', time: '25s' }, 1, { isElection: true })
    expect(faults.find(({ fault }) => fault.type === 'partition').durationNs).toBe(6e9)
  })

  it('restart all nodes after two failovers, with no other fault in force', () => {
    for (let seed = 1; seed <= 50; seed++) {
      const scenario = scenarioFromOptions({ system: 'etcd', time: '30s' }, seed)
      const requests = scenario.nemeses.map(({ family, target }) => ({ family: faultFamily(family), target }))
      const [first, second, restart, next] = planFaults(scenario, requests, { hasLeader: true, failsOver: true })
      expect([first, second, restart].map(({ fault }) => fault.target)).toEqual(['leader', 'leader', 'all'])
      expect(restart).toMatchObject({ id: 2, fault: { type: 'kill' }, awaitsRecoveryNs: expect.any(Number) })
      expect(next?.atNs ?? Infinity).toBeGreaterThan(restart.atNs + restart.durationNs)
    }
  })
})

const NOTE = 'kill:all: it is a default fault only with a --time of at least 30s'

it.each([
  [{ system: 'etcd', time: '29s' }, [NOTE]],
  [{ system: 'etcd', time: '30s' }, []],
  [{ system: 'etcd', time: '29s', nemesis: 'kill,partition' }, []],
  [{ system: 'etcd', time: '29s', nodes: '1' }, []],
  [{ system: 'raft-kv', time: '29s' }, [NOTE]],
])('a run with the options %j and its dry run leave out %j', async (options, expected) => {
  const run = (await loadRunPreparer(options)).prepareOffline(1)
  expect([run.leftOut ?? [], timelineOf(run).leftOut]).toEqual([expected, expected])
})
