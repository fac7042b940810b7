import { describe, expect, it } from 'vitest'
import type { Target } from '../../../../harness/core/faults/fault.ts'
import { Random } from '../../../../harness/core/random.ts'
import type { Scenario } from '../../../../harness/core/scenario.ts'
import { resolveTargets } from '../../../../harness/run/drive/resolve-targets.ts'
import { scenarioFromOptions } from '../../../../harness/scenario/scenario-options.ts'
import { clientCut } from '../../../../nemesis/families/client-links.ts'
import { clock } from '../../../../nemesis/families/clock.ts'
import { kill } from '../../../../nemesis/families/kill.ts'
import { partition } from '../../../../nemesis/families/partition.ts'
import { pause } from '../../../../nemesis/families/pause.ts'
import { chooseNodes } from '../../../../nemesis/interpreter/node-choice.ts'
import { resolveTarget } from '../../../../nemesis/targets.ts'
import type { InForce } from '../../../../nemesis/tasks/nemesis-script.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']
const FAMILIES = [kill, partition, clock, clientCut]
const planned = (type: string, target: Target) => ({ type, target, parameters: { direction: 'both' } })
const inForceOn = (family: InForce['family'], hit: readonly string[]): InForce => ({
  family,
  hit,
  planned: { id: 0, atNs: 0, durationNs: 1, fault: planned(family.type, 'minority') },
})
const killed = (...hit: readonly string[]) => inForceOn(kill, hit)
const paused = (...hit: readonly string[]) => inForceOn(pause, hit)

/**
 * Chooses nodes for a fault's target, such as `minority`, a hundred times while the given faults are active. Returns
 * every node that was chosen.
 */
function hits(
  scenario: Scenario,
  type: string,
  target: Target,
  inForce: readonly InForce[],
  role?: string,
): readonly string[] {
  const resolve = resolveTargets(scenario, NODES, FAMILIES)
  const fault = { ...planned(type, target), ...(role !== undefined && { role }) }
  const all = Array.from({ length: 100 }, () => resolve(fault, 'n5', 1, inForce) ?? [])
  return [...new Set(all.flat())].sort()
}

describe('the choice of nodes for a fault', () => {
  const inTurn = scenarioFromOptions({ nemesis: 'all', nodes: '5' }, 1)
  const beyond = scenarioFromOptions({ nemesis: 'all', nodes: '5', beyondPromises: true }, 1)
  const named = scenarioFromOptions({ nemesis: 'partition', nodes: '5' }, 1)
  const out = [paused('n1', 'n2')]

  it('keeps disabling faults within one minority, and aims other faults at the remaining nodes', () => {
    expect(hits(inTurn, 'partition', 'one', out)).toEqual(['n1', 'n2'])
    expect(hits(inTurn, 'clock', 'one', out)).toEqual(['n3', 'n4', 'n5'])
    expect(hits(inTurn, 'partition', 'one', [])).toEqual(NODES)
  })

  it('never cuts off a dead node', () => {
    for (const scenario of [named, inTurn, beyond]) {
      const resolve = resolveTargets(scenario, NODES, FAMILIES)
      for (const target of ['one', 'minority'] as const) {
        const hit = Array.from({ length: 50 }, () => resolve(planned('partition', target), 'n5', 1, [killed('n1')]))
        expect([...new Set(hit.flat())].sort()).toEqual(['n2', 'n3', 'n4', 'n5'])
      }
    }
  })

  it('is not restricted with --beyond-promises', () => {
    expect(hits(beyond, 'partition', 'one', out)).toEqual(NODES)
  })

  it('stays within the named role, and picks followers only from the role of the leader', () => {
    const roles = ['worker', 'worker', 'store', 'store', 'store'].map((role) => ({ role }))
    for (const scenario of [named, inTurn, beyond]) {
      expect(hits({ ...scenario, roles }, 'kill', 'one', [], 'worker')).toEqual(['n1', 'n2'])
      expect(hits({ ...scenario, roles }, 'clock', 'one', [], 'worker')).toEqual(['n1', 'n2'])
      expect(hits({ ...scenario, roles }, 'kill', 'follower', [])).toEqual(['n3', 'n4'])
      expect(hits({ ...scenario, roles }, 'kill', 'all', [])).toEqual(NODES)
    }
    const limited = { ...inTurn, roles }
    expect(hits(limited, 'kill', 'one', [killed('n3', 'n4')], 'worker')).toEqual(['n1', 'n2'])
    expect(hits(limited, 'partition', 'one', [paused('n3')])).toEqual(['n1', 'n2', 'n3'])
    expect(hits(limited, 'kill', 'one', [killed('n1', 'n2')], 'store')).toEqual(['n3', 'n4', 'n5'])
    expect(hits(limited, 'kill', 'one', [killed('n1', 'n2', 'n3')], 'store')).toEqual(['n3'])
  })

  it('is restricted to nodes that clients call, if the fault disturbs client traffic', () => {
    const roles = NODES.map((_, i) => (i < 2 ? { role: 'worker', clients: false as const } : { role: 'store' }))
    for (const scenario of [named, inTurn]) {
      expect(hits({ ...scenario, roles }, 'client-cut', 'one', [])).toEqual(['n3', 'n4', 'n5'])
      expect(hits({ ...scenario, roles }, 'kill', 'one', [])).toEqual(NODES)
    }
  })

  it('ignores the active faults if the run has only one fault family', () => {
    const resolve = resolveTargets(named, NODES, FAMILIES)
    const random = Random.stream(1, 'targets')
    for (const target of ['one', 'minority', 'majority', 'leader', 'all', 'one'] as const)
      expect(resolve(planned('partition', target), 'n5', 1, out)).toEqual(resolveTarget(target, NODES, 'n5', random))
  })
})

