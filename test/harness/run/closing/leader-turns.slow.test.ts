/** At the end of a run each node leads in turn, so that a damaged follower shows although it never led during the faults. */
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { phaseMarks, shownHistory } from '../../../../harness/core/history/before-closing.ts'
import { run } from '../../../../harness/index.ts'
import { addParts } from '../../../../harness/plugins/add-parts.ts'
import { Epilogue } from '../../../../harness/run/closing/epilogue.ts'
import { LeaderTurns } from '../../../../harness/run/closing/leader-turns.ts'
import { portsNeeded } from '../../../../harness/run/ports-needed.ts'
import { readRunHistory } from '../../../../harness/run/store/reader.ts'
import { workloadNamed } from '../../../../harness/workloads/index.ts'
import { faultFamily } from '../../../../nemesis/index.ts'
import { diagnosisOf } from '../../../../reports/diagnosis/diagnosis.ts'
import { chartData } from '../../../../reports/html/charts/chart-data.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { sickSystem } from '../../../support/sick-store/hosts.ts'
import { opaque } from '../../../support/sick-store/raft-kv.ts'

const OPTIONS = { nodes: 3, nemesis: '{at: 1s, kill: n3, for: 1s}', time: '3s', rate: 30, seed: 1, recoveryTime: '8s' }
const NAMED = 'after ordeal had made n3 the leader'
const FAILS = { type: 'fail', value: null, error: { code: 'BROKEN', message: 'the replica is broken' } }

let systems = 0
async function runOn(damage, options, changes) {
  const system = { ...opaque(`opaque-${++systems}`, damage), ...changes }
  addParts([system], import.meta.filename)
  const { record, directory } = await run({ ...OPTIONS, ...options, system: system.name, out: temporaryFolder() })
  const { history } = readRunHistory(join(directory, 'history.jsonl'))
  return {
    record,
    directory,
    history: shownHistory(history, record.results),
    verdict: record.verdict,
    leaders: phaseMarks(history).flatMap(({ value }) => value.leader ?? []),
    anomalies: record.results.flatMap(({ anomalies }) => anomalies),
    notChecked: (record.notChecked ?? []).filter((sentence) => sentence.includes('own')),
  }
}

const onFirstKey = (change) => (request, answer, ledMs) =>
  request.f.startsWith('read') && request.key === 'k0' ? change(answer, ledMs) : undefined
const inTransactions = (change) => (_, statements) =>
  statements.map(([f, key, value]) => [f, key, f === 'r' && key < 10 && value !== null ? change(value) : value])
const forgets = onFirstKey(() => [0, null])
const STALE = { workload: 'set', settings: { reads: 'serializable' } }

/** Returns the changes to a store by which `rewrite` may replace each of its answers. It also gets whether the node leads. */
function answering(rewrite) {
  const { step: inner } = opaque('inner')
  const rewritten = (effect, { role }) =>
    effect.type === 'reply'
      ? { ...effect, completion: rewrite(effect.completion, role.type === 'leader') ?? effect.completion }
      : effect
  return {
    step(before, event, context) {
      const { state, effects } = inner(before, event, context)
      return { state, effects: effects.map((effect) => rewritten(effect, state)) }
    },
  }
}

