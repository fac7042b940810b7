/** Drives the conductor and its prober against a store in memory, on a virtual clock. */
import { describe, expect, it } from 'vitest'
import { availability } from '../../../../checkers/availability/availability.ts'
import { compose } from '../../../../checkers/compose.ts'
import { Conductor } from '../../../../harness/conductor/conductor.ts'
import { ClientStarts } from '../../../../harness/run/drive/client-starts.ts'
import { ConditionLog } from '../../../../harness/run/drive/conditions.ts'
import { LeaderLog } from '../../../../harness/run/drive/leader-log.ts'
import { runProgram } from '../../../../harness/run/drive/phases.ts'
import { outageRulesOf, Prober } from '../../../../harness/run/drive/prober.ts'
import { chosenCheckers, factsOfRun } from '../../../../harness/run/judge/run-facts.ts'
import { historyFrom } from '../../../../harness/vitest/given-ops.ts'
import { workloadNamed } from '../../../../harness/workloads/index.ts'
import { MS, NODES } from '../../../support/timed-requests.ts'

function apply(name, items, { f, value }, from) {
  if (f === 'pop') return items.pop() ?? null
  if (f === 'acquire') return items.length === 0 && items.push(true) > 0
  if (f === 'release') return items.pop()
  if (f === 'remove') return items.includes(value) && items.splice(items.indexOf(value), 1).length > 0
  if (f === 'read' && name === 'counter') return items.reduce((sum, each) => sum + each, 0)
  if (f === 'read' && name !== 'plain-register') return [...items]
  if (f === 'dequeue') return items.shift() ?? null
  if (f === 'read') return items.at(-1) ?? null
  if (f === 'cas') return items.at(-1) === value[0] && items.push(value[1]) > 0
  if (f === 'poll') return { from, next: items.length, records: [...items.entries()].slice(from) }
  items.push(value)
  return f === 'send' ? [items.length - 1, value] : null
}

/** During `spanNs`, `harm` may refuse a request ('fail') or lose it ('info'). Returns the verdicts of the limit and of the safety checks. */
function judge(
  name,
  harm,
  maxOutageMs,
  { timeMs = 5000, leader, settings = {}, spanNs = [1e9, 4e9], answerMs = 2 } = {},
) {
  const scenario = {
    concurrency: 3,
    rate: 30,
    seed: 1,
    settings,
    nemeses: [],
    timeMs,
    deadlineMs: 10_000,
    maxOutageMs,
  }
  const subject = { scenario, workload: workloadNamed(name) }
  const log = new ConditionLog(NODES, undefined, outageRulesOf(subject, false))
  const conductor = new Conductor({ ...runProgram(subject, [], NODES), prober: new Prober(subject, NODES, log, false) })
  const [ops, objects, positions] = [[], {}, {}]
  const answer = ({ request, node, worker, process, deadlineMs = scenario.deadlineMs }, nowNs) => {
    objects[request.key] ??= []
    const items = objects[request.key]
    const harmed = nowNs >= spanNs[0] && nowNs < spanNs[1] && harm(request, items)
    const type = node !== (leader ?? node) ? 'fail' : harmed || (answerMs > deadlineMs ? 'info' : 'ok')
    const place = `${process} ${request.key}`
    if (request.f === 'poll' && request.value !== 'next') positions[place] = 0
    const value = type === 'ok' ? apply(name, items, request, positions[place] ?? 0) : request.value
    positions[place] = value?.next ?? positions[place]
    const timeNs = nowNs + (type === 'info' ? deadlineMs : answerMs) * MS
    return { type: 'completed', timeNs, worker, process, completion: { type, value } }
  }
  let events = [{ type: 'tick', timeNs: 0 }]
  while (!conductor.finished) {
    const event = events.sort((a, b) => a.timeNs - b.timeNs).shift()
    const reaction = conductor.handle(event)
    ops.push(...reaction.ops)
    for (const command of reaction.commands) {
      if (command.type === 'invoke') events.push(answer(command, event.timeNs))
      if (command.type === 'nemesis') events.push({ type: 'nemesis-done', timeNs: event.timeNs })
      if (command.type === 'wake-at')
        events = [...events.filter(({ type }) => type !== 'tick'), { ...command, type: 'tick' }]
    }
  }
  const [history, facts] = [historyFrom(ops), { ...factsOfRun(subject), conditions: log.conclude(new LeaderLog(), 0) }]
  const { verdict, reason } = availability.check(history, facts)
  if (verdict === 'unknown') return [reason]
  expect(availability.twin(history, facts).length > 0).toBe(verdict === 'invalid')
  return [
    verdict,
    ...compose(chosenCheckers(subject.workload, facts), history, facts).map(
      (result) => result.reason ?? result.verdict,
    ),
  ]
}