describe('a cluster with brokers, controllers and a dashboard', () => {
  const nodes = ['b1', 'b2', 'b3', 'c1', 'c2', 'c3', 'ui']
  const kinds = { c: { kind: 'controller', clients: false }, u: { kind: 'bystander', clients: false } }
  const roles = nodes.map((role) => ({ role, ...kinds[role[0]] }))
  const resolve = resolveTargets({ seed: 1, roles }, nodes, FAMILIES)
  const initialsOf = (choose) =>
    [
      ...new Set(
        Array.from({ length: 50 }, () =>
          choose()
            .map(([initial]) => initial)
            .join(''),
        ),
      ),
    ].sort()

  it.each([
    ['one', ['b', 'c']],
    ['minority', ['bc']],
    ['majority', ['bbcc']],
  ])('gives the target %s the same meaning in random faults and in plans', (target, initials) => {
    const context = { nodes, roles, names: new Map(), faulty: [], random: Random.stream(1, 'plan') }
    expect(initialsOf(() => resolve(planned('kill', target), 'b1', 1, []))).toEqual(initials)
    expect(initialsOf(() => chooseNodes(target, context))).toEqual(initials)
  })

  it('loses its dashboard only to a fault that names it, or that cuts every link', () => {
    expect(resolve(planned('kill', 'all'), 'b1', 1, [])).toEqual(nodes.slice(0, -1))
    expect(resolve({ ...planned('kill', 'one'), role: 'ui' }, 'b1', 1, [])).toEqual(['ui'])
    expect(resolve(planned('partition', 'all'), 'b1', 1, [])).toEqual(nodes)
  })
})

it('kills the server first, then each service that no client calls, and then any service', () => {
  const nodes = ['kv', 'mail', 'worker']
  const roles = nodes.map((role) => ({ role, ...(role !== 'kv' && { clients: false, needed: 'unknown' }) }))
  const runs = Array.from({ length: 20 }, (_, seed) => {
    const resolve = resolveTargets({ seed, roles, attached: { compose: 'compose.yaml' } }, nodes, FAMILIES)
    return [1, 2, 3, 4].flatMap((id) => resolve(planned('kill', 'one'), undefined, id, []))
  })
  expect(new Set(runs.map(([first]) => first))).toEqual(new Set(['kv']))
  expect(new Set(runs.map((hit) => hit.slice(1, 3).join()))).toEqual(new Set(['mail,worker', 'worker,mail']))
  expect(new Set(runs.map((hit) => hit[3]))).toEqual(new Set(nodes))
})

it("skips a fault on the clients' links that is aimed at a leader which no client calls", () => {
  const roles = NODES.map((_, i) => (i < 2 ? { role: 'proxy' } : { role: 'data', clients: false }))
  const scenario = { ...scenarioFromOptions({ nodes: '5' }, 1), roles }
  expect(['leader', 'follower'].map((target) => hits(scenario, 'client-cut', target, []))).toEqual([[], []])
})