describe('a correct store', () => {
  it.each(['register', 'set', 'fenced-lock', 'append', 'rw-register', 'bank', 'long-fork'])(
    'is valid with the workload %s, after each node has led',
    async (workload) => {
      const { verdict, leaders, notChecked } = await runOn(undefined, { workload })
      expect([verdict, leaders.toSorted(), notChecked]).toEqual(['valid', ['n1', 'n2', 'n3'], []])
    },
  )

  it('has a turn for each of five nodes', async () => {
    const { verdict, leaders } = await runOn(undefined, { nodes: 5 })
    expect([verdict, leaders.toSorted()]).toEqual(['valid', ['n1', 'n2', 'n3', 'n4', 'n5']])
  })

  it('keeps a leader that a client calls, if followers refuse and some node has no client', async () => {
    const refusing = answering(({ value }, leads) => (leads ? undefined : { ...FAILS, type: 'info', value }))
    const { verdict, leaders, notChecked } = await runOn(undefined, { concurrency: 1, seed: 2 }, refusing)
    expect([verdict, leaders]).toEqual(['valid', ['n1']])
    expect(notChecked).toEqual(['n2', 'n3'].map((node) => expect.stringMatching(`${node}'s own .* --concurrency`)))
  })

  it('is valid if its client reports a lock that is taken as a failure', async () => {
    const failing = answering(({ value }) => (value?.applied === false ? FAILS : undefined))
    const options = { workload: 'fenced-lock', deadline: '300ms' }
    const { verdict, leaders, record } = await runOn(undefined, options, failing)
    expect([verdict, leaders.length]).toEqual(['valid', 3])
    expect(record.notChecked).toContainEqual(expect.stringMatching(/cannot tell whether the old key 'k\d+' is stuck/))
  })

  it('has the same history, leaders and outages as without the turns', async () => {
    const figuresOf = ({
      directory,
      record: { leaders, leaderChanges, effort, service, conditions, faults, counts },
    }) => ({
      history: readFileSync(join(directory, 'history.jsonl'), 'utf8'),
      ...{ leaders, leaderChanges, effort, service, conditions, faults, counts },
    })
    const options = { nemesis: 'kill:leader', time: '8s', maxOutage: '6s' }
    const skipped = await runOn(undefined, { ...options, skipLeaderTurns: true })
    const turned = await runOn(undefined, options)
    expect([skipped.leaders, turned.leaders.length]).toEqual([[], 3])
    expect(figuresOf(turned)).toEqual(figuresOf(skipped))
  })
})

