import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { plan } from '../../../harness/contracts/plan.ts'
import { crashPointsPlan } from '../../../harness/core/crash-points.ts'
import { effectRulesOf } from '../../../harness/core/eventually.ts'
import { eventBridgeDoubts, eventBridgeRecord, whyUnfinished } from '../../../harness/observers/eventbridge.ts'
import { resolveTargets } from '../../../harness/run/drive/resolve-targets.ts'
import { withStandIn } from '../../../harness/runtime/docker/compose/eventbridge.ts'
import { checkCrashPoints } from '../../../harness/scenario/check-crash-points.ts'
import { drawSchedule } from '../../../harness/scenario/check-scenario.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { rehearse } from '../../../nemesis/interpreter/rehearse.ts'
import { eventBridgeRows } from '../../../reports/eventbridge.ts'
import { etcd } from '../../../systems/etcd/system.ts'

describe('a compose project with the image ordeal/eventbridge', () => {
  const BUS = { image: 'ordeal/eventbridge' }

  it('gives every other service the endpoint and dummy credentials in place of its own', () => {
    const own = { AWS_ACCESS_KEY_ID: 'own', AWS_SESSION_TOKEN: 'own', AWS_PROFILE: 'own', AWS_ENDPOINT_URL_SQS: 'own' }
    const environment = { ...own, AWS_REGION: 'eu-west-1', PORT: '80' }
    const { app } = withStandIn({ services: { app: { environment }, bus: BUS } }, 7).services
    expect(app.environment).toEqual({
      PORT: '80',
      AWS_ENDPOINT_URL: 'http://ordeal-eventbridge:4566',
      AWS_REGION: 'eu-west-1',
      AWS_DEFAULT_REGION: 'eu-west-1',
      AWS_ACCESS_KEY_ID: 'dummy',
      AWS_SECRET_ACCESS_KEY: 'dummy',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_CONFIG_FILE: '/dev/null',
      AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    })
    expect(app.depends_on).toEqual({ bus: { condition: 'service_healthy' } })
  })

  it('gives the stand-in the seed and its switches, and never restarts it', () => {
    const given = { ...BUS, restart: 'always', 'x-ordeal': { without: ['replays', 'delays'] } }
    const { bus } = withStandIn({ services: { bus: given } }, 7).services
    expect(bus.image).toMatch(/^ordeal\/eventbridge:5/)
    expect(bus.command).toEqual(expect.arrayContaining(['--seed=7', '--without=replays,delays']))
    expect(bus.restart).toBeUndefined()
  })

  it.each([
    [undefined, []],
    [{ default: { aliases: ['aws'] }, back: null }, ['aws']],
  ])('gives the stand-in on the networks %j a name that botocore accepts', (networks, own) => {
    const { app, event_bus: bus } = withStandIn({ services: { app: {}, event_bus: { ...BUS, networks } } }, 7).services
    const { hostname } = new URL(app.environment.AWS_ENDPOINT_URL)
    expect(hostname).toMatch(/^[a-z-]+$/)
    expect(bus.networks.default.aliases).toEqual([...own, hostname])
  })

  it('leaves any other project as it is', () => {
    const config = { services: { app: { image: 'ordeal/eventbridge-client', environment: { AWS_PROFILE: 'own' } } } }
    expect(withStandIn(config, 7)).toBe(config)
  })

  it.each([
    [{ bus: { ...BUS, scale: 2 } }, '2 containers have the image'],
    [{ bus: { ...BUS, 'x-ordeal': { without: ['replay'] } } }, "'replay'"],
    [{ bus: BUS, app: { 'x-ordeal': { without: ['replays'] } } }, 'the service app has x-ordeal.without'],
  ])('refuses %j', (services, words) => {
    expect(() => withStandIn({ services }, 7)).toThrow(words)
  })
})

describe('the faults of a run with the stand-in', () => {
  const nodes = ['n1', 'n2', 'n3']
  const roles = [{ role: 'bus', standIn: true }, { role: 'orders' }, { role: 'db' }]
  const scenario = { ...scenarioFromOptions({ nemesis: 'kill', nodes: '3' }, 1), roles }
  const family = (type) => faultFamily(type)
  const rehearsed = (step) => rehearse([plan([step])], { nodes, roles, hasLeader: false, seed: 1, family })

  it.each([
    ['kill', ['n2', 'n3']],
    ['power', ['n2', 'n3']],
    ['cpu', ['n2', 'n3']],
    ['partition', nodes],
  ])('take all to mean, for %s, the nodes %j', (type, hit) => {
    expect(resolveTargets(scenario, nodes, [family(type)])({ type, target: 'all' }, undefined, 1, [])).toEqual(hit)
  })

  it('spare it in a plan too, unless they cut its links', () => {
    expect(rehearsed({ kill: 'all' }).steps[0].nodes).toEqual(['n2', 'n3'])
    expect(rehearsed({ kill: 'db' }).steps[0].nodes).toEqual(['n3'])
    expect(rehearsed({ isolate: 'bus' }).steps[0].nodes).toEqual(['n1'])
  })

  it('are refused if they would kill it by name', () => {
    const named = { ...scenario, nemeses: [{ family: 'kill', role: 'bus' }] }
    expect(() => drawSchedule({ ...partsOfScenario(named), scenario: named }, [family('kill')])).toThrow(
      'kill cannot hit bus',
    )
    expect(() => rehearsed({ kill: 'bus' })).toThrow('kill cannot hit the stand-in')
    const points = [crashPointsPlan('crash-points:bus')]
    expect(() => checkCrashPoints({ ...scenario, nemeses: [] }, etcd, points)).toThrow('cannot kill bus')
  })
})

