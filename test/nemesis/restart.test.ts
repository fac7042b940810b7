import { describe, expect, it } from 'vitest'
import { parsePlanText } from '../../harness/plugins/plan-file.ts'
import { withStartsAfterCommands } from '../../harness/runtime/docker/ports/command-order.ts'
import { knownFamily } from '../../nemesis/index.ts'
import { rehearse } from '../../nemesis/interpreter/rehearse.ts'
import { givenUpBySteps } from '../../reports/given-up.ts'
import { systemNamed } from '../../systems/lookup.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']

function stepsOf(text, roles) {
  const plan = parsePlanText(text, 'plan.yaml').read([])
  const { steps } = rehearse([plan], { nodes: NODES, roles, hasLeader: true, seed: 1, family: knownFamily })
  return steps.map(({ text, nodes }) => `${text}: ${nodes}`)
}

describe('a restart', () => {
  it('takes a stopped node over, and leaves the fault in force on its other nodes', () => {
    expect(stepsOf('[{ kill: [n1, n2] }, { restart: n1, set: { fsync: "off" } }, { heal: all }]')).toEqual([
      'kill n1 and n2: n1,n2',
      'restart n1 with set fsync=off: n1',
      'heal restart: n1',
      'heal kill: n2',
    ])
  })

  it('ends no fault that does more than keep the node down', () => {
    expect(stepsOf('[{ isolate: n1 }, { restart: n1 }, { heal: all }]').at(-1)).toBe('heal partition: n1')
  })
})

it('a server starts only after the commands on its data have ended, whereas other servers do not wait', async () => {
  const [started, repair] = [[], Promise.withResolvers()]
  const ports = withStartsAfterCommands({
    perform: async (step) => (step.do === 'run' ? repair.promise : started.push(...step.nodes)),
  })
  void ports.perform({ port: 'inside', do: 'run', nodes: ['n1'] })
  const starts = ['n1', 'n2'].map((node) => ports.perform({ port: 'process', do: 'start', nodes: [node] }))
  await starts[1]
  repair.resolve()
  await starts[0]
  expect(started).toEqual(['n2', 'n1'])
})

it('a plan finds the controllers and the brokers of a cluster, whatever their services are called', () => {
  const roles = NODES.map((role, i) => ({ role: `service-${role}`, ...(i >= 2 && { kind: 'controller' }) }))
  const steps = stepsOf('[{ pause: controllers }, { pause: brokers }, { kill: { role: controller, count: 2 } }]', roles)
  expect(steps.map((step) => step.split(': ')[1])).toEqual([
    'n3,n4,n5',
    'n1,n2',
    expect.stringMatching(/^n[34],n[45]$/),
  ])
})

it.each([
  ['etcd', { set: { 'server.force-new-cluster': true } }, 'a forced new cluster'],
  ['etcd', { args: ['--force-new-cluster'] }, 'a forced new cluster'],
  ['etcd', { env: { ETCD_FORCE_NEW_CLUSTER: 'true' } }, 'a forced new cluster'],
  ['etcd', { set: { 'server.force-new-cluster': false } }, undefined],
  ['etcd', { command: ['etcdutl', 'snapshot', 'restore', 'a.db'] }, 'a cluster that is restored'],
  ['etcd', { command: ['etcdctl', 'snapshot', 'save', 'a.db'] }, undefined],
  ['rabbitmq', { command: 'rabbitmqctl stop_app && rabbitmqctl reset' }, 'a reset'],
  ['kafka', { set: { 'unclean-election': 'on' } }, 'an unclean election'],
])('on %s, a step with %j gives up a guarantee by %s', (system, parameters, effect) => {
  const faults = [{ type: 'restart', nodes: ['n1'], parameters, phases: { planned: 3e9, verified: 4e9 } }]
  const [first] = givenUpBySteps({ declared: systemNamed(system), faults })
  const sentence = expect.stringContaining(`The step restart on n1 at 3.0 s gave up a guarantee by design: ${effect}`)
  expect(first?.sentence).toEqual(effect && sentence)
})
