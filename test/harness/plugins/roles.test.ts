/** Tests systems and attached clusters whose nodes have roles, from the definition to the faults of a run. */
import { describe, expect, it } from 'vitest'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'
import { PluginError } from '../../../harness/core/errors.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { parseScenario } from '../../../harness/core/scenario.ts'
import { addParts } from '../../../harness/plugins/add-parts.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import type { SystemDefinition } from '../../../harness/plugins/system-definition.ts'
import { checkScenario } from '../../../harness/scenario/check-scenario.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import {
  type RunningCluster,
  type ScenarioOptions,
  scenarioFromOptions,
} from '../../../harness/scenario/scenario-options.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { planFaults } from '../../../nemesis/schedule/plan-faults.ts'

const DEFINITION: SystemDefinition = {
  name: 'shop',
  image: 'store:1',
  port: 7100,
  roles: {
    store: { nodes: 3 },
    worker: {
      nodes: 1,
      clients: false,
      image: { dockerfile: '/shop/worker/Dockerfile' },
      start: () => ({ command: ['work'] }),
    },
  },
  start: ({ nodes }, { role = '' }) => ({ command: ['serve', role, ...nodes.map((node) => `${node.role}`)] }),
  client: commandClient(['true']),
}
const SHOP = defineSystem(DEFINITION)
addParts([SHOP], 'the test')

const [STORE, WORKER] = [{ role: 'store' }, { role: 'worker', clients: false } as const]
const ROLES = [STORE, STORE, STORE, WORKER]
const NODES: readonly NodeAddress[] = ROLES.map((role, i) => ({ name: `n${i + 1}`, address: '127.0.0.1', ...role }))

describe('a system definition with roles', () => {
  it('starts each node with its role’s start(), or else with the system’s', () => {
    const plan = { run: 'r', nodes: NODES, settings: {} }
    const commands = NODES.map((node) => SHOP.container(plan, node).command.join(' '))
    expect(commands).toEqual([...Array(3).fill('serve store store store store worker'), 'work'])
    expect(SHOP).toMatchObject({
      nodes: { min: 4, max: 4 },
      roles: ROLES,
      ownImage: 'store:1',
      roleImages: { worker: { dockerfile: '/shop/worker/Dockerfile' } },
    })
  })

  it('checks the readiness of a node without clients only with its role’s own `ready`', async () => {
    const asked: string[] = []
    const ready = (whose: string) => async () => void asked.push(whose)
    const { store, worker } = { store: { nodes: 3 }, worker: { nodes: 1, clients: false } }
    const plain = defineSystem({ ...DEFINITION, ready: ready('all'), roles: { store, worker } })
    const own = defineSystem({ ...DEFINITION, roles: { store, worker: { ...worker, ready: ready('worker') } } })
    for (const system of [plain, own]) await system.ready({ name: 'n4', address: '127.0.0.1', ...WORKER }, 10)
    await plain.ready({ name: 'n1', address: '127.0.0.1', ...STORE }, 10)
    expect(asked).toEqual(['worker', 'all'])
  })

  it.each([
    [{ roles: { store: { nodes: 0 } } }, 'roles.store.nodes: '],
    [{ roles: { store: { nodes: 1, client: false } } }, 'client'],
    [{ roles: { leader: { nodes: 1 } } }, 'roles.leader: any name but those of targets: one, '],
    [{ roles: { 'My store': { nodes: 1 } } }, 'small letters'],
    [{ roles: { worker: { nodes: 1, clients: false } } }, 'roles: clients must call at least one role'],
    [{ nodes: { min: 1, max: 3 } }, 'nodes: leave it out'],
    [{ leader: 'n1' }, 'leader: '],
  ])('with the mistake %j is refused', (part, message) => {
    const define = () => defineSystem({ ...DEFINITION, ...part } as unknown as SystemDefinition)
    expect(define).toThrow(PluginError)
    expect(define).toThrow(message)
  })

  it.each<readonly [string, SystemDefinition['leader'], string | undefined]>([
    ['that names a node', async ([first]) => first?.name, 'n1'],
    ['that rejects', () => Promise.reject(new Error('no answer')), undefined],
    ['that hangs', () => new Promise(() => {}), undefined],
  ])('handles a leader() function %s', async (_, leader, name) => {
    const system = defineSystem({ ...DEFINITION, ...(leader && { leader }) })
    expect(await system.leader?.(NODES, 20, {})).toBe(name)
  })
})

