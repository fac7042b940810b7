import { describe, expect, it } from 'vitest'
import { nodesLedBy } from '../../../harness/core/roles.ts'
import { lookForLeader } from '../../../harness/execute/look-for-leader.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { scheduleForFoundLeader } from '../../../harness/run/schedule-of.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'

const NODES = ['n1', 'n2', 'n3']
const own = defineSystem({ name: 'own', image: 'own', port: 1, client: () => ({}) })
const planned = async (options) =>
  (await loadRunPreparer({ system: 'own', ownSystems: [own], ...options })).prepareOffline(1)

async function usesLeader(run, leader) {
  const cluster = { nodes: NODES, isLeaderInferred: true, leader: async () => leader }
  const listener = { signal: new AbortController().signal, onMessage: () => {} }
  return 'leader' in (await lookForLeader(cluster, run, listener, { ifSilent: 0, ifTalking: 0, ifNeeded: 0 }))
}

describe('a run of a store without a leader function', () => {
  it.each(['kill:leader', 'pause:follower', 'failover'])('can use %s only if a leader shows', async (nemesis) => {
    const run = await planned({ nemesis })
    expect(await usesLeader(run, 'n2')).toBe(true)
    await expect(usesLeader(run, undefined)).rejects.toMatchObject({ code: 'IMPOSSIBLE_FAULT' })
  })

  it('is refused before the start if it needs the leader of two nodes', async () => {
    await expect(planned({ nemesis: 'kill:leader', nodes: '2' })).rejects.toMatchObject({ code: 'IMPOSSIBLE_FAULT' })
  })

  it('aims its default faults at a leader that shows, and waits a third of its time for a failover', async () => {
    const run = await planned({ time: '30s' })
    expect([await usesLeader(run, 'n2'), await usesLeader(run, undefined)]).toEqual([true, false])
    const [first] = scheduleForFoundLeader({ ...run, runtime: { kind: 'containers', hasLeader: true } })
    expect(first).toMatchObject({ fault: { target: 'leader' }, awaitsFailoverNs: 10e9 })
  })

  it.each([{ attached: { containers: NODES } }, { pace: undefined }, { nemeses: [{ family: 'packet' }] }])(
    'keeps its faults with %o',
    async (change) => {
      const run = await planned({})
      expect(await usesLeader({ ...run, scenario: { ...run.scenario, ...change } }, 'n2')).toBe(false)
    },
  )

  it('has followers although each member is a service of its own', () => {
    const roles = [{ role: 'kv1' }, { role: 'kv2' }, { role: 'metrics', clients: false }]
    expect(nodesLedBy(NODES, roles, 'n1')).toEqual(['n1', 'n2'])
  })
})