describe('a follower that never led during the faults', () => {
  it.each([
    ['register', 'lost-write', forgets],
    ['register', 'garbage-read', onFirstKey(([revision]) => [revision, 777_777])],
    ['set', 'lost-element', onFirstKey(([revision, items]) => [revision, items.slice(1)])],
    ['append', 'lost-write', inTransactions((items) => items.slice(0, -1))],
    ['rw-register', 'lost-write', inTransactions(() => null)],
    ['bank', 'lost-write', inTransactions(() => null)],
  ])('is found in the workload %s by a %s, which names it', async (workload, name, damage) => {
    const { verdict, anomalies, record, history } = await runOn(damage, { workload })
    expect(record.leaders.map(({ leader }) => leader)).not.toContain('n3')
    expect(verdict).toBe('invalid')
    expect(anomalies).toContainEqual(expect.objectContaining({ name, cause: expect.stringContaining(NAMED) }))
    expect(diagnosisOf(record, history).headline).toMatch(name === 'garbage-read' ? /nobody/ : /^The replicas differ/)
    expect(record.confirmation.twin.filter(({ opinion }) => opinion !== 'agrees')).toEqual([])
  })

  it('is found again when the folder is checked, and the cuts count as no outage', async () => {
    const { directory, record } = await runOn(forgets)
    const { exitCode, stdout } = await ordealHere(['check', directory])
    expect([exitCode, stdout.replace(/\s+/g, ' ')]).toEqual([1, expect.stringContaining(NAMED)])
    expect(record.service.outages).toEqual((await runOn()).record.service.outages)
  })

  it('is found although the run was cut off later, and the torn file is named', async () => {
    const { directory } = await runOn(forgets)
    appendFileSync(join(directory, 'closing.jsonl'), '{"index":')
    const { exitCode, stderr } = await ordealHere(['check', directory])
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('closing.jsonl is torn')])
  })

  it('gets time to catch up if reads may be stale', async () => {
    const lateFor = (ms) => onFirstKey(([revision, items], ledMs) => [revision, items.slice(ledMs < ms ? 1 : 0)])
    expect(await runOn(lateFor(4_000), STALE)).toMatchObject({ anomalies: [], notChecked: [] })
    expect((await runOn(lateFor(Infinity), STALE)).anomalies).toMatchObject([{ name: 'lost-element' }])
  })

  it('keeps that time if some of its reads fail meanwhile', async () => {
    const late = onFirstKey(([revision, items], ledMs) =>
      ledMs > 500 && ledMs < 3_000 ? FAILS : [revision, items.slice(ledMs < 4_000 ? 1 : 0)],
    )
    expect(await runOn(late, STALE)).toMatchObject({ anomalies: [], notChecked: [] })
  })

  it.each([
    ['register', onFirstKey(() => FAILS)],
    ['append', ({ value }) => (value.every(([f]) => f === 'r') ? { ...FAILS, value } : undefined)],
  ])('is behind in the workload %s if it cannot return an acknowledged key as the leader', async (workload, damage) => {
    const { verdict, record } = await runOn(damage, { workload })
    const sentence = expect.stringMatching(/n3 still could not return the acknowledged key '\w+' after a wait of \d+ s/)
    expect(verdict).toBe('unknown')
    expect(record.doubts).toEqual([{ code: 'replica-behind', sentence, lastError: 'the replica is broken' }])
  })

  it('passes if its reads fail for less than the recovery time', async () => {
    const failsAtFirst = onFirstKey((_, ledMs) => (ledMs < 4_000 ? FAILS : undefined))
    expect(await runOn(failsAtFirst)).toMatchObject({ verdict: 'valid', notChecked: [] })
  })

  it('is not blamed if it no longer commits either', async () => {
    const stops = ({ f, value }, _, ledMs) =>
      f === 'read' || ledMs > 2_000 ? { ...FAILS, type: 'info', value } : undefined
    const { record, notChecked } = await runOn(stops)
    expect(notChecked).toContainEqual(expect.stringContaining("n3's own replica, because some reads failed"))
    expect(record.doubts ?? []).not.toContainEqual(expect.objectContaining({ code: 'replica-behind' }))
  })

  it('must agree with the final reads in the end, even where the checkers ask only for losses', async () => {
    const differs = onFirstKey(([revision, items]) => [revision + 1_000, items])
    const reasonsWith = async (options) => (await runOn(differs, { ...STALE, ...options })).record.reasons.join()
    expect(await reasonsWith({})).toContain("n3 still differed from the final reads on 'k0'")
    // The writes that wait for the paused node have unknown outcomes, so they may commit after the final reads.
    expect(await reasonsWith({ nemesis: '{at: 0s, pause: n3, for: 2s}', deadline: '300ms' })).not.toContain('differed')
  })

  it("does not pass if only a user's own checker would judge it", async () => {
    const result = { checker: 'lenient', verdict: 'valid', anomalies: [], stats: {} }
    const checker = { name: 'lenient', summary: 'accepts all', anomalies: {}, applies: () => true, check: () => result }
    addParts([checker, { ...workloadNamed('register'), name: 'own', checkers: ['lenient'] }], import.meta.filename)
    const { record } = await runOn(forgets, { workload: 'own' })
    expect(record.reasons).toEqual([expect.stringContaining("n3 still differed from the final reads on 'k0'")])
    expect((await runOn(undefined, { workload: 'own' })).verdict).toBe('valid')
  })

  it('is drawn as the leader while it gives the wrong answer', async () => {
    const { record, history } = await runOn(forgets)
    const { leaders, witnesses, phases } = chartData(record, history, [], () => 0, record.durationNs)
    const { atNs } = witnesses[0]
    const leading = leaders.filter(({ spans }) => spans.some(({ fromNs, toNs }) => fromNs <= atNs && atNs <= toNs))
    expect(leading.map(({ node }) => node)).toEqual(['n3'])
    expect(phases.map(({ name }) => name).join()).toBe('main,recovery,final,last checks')
    expect(chartData({ ...record, leaders: undefined }, history, [], () => 0, record.durationNs).leaders).toEqual([])
  })
})

it('a majority that commits nothing in a turn has stood still, although the heal would cure it', async () => {
  const { step: inner } = opaque('inner')
  let isStalled = false
  function step(before, event, context) {
    if (isStalled && event.type === 'request') return { state: before, effects: [] }
    const next = inner(before, event, context)
    if (context.node === 'n3') isStalled = next.state.role.type === 'leader'
    return next
  }
  const { verdict, record } = await runOn(undefined, {}, { step })
  const sentence = expect.stringMatching(
    /^in the turn of n3 to lead, n3 and n\d committed no write for \d+ s, although/,
  )
  expect([verdict, record.doubts[0]]).toMatchObject(['unknown', { code: 'standstill', sentence }])
})

it('a key does not pass if it is stuck until the turns change the leader', async () => {
  const { step: inner } = opaque('inner')
  let [isStuck, isFreed] = [false, false]
  function step(before, event, context) {
    isStuck ||= context.life > 1
    const { f, key, value } = event.body ?? {}
    if (isStuck && !isFreed && event.type === 'request' && key === 'k0' && f !== 'read')
      return { state: before, effects: [{ type: 'reply', request: event.request, completion: { ...FAILS, value } }] }
    const next = inner(before, event, context)
    isFreed ||= context.node === 'n3' && next.state.role.type === 'leader'
    return next
  }
  const { record, leaders } = await runOn(undefined, {}, { step })
  expect([record.reasons, leaders.length]).toEqual([[expect.stringContaining("a write to the old key 'k0'")], 3])
})