describe('probes decide an outage of 3 s to within 0.3 s, and leave the safety checks valid,', () => {
  const changes = ({ f, value }, items) => f === 'write' || (f === 'cas' && value[0] === items.at(-1))
  it.each([
    ['if every request is lost', 'plain-queue', () => 'info'],
    ...['counter', 'plain-set', 'stack', 'list', 'lock'].map((name) => [`in the workload ${name}`, name, () => 'info']),
    ['if only dequeues succeed', 'plain-queue', ({ f }) => f === 'enqueue' && 'fail'],
    ['if only reads and refused compare-and-sets succeed', 'plain-register', (...given) => changes(...given) && 'fail'],
    ['if one topic loses its sends', 'log', ({ f, key }) => f === 'send' && key === 'k1' && 'info'],
    ['if one topic loses its polls', 'log', ({ f, key }) => f === 'poll' && key === 'k1' && 'info'],
    ['if the outage outlasts the main phase', 'plain-register', () => 'fail', { timeMs: 1500 }],
    ['if only durability is checked', 'plain-register', () => 'info', { settings: { check: 'durability' } }],
    ['if followers always refuse', 'plain-register', () => 'info', { leader: 'n2' }],
  ])('%s', (_, workload, harm, options) => {
    expect(judge(workload, harm, 2700, options)[0]).toBe('invalid')
    expect(new Set(judge(workload, harm, 3300, options))).toEqual(new Set(['valid']))
  })
})

it('a store that answers more slowly than most probes wait keeps a generous limit', () => {
  expect(judge('list', () => false, 8000, { answerMs: 1200 })[0]).toBe('valid')
})

it('a store is not blamed for probes that never work, unless the workload waits too', () => {
  const refusesProbes = ({ key }) => key.startsWith('probe') && 'fail'
  expect(judge('list', refusesProbes, 2000, { spanNs: [0, Infinity] })[0]).toMatch(/^only probes went unserved/)
  expect(judge('list', () => 'info', 2000, { spanNs: [0, Infinity] })[0]).toBe('invalid')
})

it('probes on fresh keys do not hide that all of the workload’s keys are stuck', () => {
  const refusesWorkload = ({ key }) => !key.startsWith('probe') && 'fail'
  expect(judge('list', refusesWorkload, 2000)[0]).toMatch(/although probes succeeded/)
  expect(judge('list', refusesWorkload, 3300)[0]).toBe('valid')
})

it('a workload drops the inherited probes that do not fit its schema', () => {
  const list = workloadNamed('list')
  const workload = { ...list, schema: { ...list.schema, append: list.schema.read } }
  expect(outageRulesOf({ workload, scenario: {} }, false).probed).toEqual([{ of: 'read' }])
})

it('a replaced client is allowed the measured time of a start', () => {
  const log = new ConditionLog(NODES, undefined)
  let nowMs = 0
  const starts = new ClientStarts(log, () => nowMs * MS)
  for (const [process, tookMs] of [2000, 9000, 100].entries()) {
    starts.noteOpened(0)
    nowMs += tookMs
    starts.noteOutcome({ worker: 0, process }, true)
  }
  expect(log.conclude(new LeaderLog(), 0).startingUntilNs).toEqual({ 0: 2000 * MS, 1: 4500 * MS, 2: 11_100 * MS })
})

it('an exit that no fault explains is recorded, and it excuses nothing', () => {
  const log = new ConditionLog(NODES, undefined)
  log.note({ port: 'process', do: 'kill', nodes: ['n1'] }, 1e9, 2e9)
  const { exits, majorities } = log.conclude(new LeaderLog(), 9e9, [{ node: 'n2', timeNs: 1.5e9 }])
  expect(exits.map(({ node }) => node)).toEqual(['n2'])
  expect(majorities.at(-1).nodes).toEqual(['n2', 'n3'])
})