describe('a scenario whose nodes have roles', () => {
  const made = (options: ScenarioOptions) => scenarioFromOptions({ system: 'shop', ...options }, 1)

  it('has the definition’s nodes, and creates clients only for the roles that have clients', () => {
    const scenario = made({ nemesis: 'kill:worker,kill:store', concurrency: '2n' })
    expect(scenario).toMatchObject({
      nodes: 4,
      roles: ROLES,
      concurrency: 6,
      nemeses: [
        { family: 'kill', target: 'one', role: 'worker' },
        { family: 'kill', target: 'one', role: 'store' },
      ],
    })
    expect(parseScenario(JSON.parse(JSON.stringify(scenario)))).toEqual(scenario)
    const replay = replayCommand(scenario)
    expect(replay).toContain(' --nemesis kill:worker,kill:store --pace adaptive --concurrency 6 ')
  })

  it('aims its faults at each requested role in turn', () => {
    const rolesHit = (nemesis: string) => {
      const scenario = made({ nemesis, time: '60s' })
      const requests = scenario.nemeses.map((request) => ({ ...request, family: faultFamily(request.family) }))
      return planFaults(scenario, requests, { hasLeader: false }).map(({ fault }) => fault.role)
    }
    expect(rolesHit('kill:worker,kill:store').slice(0, 4)).toEqual(['worker', 'store', 'worker', 'store'])
    expect(new Set(rolesHit('kill:worker,pause:one'))).toEqual(new Set(['worker', undefined]))
  })

  it.each<readonly [ScenarioOptions, string, string]>([
    [{ nemesis: 'kill:wroker' }, 'UNKNOWN_TARGET', 'one, minority, majority, leader, all, follower, store, worker'],
    [{ nodes: '5' }, 'NODES_OF_ROLES', 'Leave out --nodes'],
  ])('is refused with the options %j', (options, code, hint) => {
    expect(() => made(options)).toThrow(expect.objectContaining({ code, hint: expect.stringContaining(hint) }))
  })

  it('is refused if it names an unknown role, or if its roles differ from the definition’s', () => {
    const scenario = made({})
    const aimed = { ...scenario, nemeses: [{ family: 'kill', target: 'one' as const, role: 'cache' }] }
    expect(() => checkScenario(aimed, partsOfScenario(aimed))).toThrow(
      expect.objectContaining({ code: 'UNKNOWN_TARGET' }),
    )
    expect(() => checkScenario({ ...scenario, roles: [...ROLES].reverse() }, partsOfScenario(scenario))).toThrow(
      expect.objectContaining({ code: 'ROLES' }),
    )
    expect(() => parseScenario({ ...scenario, nemeses: [{ family: 'kill', role: 'worker' }] })).toThrow('a role needs')
  })

  it('keeps the roles of an attached cluster in its replay command', () => {
    const running: RunningCluster = { attached: { containers: ['a-1', 'a-2', 'a-3', 'w-1'] }, roles: ROLES }
    const scenario = scenarioFromOptions({ system: 'etcd', nemesis: 'kill:worker' }, 1, new Map(), running)
    expect(scenario).toMatchObject({ nodes: 4, ...running, nemeses: [{ target: 'one', role: 'worker' }] })
    expect(replayCommand(scenario)).toContain(
      ' --nemesis kill:worker --pace adaptive --attach a-1,a-2,a-3 --others w-1 ',
    )
  })
})
