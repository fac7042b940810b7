import { describe, expect, it } from 'vitest'
import { nodeNames } from '../../../../harness/core/node-names.ts'
import { ConditionLog } from '../../../../harness/run/drive/conditions.ts'
import { LeaderLog } from '../../../../harness/run/drive/leader-log.ts'

const act = (verb, ...nodes) => ({ port: 'process', do: verb, nodes })
const drop = (grudge, fault = 0) => ({ port: 'links', do: 'drop', fault, grudge })
const lossy = (lossPpm) => ({ port: 'quality', do: 'set', fault: 0, links: { n1: ['n2', 'n3'] }, quality: { lossPpm } })
const onLine = (verb) => ({ port: 'lines', do: verb, nodes: ['n1'], ...(verb !== 'trap' && { fault: 0 }) })
const beside = (...others) => ({
  nodes: 1 + others.length,
  roles: [{ role: 'kv' }, ...others.map((other) => ({ clients: false, ...other }))],
})
const ENSEMBLE = beside({ role: 'zk1' }, { role: 'zk2' }, { role: 'zk3' })

/** The steps begin at 10, 20 and so on, and each takes 5. */
function after(steps, { nodes = 3, roles, leaders = new LeaderLog() } = {}) {
  const log = new ConditionLog(nodeNames(nodes), roles)
  for (const [i, step] of steps.entries()) log.note(step, 10 * i + 10, 10 * i + 15)
  return log.conclude(leaders, 100)
}

describe('the connected majority', () => {
  it.each([
    ['a kill and a pause', '', [act('kill', 'n1'), act('pause', 'n2')]],
    ['the restart of a paused node', 'n1,n2,n3', [act('pause', 'n1'), act('power', 'n1'), act('start', 'n1')]],
    ['the resumption of a dead node', 'n2,n3', [act('kill', 'n1'), act('resume', 'n1')]],
    ['a request to shut down', 'n2,n3', [{ port: 'shutdown', do: 'request', nodes: ['n1'] }]],
    ['a trap for a log line', 'n1,n2,n3', [onLine('trap')]],
    ['the hold of a thread', '', [onLine('hold')]],
    ['the end of a hold', 'n1,n2,n3', [onLine('hold'), onLine('free')]],
    ['a one-way partition', 'n2,n3', [drop({ n1: ['n2', 'n3'] })]],
    ['one cut link', 'n1,n2,n3', [drop({ n1: ['n2'] })]],
    ['one cut link and the kill of the third node', '', [drop({ n1: ['n2'] }), act('kill', 'n3')]],
    [
      'the heal of one of two partitions',
      'n1,n3',
      [drop({ n1: ['n2', 'n3'] }), drop({ n2: ['n1', 'n3'] }, 1), { port: 'links', do: 'restore', fault: 0 }],
    ],
    ['a ring', '', [drop({ n1: ['n3', 'n4'], n2: ['n4', 'n5'], n3: ['n5'] })], { nodes: 5 }],
    ['the kill of half of the nodes', '', [act('kill', 'n1', 'n2')], { nodes: 4 }],
    ['the loss of some packets', 'n1,n2,n3', [lossy(5e5)]],
    ['the loss of all packets', 'n2,n3', [lossy(1e6)]],
    ['a cut between clients and two nodes', 'n3', [{ port: 'clients', do: 'cut', fault: 0, nodes: ['n1', 'n2'] }]],
    ['two full disks', '', [{ port: 'disk', do: 'fill', fault: 0, nodes: ['n1', 'n2'] }]],
    ['a removal and a kill', '', [{ port: 'admin', do: 'members', fault: 0, nodes: ['n1', 'n2'] }, act('kill', 'n1')]],
    [
      'the kill of the only database',
      '',
      [act('kill', 'n3')],
      { roles: [{ role: 'app' }, { role: 'app' }, { role: 'db', clients: false }] },
    ],
    [
      'the kill of one of three services with clients',
      'n1,n2',
      [act('kill', 'n3')],
      { roles: [...'abc'].map((role) => ({ role })) },
    ],
    ['the kill of a service that is not needed', 'n1', [act('kill', 'n2')], beside({ role: 'ui', needed: 'no' })],
    ['the kill of one of three numbered services', 'n1,n3,n4', [act('kill', 'n2')], ENSEMBLE],
    [
      'the kill of a numbered peer without clients',
      'n1,n2',
      [act('kill', 'n3')],
      beside({ role: 'kv2' }, { role: 'kv3' }),
    ],
    ['the kill of two of three numbered services', '', [act('kill', 'n2', 'n3')], ENSEMBLE],
    ['a cut between clients and their only node', '', [{ port: 'clients', do: 'cut', nodes: ['n1'] }], ENSEMBLE],
    ['the cut of one port of one node', 'n2,n3', [{ ...lossy(1e6), tcpPort: 80 }]],
  ])('after %s is [%s]', (_, nodes, steps, cluster = {}) => {
    expect(after(steps, cluster).majorities.at(-1).nodes.join()).toBe(nodes)
  })

  it.each([
    ['a service that may be needed', ['n1'], [act('kill', 'n2')], beside({ role: 'ui', needed: 'unknown' })],
    ['one port', ['n1', 'n2'], [act('kill', 'n3'), { ...lossy(1e6), tcpPort: 80 }], {}],
    ['a service that is needed', undefined, [act('kill', 'n2')], beside({ role: 'db' })],
  ])('that lacks only %s is possibly %j', (_, possibly, steps, cluster) => {
    expect(after(steps, cluster).majorities.at(-1)).toEqual({ timeNs: 10 * steps.length, nodes: [], possibly })
  })

  it('loses a node from the start of its kill to the end of its start, and another during an upgrade', () => {
    const { majorities } = after([act('kill', 'n1'), { port: 'version', do: 'next', fault: 1 }, act('start', 'n1')])
    expect(majorities.map(({ timeNs, nodes }) => `${timeNs}:${nodes.length}`).join(' ')).toBe('0:3 10:2 20:0 25:2 35:3')
  })
})

it('a killed node does not lead until it is seen to do so after its restart', () => {
  const leaders = new LeaderLog()
  for (const timeNs of [1, 18, 40]) leaders.note(timeNs, 'n1')
  expect(after([act('kill', 'n1'), act('start', 'n1')], { leaders }).notLeading).toEqual([
    { node: 'n1', fromNs: 10, toNs: 40 },
  ])
})

it('a timer that stays away is noted as a pause of ordeal', () => {
  const log = new ConditionLog(['n1'])
  for (const timeNs of [1e8, 2.2e8, 9e8, 10e8]) log.noteAwake(timeNs)
  expect(log.conclude(new LeaderLog(), 10e8).pauses).toEqual([{ fromNs: 2.2e8, toNs: 9e8 }])
})