describe('the verdict of a run with the stand-in', () => {
  const call = (f, value, result = value) => [
    { process: 0, type: 'invoke', f, value },
    { process: 0, type: 'ok', f, value: result },
  ]
  const FINAL = { process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } }
  const ops = [...call('add', 17), FINAL, ...call('add', 9), ...call('read', null, [9]), ...call('read', null, [9])]
  const history = historyFrom(ops.map((op, i) => ({ ...op, time: i * 1e9 })))
  const line = (what, order) => ({ what, detail: JSON.stringify({ id: order + 8, order }) })
  const journal = [line('accepted', 170), line('accepted', 9), line('delivered', 9), line('failed-entry', 17)]
  const ACTED = { published: 3, hits: { 'failed-entries': 1 } }
  const END = { ...ACTED, journal, held: 0, unread: {}, idleMs: 10_000, sinceLastOpMs: 100 }

  function judged(end) {
    const effects = effectRulesOf({ quiet: '1s' })
    const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: true, effects, unfinished: whyUnfinished(end) }
    return compose(['eventually'], history, facts)
  }

  it.each([
    [{}, 'invalid', undefined],
    [{ unread: { dead: 1 } }, 'invalid', undefined],
    [{ held: 1 }, 'unknown', expect.stringContaining('still held a message')],
    [{ idleMs: 50 }, 'unknown', expect.stringContaining('still handling messages')],
  ])('calls a missing input, after the end %j, %s', (more, verdict, reason) => {
    const [result] = judged({ ...END, ...more })
    expect([result.verdict, result.reason]).toEqual([verdict, reason])
  })

  it.each([
    [[], ['accepted no event']],
    [[line('accepted', 9)], ['delivered no event']],
    [journal, []],
  ])('doubts a run with the journal %j for the reasons %j', (lines, reasons) => {
    expect(eventBridgeDoubts(eventBridgeRecord({ ...END, journal: lines }, history, []))).toMatchObject(
      reasons.map((words) => ({ verdict: 'unknown', reason: expect.stringContaining(words) })),
    )
  })

  it.each([
    [{ published: 0, hits: { delays: 0 } }, ['no event was published in the main phase']],
    [{ hits: { delays: 0, replays: 0 } }, ["none of the stand-in's behaviours hit"]],
    [{ hits: { reordering: 1 } }, ["none of the stand-in's behaviours hit"]],
    [{ hits: { reordering: 1 }, journal: [...journal, line('overtaken', 9)] }, []],
    [{ hits: { delays: 1, replays: 0 } }, []],
    [{ hits: {} }, []],
  ])('doubts a run with deliveries and %j for the reasons %j', (more, reasons) => {
    expect(eventBridgeDoubts(eventBridgeRecord({ ...END, ...more }, history, []))).toMatchObject(
      reasons.map((words) => ({ verdict: 'unknown', reason: expect.stringContaining(words) })),
    )
  })

  it('names the behaviours that never hit', () => {
    const eventBridge = eventBridgeRecord({ ...END, hits: { delays: 0, duplicates: 2, replays: 0 } }, history, [])
    expect(eventBridgeRows({ eventBridge })).toContainEqual({ label: 'untested', text: 'delays and replays never hit' })
  })

  it.each([
    [['failed-entry'], 'failed-entry'],
    [['failed-entry', 'accepted', 'delivered'], undefined],
    [['failed-entry', 'accepted', 'dropped'], 'dropped'],
    [['accepted', 'dead-lettered'], 'dead-lettered'],
  ])('takes the fate of a lost input with the lines %j to be %s', (lines, fate) => {
    const end = { ...END, journal: [line('dropped', 170), ...lines.map((what) => line(what, 17))] }
    const [result] = judged(end)
    const anomalies = [{ name: 'duplicate-effect', ops: [3] }, ...result.anomalies]
    expect(eventBridgeRecord(end, history, [{ ...result, anomalies }]).fateOfFirstLost).toBe(fate)
  })

  it('comes with what the stand-in did, to all events and to those of the first bad input', () => {
    const end = { ...END, unread: { dead: 2 } }
    const rows = eventBridgeRows({ eventBridge: eventBridgeRecord(end, history, judged(end)) })
    expect(rows.map(({ text }) => text)).toEqual([
      "your code against EventBridge's documented contract, and not AWS",
      '2 accepted, 1 failed in status 200',
      'with order=17: 1 failed in status 200; with id=17: 1 accepted, 1 delivered',
      'messages in queues that no service read: 2 in dead',
    ])
  })
})