describe('a replica is listed as not checked', () => {
  it.each([
    ['if the user switches the step off', forgets, { skipLeaderTurns: true }, '--skip-leader-turns'],
    ['if the number of voters is even', forgets, { nodes: 4 }, 'an odd number of voters'],
    [
      'if it takes no write as the leader',
      ({ value }) => ({ ...FAILS, type: 'info', value }),
      {},
      "n3's own replica, because n3 and n1 committed no write",
    ],
  ])('%s', async (_, damage, options, why) => {
    const { verdict, notChecked } = await runOn(damage, options)
    expect([verdict, notChecked]).toEqual(['valid', [expect.stringContaining(why)]])
  })
})

it('a compose project can be cut although its run only kills, unlike containers that were already running', () => {
  const portsOf = (attached) => portsNeeded({ families: [faultFamily('kill')], scenario: { attached } })
  expect([portsOf({ compose: {} }), portsOf({})]).toEqual([['process', 'links'], ['process']])
})

it.each([
  ['in a run without faults', { nemesis: 'none' }, {}],
  ['in a store that does not fail over', {}, { failsOver: () => false }],
  ['if the reads cannot be repeated', { workload: 'watch' }, {}],
])('no node is made to lead %s', async (_, options, changes) => {
  expect(await runOn(undefined, options, changes)).toMatchObject({ verdict: 'valid', leaders: [], notChecked: [] })
})

it("the result says so if a user's store may have a leader that the run does not know", () => {
  const system = { ...sickSystem('list', {}).system, runtime: 'containers' }
  const workload = workloadNamed('list')
  const subject = { system, workload, scenario: { nodes: 3, concurrency: 3, nemeses: [], settings: {} } }
  const nodes = ['n1', 'n2', 'n3']
  const leaders = { nodes, hasLeader: false, canCutLinks: true }
  const epilogue = new Epilogue(subject, workload.closing.writeTo, { called: nodes, leaders, recoveryNs: 1e9 })
  epilogue.note({ process: 'nemesis', f: 'kill', value: { phase: 'applied' } })
  Array.from(epilogue.run())
  expect(epilogue.notChecked).toEqual([expect.stringContaining('because it knew no leader')])
})

it('no turn counts if the measurement does not confirm its cut', () => {
  const parts = {
    *leader() {
      yield { ask: 'leader' }
      return { leader: 'n1' }
    },
    nodes: ['n1', 'n2', 'n3'],
    votersWith: () => ['n1', 'n2', 'n3'],
    workersAt: () => [0],
    recoveryNs: 1e9,
  }
  const turns = new LeaderTurns(parts, undefined)
  for (const _ of turns.run(undefined)) while (!turns.task.next({ measurement: { holds: false } }).done);
  expect(turns.notChecked).toEqual(Array(3).fill(expect.stringMatching(/a cut around n\d and n\d was not confirmed/)))
})

it('calls no side a connected majority if one of its servers is down, and then ends the turns', () => {
  const parts = {
    nodes: ['n1', 'n2', 'n3'],
    votersWith: () => ['n1', 'n2', 'n3'],
    workersAt: () => [0],
    *leader() {
      return yield { ask: 'leader' }
    },
    recoveryNs: 1e9,
  }
  let nowNs = 0
  const writes = {
    unusedKey: () => 'k',
    *send() {
      nowNs += 1e9
      return { isServed: false, nowNs: yield }
    },
  }
  const answerTo = ({ node }) => ({ leader: 'n2', measurement: { holds: true }, hasCrashed: node === 'n1' })
  const turns = new LeaderTurns(parts, writes)
  const stages = turns.run(undefined)
  while (!stages.next(nowNs).done)
    for (let asked = turns.task.next(); !asked.done; ) asked = turns.task.next(answerTo(asked.value))
  expect([turns.doubt, nowNs]).toEqual([undefined, 1e9])
  expect(turns.notChecked).toEqual(Array(3).fill(expect.stringContaining('because n1 was down')))
})
