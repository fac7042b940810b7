import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../../harness/contracts/options.ts'
import type { DirectedScenario, Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import * as steps from '../../../../harness/contracts/script-steps.ts'
import { isClientOp, isFaultOp, isPhaseOp } from '../../../../harness/core/history/op.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { runSimulatedAttempt } from '../../../../harness/run/attempt/simulated-attempt.ts'
import { startSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'
import { pause } from '../../../../nemesis/families/pause.ts'
import { tryJunit } from '../../../../reports/guarantees-junit.ts'
import { scriptReport } from '../../../../reports/html/script/page.ts'
import { guaranteesText } from '../../../../reports/text/guarantees.ts'
import { systemNamed } from '../../../../systems/lookup.ts'

const system = systemNamed('raft-kv')
const LOAD = { workload: 'register', rate: 100, concurrency: 6 }
const FORM = { name: 'only', nodes: 3, by: 'packets', summary: 'a sample' } as const

const FREEZE = { ...pause, type: 'freeze', parameters: { gapMs: { min: 0, max: 100, help: 'The gap.' } } }

type Options = Partial<DirectedScenario> & { readonly bug?: string }

function attempt(script: (context: ScriptContext) => Script, { bug = 'none', ...fields }: Options = {}) {
  const scenario = { name: 'sample', summary: 'a sample', forms: [FORM], functions: [], script, ...fields }
  const settings = resolveSettings(system.options, { bug })
  const spec = {
    format: 1,
    scenario: 'sample',
    form: 'only',
    system: 'raft-kv',
    settings,
    nodes: 3,
    seed: 1,
    attempt: 1,
  }
  const finished = runSimulatedAttempt({
    scenario,
    system,
    spec: { ...spec, ...(fields.load && { load: LOAD }) },
    cluster: startSimCluster(system, { nodes: 3, settings, seed: 1 }),
    logged: () => undefined,
    startedAt: new Date(0),
    versions: {},
    replay: '',
  })
  const { history } = finished.evidence
  const ops = [...history.ops()]
  const [, recovery, final] = ops.filter(isPhaseOp).map(({ index }) => index)
  const changes = ops.filter(isFaultOp).filter(({ value }) => value.phase === 'applied' || value.phase === 'healed')
  const text = ({ f, value }) => `${value.phase} ${f} ${value.nodes}`
  return {
    record: recordOf(finished),
    history,
    ops,
    faults: changes.filter(({ index }) => index < recovery).map(text),
    healedAtEnd: changes.filter(({ index }) => index > recovery).map(text),
    finalReads: ops.slice(final).filter((op) => isClientOp(op) && op.type === 'ok'),
  }
}

function* write({ t }: ScriptContext, key = 'k', value = 1) {
  const leader = yield* t.choose('leader')
  yield* steps.succeed(leader.node, { f: 'write', key, value }, 5_000)
  return leader
}

function* failover(context: ScriptContext): Script {
  const { t } = context
  const leader = yield* t.isolate(yield* write(context, 'own'))
  yield* steps.invoke(leader.node, { f: 'write', key: 'own', value: 2 }, 500)
  yield* t.kill(leader, { after: '500ms' })
  yield* t.choose(t.leader({ not: leader }))
  yield* t.wait('500ms')
}

describe('the verbs of plans in a script', () => {
  it('heal the faults of commands, and leave nothing for the end of the attempt', () => {
    const { faults, healedAtEnd } = attempt(function* ({ t }) {
      yield* steps.kill('n1')
      yield* steps.cut({ n2: ['n3'] })
      yield* steps.pause('n3')
      yield* t.heal('n1')
      yield* t.heal('partition')
      yield* t.healAll()
    })
    expect(faults.slice(3)).toEqual(['healed kill n1', 'healed partition n2', 'healed pause n3'])
    expect(healedAtEnd).toEqual([])
  })

  it('have their faults ended by commands, node by node', () => {
    const { faults, healedAtEnd } = attempt(function* ({ t }) {
      yield* t.kill(['n1', 'n2'])
      yield* t.isolate('n3')
      yield* steps.start('n2')
      yield* steps.cut({})
    })
    expect(faults).toEqual(['applied kill n1,n2', 'applied partition n3', 'healed kill n2', 'healed partition n3'])
    expect(healedAtEnd).toEqual(['healed kill n1'])
  })

  it('keep their cut in force when a command replaces its own', () => {
    const { record } = attempt(function* (context) {
      const { t } = context
      const leader = yield* t.isolate(yield* write(context))
      const [a, b] = context.nodes.filter((node) => node !== leader.node)
      yield* steps.cut({ [a]: [b] })
      yield* steps.cut({ [b]: [a] })
      const { completion } = yield* steps.invoke(leader.node, { f: 'write', key: 'k', value: 2 }, 200)
      expect(completion.type).toBe('info')
    })
    expect(record.stopped).toBeUndefined()
  })

  it('see an event that happened before the script asked for it', () => {
    let seen = ''
    attempt(function* ({ t }) {
      yield* steps.kill('n2')
      yield* steps.sleep(100)
      seen = (yield* t.until('exit', { within: '1s' })).node
    })
    expect(seen).toBe('n2')
  })

  it('run in the background, react to the script’s operations, and are waited for', () => {
    const { faults, record } = attempt(function* (context) {
      yield* context.t.pause('n3', { when: { operation: { f: 'write', type: 'ok' } }, for: '2s', background: true })
      yield* write(context)
    })
    expect([faults, record.outcome]).toEqual([['applied pause n3', 'healed pause n3'], 'held'])
  })

  it('take a family of the user', () => {
    const { faults } = attempt(function* ({ t }) {
      yield* t.fault(FREEZE, 'n1', { for: '1s', gap: '100ms' })
    })
    expect(faults).toEqual(['applied freeze n1', 'healed freeze n1'])
  })

  it.each([
    [
      'a trigger never fires',
      (t) => t.until('exit', { within: '1s' }),
      /verbs-and-load.test.ts:\d+: the trigger .* never fired/,
    ],
    ['a trigger in the background never fires', (t) => t.on('exit', () => t.wait('1s')), /never fired/],
    ['a step is late', (t) => t.kill('n1', { at: '1s' }), /was due at 1 s and began 2\.\d+ s late/],
    ['a step outlasts the attempt', (t) => t.wait('1h'), /took more than 180000 ms/],
  ])('make the attempt not reached if %s', (_, step, reason) => {
    const { record } = attempt(function* (context) {
      yield* context.t.pause(yield* write(context), { for: '3s' })
      yield* step(context.t)
    })
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'unknown', stopped: expect.stringMatching(reason) })
  })

  it.each([
    ['a misspelt node', (t) => t.kill('leadr'), /leadr/],
    ['a family that the cluster lacks', (t) => t.cpu('n1'), /needs CPU limits/],
    ['a parameter outside its declared range', (t) => t.fault(FREEZE, 'n1', { gap: '1s' }), /to 100ms, but got 1s/],
    ['a verb without yield*', (t) => t.kill('n1') && t.wait('1s'), /never executed/],
  ])('are refused for %s, instead of being tried again', (_, step, message) => {
    const script = function* ({ t }) {
      yield* step(t)
    }
    expect(() => attempt(script)).toThrow(
      expect.objectContaining({ code: 'PLAN_MISTAKE', message: expect.stringMatching(message) }),
    )
  })
})

