import { expect, it } from 'vitest'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { parseScenario } from '../../../harness/core/scenario.ts'
import { resolveTargets } from '../../../harness/run/drive/resolve-targets.ts'
import { possibleFamilies } from '../../../harness/scenario/possible-families.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { members } from '../../../nemesis/families/members.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { systemNamed } from '../../../systems/lookup.ts'

const scenario = (options: ScenarioOptions) =>
  scenarioFromOptions({ system: 'etcd', nemesis: 'upgrade', ...options }, 1)

it('an upgrade run keeps its target version in the scenario and in the replay command', () => {
  expect(replayCommand(parseScenario(scenario({ upgradeTo: '3.6.17' })))).toContain('--upgrade-to 3.6.17')
})

it.each<[ScenarioOptions, string]>([
  [{}, 'needs a second version'],
  [{ version: '3.7.4', upgradeTo: '3.7.4' }, 'needs a second version'],
  [{ upgradeTo: '9' }, "version of etcd: '9'"],
  [{ upgradeTo: '3.5.36' }, 'one minor version at a time'],
  [{ upgradeTo: '3.7.4', nemesis: 'kill' }, 'has no effect'],
  [{ upgradeTo: '3.7.4', image: 'mine' }, 'in a named version'],
  [{ system: 'raft-kv' }, 'cannot upgrade raft-kv'],
])('refuses an upgrade with %j', (options, message) => {
  expect(() => scenario(options)).toThrow(message)
})

it('lets changes of members and an upgrade follow each other', () => {
  expect(scenario({ upgradeTo: '3.7.4', nemesis: 'upgrade,members' }).nemeses).toHaveLength(2)
})

it('allows membership changes only on a cluster that ordeal starts itself', () => {
  const own = scenario({ nemesis: 'members' })
  expect(possibleFamilies(own, etcd).families).toEqual([members])
  expect(possibleFamilies({ ...own, attached: { containers: ['a'] } }, etcd).families).toEqual([])
})

it.each([
  ['etcd', ['n2', 'n3']],
  ['raft-kv', ['n2', 'n3']],
])('on %s, after n1 was removed from the cluster, killing all nodes hits %j', (system, hit) => {
  const resolve = resolveTargets(
    scenario({ system, nemesis: 'members,kill' }),
    ['n1', 'n2', 'n3'],
    [members, kill],
    systemNamed(system),
  )
  const planned = { id: 0, atNs: 0, durationNs: 1, fault: { type: 'members', target: 'one', parameters: {} } } as const
  expect(
    resolve({ type: 'kill', target: 'all', parameters: {} }, undefined, 1, [{ planned, family: members, hit: ['n1'] }]),
  ).toEqual(hit)
})
