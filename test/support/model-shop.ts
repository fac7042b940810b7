/** Runs `--nemesis crash-points` under fake timers on a model of a shop, and judges the history as a real run does. */
import { vi } from 'vitest'
import { compose } from '../../checkers/compose.ts'
import { crashPointsPlan } from '../../harness/core/crash-points.ts'
import { servicesOf, withDamage } from '../../harness/core/results/crash-points.ts'
import { linksOf } from '../../harness/core/traffic.ts'
import { withBlame } from '../../harness/execute/finished-run.ts'
import { AsyncHost } from '../../harness/run/drive/async-host.ts'
import { judge } from '../../harness/run/judge/judge.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { historyFrom } from '../../harness/vitest/given-ops.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { cut } from '../../nemesis/families/cut.ts'
import { kill } from '../../nemesis/families/kill.ts'
import { PlanRunner } from '../../nemesis/interpreter/runner.ts'
import { SCENARIO } from './simulate.ts'

const NAMES = ['orders', 'billing', 'db', 'broker']
const nodeOf = (service) => `n${NAMES.indexOf(service) + 1}`
const nameOf = (node) => NAMES[Number(node.slice(1)) - 1]
const TICK_MS = 100

const SHOP = {
  ...SCENARIO,
  nodes: NAMES.length,
  roles: NAMES.map((role) => ({ role })),
  workload: 'eventually',
  settings: { quiet: '200ms' },
  nemeses: [],
}

/**
 * Orders wait while any fault is in force. `harm` maps a crash, such as 'orders>broker orders', to how often the waiting orders are
 * then billed. `faultFreeLoss` is the number of an order that is lost without any fault. After `hangsAt` kills, no order is billed.
 * The kill with the number `slowAt` takes a second, in which more orders pile up. `late` maps a link to the number of kills after
 * which it is first used.
 */
export async function searched(item, options = {}) {
  const { timeMs, links = ['orders db', 'orders broker', 'billing db', 'billing broker'] } = options
  const scenario = { ...SHOP, ...options.scenario }
  vi.useFakeTimers({ now: 0 })
  try {
    const shop = modelShop(links, options)
    const failures = []
    const host = new AsyncHost({
      cluster: shop.cluster,
      nowNs,
      record: shop.fault,
      fail: (error) => failures.push(error),
    })
    const runner = new PlanRunner(host, {
      hasLeader: false,
      seed: 1,
      family: (type) => (options.families ?? [cut, kill]).find((each) => each.type === type),
      timeNs: (timeMs ?? 1) * 1e6,
      untilPlansEnd: timeMs === undefined,
      stallNs: options.stallNs,
      application: { services: servicesOf(scenario), consumers: 1 },
    })
    runner.start([crashPointsPlan(item)], [])
    const doing = new Set()
    while (nowNs() < runner.endNs && failures.length === 0) {
      for (const op of shop.tick(true)) runner.note(op)
      doing.add(runner.search.doing)
      await vi.advanceTimersByTimeAsync(TICK_MS)
    }
    host.spawn(healAll(runner))
    await vi.advanceTimersByTimeAsync(TICK_MS)
    if (failures.length > 0) throw failures[0]
    shop.ops.push({ process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' }, time: nowNs() })
    for (let i = 0; i < (options.finalTicks ?? 8); i++) shop.tick(i === 0, vi.advanceTimersByTime(TICK_MS))
    const history = historyFrom(shop.ops)
    const checked = compose(['eventually'], history, runFacts(scenario, workloadNamed('eventually')))
    const record = judge(scenario, history, [...checked, runner.log.result()], {
      ...{ versions: {}, startedAt: 'unknown', leftOut: [], replay: 'ordeal run', steps: runner.log.steps },
      links: linksOf(await shop.cluster.traffic(), servicesOf(scenario)),
      crashPoints: withDamage(runner.search.points, []),
    })
    return {
      record: withBlame(record, history, workloadNamed('eventually')),
      history,
      done: shop.done,
      harmed: shop.harmed,
      doing: [...doing],
    }
  } finally {
    vi.useRealTimers()
  }
}

function nowNs() {
  return Date.now() * 1e6
}

function* healAll(runner) {
  for (const heal of (yield* runner.stop()).values()) yield* heal
}

function modelShop(links, { harm = {}, faultFreeLoss, hangsAt = Infinity, slowAt, silent, late = {} }) {
  const [ops, done, harmed, waiting, billed] = [[], [], [], [], []]
  const traffic = links.map((link) => link.split(' ')).map(([from, to]) => ({ from, to, sent: 0, answered: 0 }))
  let [stall, dead, kills, orders] = ['', '', 0, 0]
  const perform = async (step) => {
    if (step.do === 'drop') {
      const [to, [from]] = Object.entries(step.grudge).find(([, senders]) => senders.length > 0)
      stall = `${nameOf(from)}>${nameOf(to)}`
    }
    if (step.do === 'kill') {
      if (kills + 1 === slowAt) await new Promise((resolve) => setTimeout(resolve, 1000))
      dead = nameOf(step.nodes[0])
      kills += 1
      const times = harm[`${stall} ${dead}`] ?? 1
      if (times !== 1) harmed.push([...waiting])
      waiting.push(...waiting.splice(0).flatMap((order) => Array(times).fill(order)))
    }
    const how = step.reset ? ' with reset' : step.passesHandshakes ? ' except handshakes' : ''
    done.push(`${step.do} ${step.port === 'links' ? stall : dead}${how}`)
    if (step.do === 'restore') stall = ''
    if (step.do === 'start') dead = ''
  }
  const call = (f, value, result) => [
    { process: 0, node: 'n1', key: 'k', type: 'invoke', f, value, time: nowNs() },
    { process: 0, node: 'n1', key: 'k', type: 'ok', f, value: result, time: nowNs() },
  ]
  const tick = (adds) => {
    for (const link of traffic) {
      if (kills < (late[`${link.from} ${link.to}`] ?? 0)) continue
      link.sent += 1
      if (`${link.to}>${link.from}` !== silent) link.answered += 1
    }
    if (stall + dead === '' && kills < hangsAt) billed.push(...waiting.splice(0))
    if (adds && ++orders !== faultFreeLoss) waiting.push(orders)
    const added = [...(adds ? call('add', orders, orders) : []), ...call('read', null, [...billed])]
    ops.push(...added)
    return added
  }
  const cluster = {
    nodes: NAMES.map(nodeOf),
    ports: { perform, measure: async () => ({ holds: true, detail: null }) },
    ready: async () => {},
    traffic: async () =>
      traffic.map(({ from, to, ...counts }) => ({ caller: nodeOf(from), callee: nodeOf(to), port: 1, ...counts })),
  }
  const fault = (f, value) => ops.push({ process: 'nemesis', type: 'info', f, value, time: nowNs() })
  return { cluster, tick, fault, ops, done, harmed }
}