describe('a scenario without facts', () => {
  it('holds after every node has answered for the key that it wrote', () => {
    const { record, finalReads } = attempt(failover)
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid' })
    expect(finalReads.map(({ node, key }) => `${node} ${key}`)).toEqual(['n1 own', 'n2 own', 'n3 own'])
  })

  it('has a picture of its faults, with the links that a verb has cut', () => {
    const { record, history, faults } = attempt(failover)
    const leader = faults[0].at(-1)
    const frames = scriptReport(record, history).match(/<figcaption>.*?<svg.*?>/g)
    const [cut, killed] = ['a partition cut off', 'ordeal killed'].map((text) =>
      frames.find((each) => each.includes(text)),
    )
    expect(cut.match(/n\d–n\d/g).map((link) => link.includes(leader))).toEqual([true, true])
    expect(killed).toContain(`n${leader} (crashed)`)
    expect(frames.at(-1)).not.toMatch(/Cut links|crashed/)
  })

  it('is violated if a checker rejects the history, and its page begins with the anomaly', () => {
    const { record, history } = attempt(failover, { bug: 'ack-on-leader-write' })
    expect(record).toMatchObject({ outcome: 'violated', verdict: 'invalid' })
    const [top] = scriptReport(record, history).split('What was proved')
    expect(top).toContain('A checker found a violation')
    expect(top).toMatch(/isolate n\d.*kill n\d.*although process 1 wrote 2/s)
  })

  it('is violated if its own facts hold and a checker objects, and reads like a record of an earlier release', () => {
    const facts = () =>
      ['reached', 'held'].map((kind) => ({ kind, name: kind, status: 'proved', sentence: '', proofs: [] }))
    const { record, history } = attempt(failover, { bug: 'ack-on-leader-write', load: 'register', facts })
    expect(record).toMatchObject({ outcome: 'violated', verdict: 'invalid' })
    for (const each of [record, { ...record, outcome: 'held' }]) {
      expect(scriptReport(each, history)).toMatch(/A checker found a violation.*do not cover this violation/s)
      expect(tryJunit(each)).toMatch(/violated 1\/1: .*process \d/)
    }
  })

  it('does not hold if its facts are an empty list, which may mean that evidence was missing, and says so', () => {
    const script = function* (context) {
      yield* context.t.kill(yield* write(context))
    }
    const { outcome, facts } = attempt(script, { facts: () => [] }).record
    expect([outcome, facts[0].sentence]).toEqual(['not reached', expect.stringContaining('leave it out')])
  })

  it.each([
    ['no fault', (context) => write(context), 'put no fault in force'],
    ['no operation', ({ t }) => t.kill('n1'), 'no operation succeeded'],
    [
      'only reads',
      function* ({ t }) {
        yield* steps.succeed((yield* t.choose('leader')).node, { f: 'read', key: 'k', value: null }, 5_000)
        yield* t.kill('n1')
      },
      'no write succeeded',
    ],
  ])('does not hold with %s', (_, script, reason) => {
    const { record, history } = attempt(script)
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'unknown' })
    const page = scriptReport(record, history)
    expect(page).toContain(reason)
    expect(page).not.toContain('stopped early')
  })

  it('does not hold if nobody read what it wrote', () => {
    const { record } = attempt(failover, {
      facts: () => [{ kind: 'held', name: 'own', status: 'proved', sentence: 'it held', proofs: [] }],
    })
    expect(record.facts).toContainEqual(
      expect.objectContaining({ status: 'refuted', sentence: expect.stringContaining("'own'") }),
    )
  })

  it('needs no fault in a form that works by clients', () => {
    expect(attempt(write, { forms: [{ ...FORM, by: 'clients' }] }).record.outcome).toBe('held')
  })
})

it('tells the closing script of an object which form ran', () => {
  const forms: string[] = []
  const closing = ({ form }) => {
    forms.push(form)
    return steps.sleep(1)
  }
  attempt(write, { object: { checkers: [], ready: { f: 'read', key: 'ready', value: null }, closing } })
  expect(forms).toEqual(['only'])
})

describe('a workload in the background', () => {
  it('runs beside the script, makes its final reads, and is judged by its own checkers', () => {
    const { record, ops, finalReads } = attempt(failover, { load: 'register' })
    expect(record.results.map(({ checker, verdict }) => `${checker} ${verdict}`)).toEqual([
      'linearizability valid',
      'acknowledged-writes valid',
      'stats valid',
    ])
    expect(record.outcome).toBe('held')
    expect(record.messages.map(({ message }) => message.type)).toContain('vote')
    expect(finalReads.map(({ key }) => key)).toEqual(expect.arrayContaining(['k0', 'own']))
    expect(attempt(failover, { load: 'register' }).ops).toEqual(ops)
  })

  it('finds a defect without any operation of the script', () => {
    const script = function* ({ t }) {
      yield* t.isolate('leader', { after: '500ms', for: '3s' })
    }
    expect(attempt(script, { load: 'register' }).record.verdict).toBe('valid')
    expect(attempt(script, { load: 'register', bug: 'ack-on-leader-write' }).record.verdict).toBe('invalid')
  })

  it('does not hold if the script ends before the workload has done anything', () => {
    expect(attempt(({ t }) => t.kill('n1'), { load: 'register' }).record.outcome).toBe('not reached')
  })
})

describe('a mistake in the use of a step', () => {
  const WRITE = { f: 'write', key: 'k', value: 1 }

  it('gives one warning with the line if yield* is missing, in the terminal and on the page', () => {
    const { record, history } = attempt(function* (context) {
      for (const node of context.nodes) steps.invoke(node, WRITE, 500)
      yield* failover(context)
    })
    const warning = /verbs-and-load\.test\.ts:\d+: steps\.invoke was called but never executed/
    expect(record.warnings).toEqual([expect.stringMatching(warning)])
    expect(record.outcome).toBe('held')
    expect(guaranteesText(record.plan, [[{ record, folder: 'x' }]], false).replace(/\s+/g, ' ')).toMatch(warning)
    expect(scriptReport(record, history)).toMatch(warning)
  })

  it('gives no warning for a step that is executed later, even by the closing script', () => {
    let last: Script
    const script = function* (context) {
      const later = steps.kill('n1')
      last = steps.sleep(1)
      yield* write(context)
      yield* later
    }
    const object = { checkers: [], ready: { f: 'read', key: 'ready', value: null }, closing: () => last }
    const { record, faults } = attempt(script, { object })
    expect([record.warnings, faults]).toEqual([undefined, ['applied kill n1']])
  })

  it.each([
    [(old) => steps.invoke(old.node, WRITE), /test\.ts:\d+: steps\.invoke needs a deadline .* got undefined/, '5_000'],
    [(old) => steps.ready([old.node], '5s'), /steps\.ready needs a deadline .* got '5s'/, '5_000'],
    [() => steps.sleep('1s'), /steps\.sleep needs a time/, '5_000'],
    [(old) => steps.succeed(old, WRITE, 500), /steps\.succeed needs .* the result of a verb/, '.node'],
    [(old) => steps.kill(old), /steps\.kill needs .* the result of a verb/, '.node'],
    [(old) => steps.ready(old, 500), /steps\.ready needs .* the result of a verb/, '.nodes'],
    [(old) => steps.cut({ [old]: ['n1'] }), /steps\.cut needs .* an object/, '.node'],
    [
      function* () {
        yield steps.sleep(1)
      },
      /steps\.sleep follows a `yield` without a star/,
      'yield*',
    ],
  ])('is a breach that names its cause and its cure: %#', (step, message, hint) => {
    const run = () =>
      attempt(function* ({ t }) {
        yield* step(yield* t.choose('leader'))
      })
    expect(run).toThrow(message)
    expect(run).toThrow(expect.objectContaining({ code: 'SCRIPT_BREACH', hint: expect.stringContaining(hint) }))
  })
})
