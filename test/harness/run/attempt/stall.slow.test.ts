import { describe, expect, it, vi } from 'vitest'
import { isMissExcused, isRetried } from '../../../../harness/core/results/script-record.ts'
import { prepareAgain, prepareAttempts, replayOf } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { runForms } from '../../../../harness/execute/guarantees/run-forms.ts'
import { simulateTry } from '../../../../harness/execute/guarantees/simulated-attempt.ts'
import { steps } from '../../../../harness/index.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { StallWatch } from '../../../../harness/run/attempt/stall-watch.ts'
import { awaitMembers } from '../../../../nemesis/scenarios/outside/joined.ts'
import { OLD } from '../../../../nemesis/scenarios/outside/markers.ts'
import { Store, write } from '../../../../nemesis/scenarios/outside/store.ts'
import { diagnosisOfForms } from '../../../../reports/diagnosis/raft-diagnosis.ts'
import { formOf } from '../../../../reports/form-attempts.ts'
import { formsTable } from '../../../../reports/text/guarantees.ts'
import { attempt, finished, ROLLED_BACK, SURVIVES } from '../../../nemesis/scenarios/outside/attempts.ts'

vi.mock('../../../../harness/execute/prepare-cluster.ts', () => ({ getImages: async () => {} }))

const FORM = `${SURVIVES}:holders-crash`
const PAIR = ['n1', 'n3']
const STALLED = 'majority-stalled'

/** Returns a disguise that refuses the requests for which `isRefused` holds. It also gets the seconds since the present cut began. */
const refusingUnderCuts =
  (isRefused, code = 'refused') =>
  (real) => {
    let cutNs = Infinity
    const perform = (step) => {
      if (step.port === 'links') cutNs = step.do === 'drop' ? real.nowNs() : Infinity
      return real.ports.perform(step)
    }
    const invoke = (node, request, ms, done) =>
      cutNs < Infinity && isRefused(request, (real.nowNs() - cutNs) / 1e9)
        ? real.wakeAt(0, () => done({ type: 'fail', value: null, error: { code, message: 'no leader' } }))
        : real.invoke(node, request, ms, done)
    return { ports: { ...real.ports, perform }, invoke }
  }

function stalled({
  grudge = { n1: ['n2'], n2: PAIR, n3: ['n2'] },
  isRefused = () => true,
  code,
  files,
  roles,
  cutMs = 0,
  ...options
} = {}) {
  let isScripted = true
  function* script({ nodes }) {
    yield* steps.firstToServe(nodes, write(OLD), 5_000)
    yield* steps.cut(steps.onlyLinks(nodes, []))
    yield* steps.sleep(cutMs)
    yield* steps.cut(grudge)
    yield* steps.commit(PAIR, 20_000)
  }
  const refusing = refusingUnderCuts((...given) => isScripted && isRefused(...given), code)
  const disguise = (real) => ({
    ...refusing(real),
    ...(files && { findValues: ([value]) => files.map((node) => ({ node, value })) }),
    ...(roles && { terms: () => Object.entries(roles).map(([node, role]) => ({ node, role, toNs: real.nowNs() })) }),
    // Only the closing reads ask for the leader.
    leader() {
      isScripted = false
      return real.leader()
    },
  })
  return attempt(FORM, { scenario: { script, facts: undefined }, disguise, ...options })
}

describe('a connected majority that commits no write', () => {
  it.each([
    [undefined, /for 12\d s.* n1 and n3 elected nobody/],
    [['n3'], /n1 never caught up/],
    [[], /cut off\. The last answers/],
    [PAIR, /cut off\. The last answers/],
  ])('has stalled, and new writes in the files of %j give %s', (files, sentence) => {
    const record = stalled({ files })
    expect(record).toMatchObject({ verdict: 'invalid', outcome: 'not reached', violations: [STALLED] })
    expect(record.stall.sentence).toMatch(sentence)
    const { causes, paragraphs } = diagnosisOfForms([{ plan: record.plan, shown: { record } }], 'raft-kv')
    expect([causes, paragraphs[0]]).toEqual([[], 'The cluster stalled, in 1 form.'])
  })

  it.each([
    ['it serves just in time', { isRefused: (_, seconds) => seconds < 115 }],
    ['a node is a bridge', { grudge: { n1: ['n2'], n2: ['n1'] } }],
    ['a link works one way', { grudge: { n1: ['n2'], n3: ['n2'] } }],
    ['TCP may still back off', { recoveryTime: '5s', cutMs: 30_000, isRefused: (_, seconds) => seconds < 30 }],
  ])('has not stalled if %s', (_, how) => {
    const record = stalled(how)
    expect([record.verdict, record.stall, isRetried(record, 1)]).toEqual(['unknown', undefined, true])
  })

  it('has not stalled if only its reads fail, because the wait begins with a write', () => {
    const record = stalled({ isRefused: ({ f }) => f === 'read' })
    expect([record.verdict, record.stall]).toEqual(['valid', undefined])
  })

  it.each(['CLIENT_DIED', 'CLIENT_STARTING'])(
    'is unknown after %s, and neither a retry nor acceptance erases that',
    (code) => {
      const record = stalled({ code, accept: STALLED })
      expect(isMissExcused(record)).toBe(false)
      expect([record.verdict, record.stall.status, isRetried(record, 1)]).toEqual(['unknown', 'doubted', false])
    },
  )

  it.each([
    [{ n1: 'candidate', n2: 'leader', n3: 'follower' }, [], 'no-leader'],
    [{ n1: 'leader', n3: 'follower' }, undefined, undefined],
    [{ n1: 'candidate', n2: 'leader' }, [], undefined],
    [{ n1: 'follower', n2: 'follower', n3: 'follower' }, [], undefined],
  ])('with the reported roles %j and new writes in the files of %j has the sign %s', (roles, files, sign) => {
    const { stall } = stalled({ roles, files })
    expect([stall.status, stall.sign]).toEqual(['found', sign])
  })

  it('has stalled even if the script gave up after a single write', () => {
    let isStuck = false
    const disguise = refusingUnderCuts(({ value, key }) => {
      isStuck = value === OLD || (isStuck && key.startsWith('stall'))
      return isStuck
    })
    expect(attempt(FORM, { disguise }).violations).toEqual([STALLED])
  })

  it.each([[PAIR], [['n1']]])('has not stalled if %j answer, but later than the short tries wait', (serving) => {
    const disguise = (real) => ({
      invoke: (node, request, ms, done) =>
        request.f === 'write' && (ms < 4_000 || !serving.includes(node))
          ? real.wakeAt(real.nowNs() + ms * 1e6, () => done({ type: 'info', value: request.value }))
          : real.invoke(node, request, ms, done),
    })
    function* script() {
      yield* steps.finish(yield* steps.begin('n1', write(OLD), 5_000))
      yield* steps.commit(PAIR, 20_000)
    }
    const record = attempt(FORM, { scenario: { script, facts: undefined }, disguise, recoveryTime: '5s' })
    expect(record.stopped).toContain('n1 and n3 did not serve')
    expect([record.verdict, record.stall]).toEqual(['unknown', undefined])
  })

  it('gets its cause also if it begins after the script', () => {
    let isOver = false
    function* script() {
      yield* steps.firstToServe(PAIR, write(OLD), 5_000)
      isOver = true
    }
    const disguise = (real) => ({
      invoke: (node, request, ms, done) =>
        isOver && request.f === 'write'
          ? real.wakeAt(0, () => done({ type: 'fail', value: null }))
          : real.invoke(node, request, ms, done),
    })
    const record = attempt(FORM, { scenario: { script, facts: undefined }, disguise, accept: STALLED })
    expect([record.violations, record.stall.sign, record.warnings]).toEqual([
      ['no-write-served'],
      'no-leader',
      undefined,
    ])
  })

  it('is confirmed by the history, and leaves the attempt unknown if the watch has claimed too much', () => {
    const played = finished(FORM, { disguise: refusingUnderCuts(() => true) })
    const { stall } = played.details
    const opinionOn = (wrong) => {
      const details = { ...played.details, stall: { ...stall, outage: { ...stall.outage, ...wrong } } }
      const { verdict, confirmation, doubts } = recordOf({ ...played, details })
      return [verdict, confirmation?.twin[0].opinion ?? doubts.at(-1).code]
    }
    expect([{}, { seconds: stall.outage.seconds + 2 }, { nodes: ['n1', 'n2', 'n3'] }].map(opinionOn)).toEqual([
      ['invalid', 'agrees'],
      ['unknown', 'checker-failed'],
      ['unknown', 'checker-failed'],
    ])
  })

  it('is rechecked in the outage that the result names, if it outlasts the faults', () => {
    let hasServed = false
    const disguise = (real) => ({
      invoke(node, request, ms, done) {
        if (hasServed && request.f === 'write') return real.wakeAt(0, () => done({ type: 'fail', value: null }))
        hasServed ||= request.value === OLD
        real.invoke(node, request, ms, done)
      },
    })
    const played = finished(FORM, { disguise, recoveryTime: '5s' })
    played.details.stall.outage.seconds += 60
    expect(recordOf(played).confirmation.twin).toMatchObject([{ checker: 'closing-reads', opinion: 'agrees' }])
  })

  it('has not stalled if a delay of packets was to blame, and the reason names that delay', () => {
    function* script({ nodes }) {
      yield* steps.firstToServe(nodes, write(OLD), 5_000)
      yield* steps.delay(steps.onlyLinks(nodes, []), 3_000)
      yield* steps.commit(nodes, 16_000)
    }
    const { stall, stopped } = attempt(FORM, { scenario: { script, facts: undefined } })
    expect([stall, stopped]).toEqual([undefined, expect.stringContaining('was delaying packets')])
  })

  it('is not accepted if a server has exited', () => {
    expect(isMissExcused({ plan: { accept: STALLED }, stall: { status: 'found', sign: 'exit' } })).toBe(false)
  })

  it.each([
    [1, undefined],
    [10, 'the machine was overloaded'],
  ])('with %i slow looks at its servers in two minutes has the excuse %s', (slowLooks, excuse) => {
    let [timeNs, looks] = [0, 0]
    const measure = () => {
      if (++looks <= slowLooks) timeNs += 1.5e9
      return { holds: false }
    }
    const watch = new StallWatch({ nowNs: () => timeNs, cluster: { ports: { names: ['process'], measure } } }, {})
    for (; timeNs < 120e9; timeNs += 2e9) watch.look(PAIR, { verbs: { commands: { waitingFor: () => [] } } }).next()
    expect(watch.doubtAbout(PAIR)).toBe(excuse)
  })

  it('is announced only once a request has failed', () => {
    const said = []
    let timeNs = 0
    const cluster = { ports: { names: ['process'], measure: () => ({ holds: false }) } }
    const watch = new StallWatch({ nowNs: () => timeNs, cluster }, { onStep: (text) => said.push(text) })
    const lookLater = () => {
      timeNs += 20e9
      watch.look(PAIR, { verbs: { commands: { waitingFor: () => [] } } }).next()
    }
    lookLater()
    expect(said).toEqual([])
    watch.note({ ...write(OLD), type: 'fail', process: 0, node: 'n1', time: timeNs })
    lookLater()
    expect(said).toEqual([expect.stringContaining('may have stalled')])
  })

  it('is described by the answers to the writes with a long timeout', () => {
    const refusal = { type: 'fail', value: null, error: { code: 'refused', message: 'gave up after 8 s' } }
    const disguise = (real) => ({
      invoke: (node, request, ms, done) =>
        request.f === 'write' && request.value !== OLD
          ? real.wakeAt(real.nowNs() + Math.min(ms, 8_000) * 1e6, () =>
              done(ms > 8_000 ? refusal : { type: 'info', value: request.value }),
            )
          : real.invoke(node, request, ms, done),
    })
    function* script() {
      yield* steps.firstToServe(PAIR, write(OLD), 5_000)
    }
    const { stall } = attempt(FORM, { scenario: { script, facts: undefined }, disguise, recoveryTime: '5s' })
    expect(stall.sentence).toContain('The last answers were n1: gave up after 8 s; n2: gave up')
  })

  it('is named in the table of results if it ended in time, and another try held', () => {
    const tries = [stalled({ isRefused: (_, seconds) => seconds < 100 }), attempt(FORM)].map((record) => ({ record }))
    expect(formsTable([{ ...formOf(tries[1].record.plan, [tries]), summary: 'a form' }], false)).toContain(
      'n1 and n3 did not serve',
    )
  })

  it('gets the time that the user gives, also in a replay', () => {
    const { plan, stall } = stalled({ recoveryTime: '40s', accept: STALLED })
    expect(stall.sentence).toMatch(/for 4\d s/)
    expect(replayOf(prepareAgain(plan, []).spec)).toContain(`--accept ${STALLED} --recovery-time 40s`)
  })

  it('fails a form that held, if it happens in the closing reads and is not accepted', () => {
    function* script() {
      yield* steps.pause('n2')
      yield* steps.firstToServe(PAIR, write(OLD), 20_000)
    }
    const scenario = { script, facts: undefined }
    const options = { scenario, disguise: refusingUnderCuts(() => true) }
    expect(attempt(FORM, options)).toMatchObject({ outcome: 'held', verdict: 'invalid', violations: [STALLED] })
    const { verdict, warnings } = attempt(FORM, { ...options, accept: STALLED })
    expect([verdict, warnings.join()]).toEqual(['valid', expect.stringContaining('A stall was accepted')])
  })

  it.each([
    [{}, 'invalid', [true, false]],
    [{ accept: STALLED }, 'unknown', [true, false, false]],
  ])(
    'is waited out in only one form, and a command with %j that tests nothing is %s',
    async (options, verdict, long) => {
      const forms = prepareAttempts([SURVIVES], { system: 'etcd', ...options }, 1).slice(0, 3)
      const [seconds, leftOut] = [[], []]
      const attemptInJob = async ({ spec: { system, earlierStalls } }) => {
        const record = stalled({ ...options, spec: { system, earlierStalls } })
        seconds.push(record.timings.scriptMs / 1000)
        return [{ record, folder: '.' }]
      }
      const ended = await Array.fromAsync(
        runForms(forms, { repeat: 1, attemptInJob, onLeftOut: (form) => leftOut.push(form) }, {}),
      )
      expect(seconds.map((each) => each > 60)).toEqual(long)
      expect([ended.map(({ attempts }) => attempts.shown.record.verdict), leftOut.length]).toEqual([[verdict], 2])
    },
  )
})

it.each([FORM, `${SURVIVES}:first-read`])('%s holds without a no-op, and warns of the reads', (name) => {
  const [form] = prepareAttempts([name], { system: 'raft-kv', set: ['bug=no-entry-at-election'] }, 1)
  expect(recordOf(simulateTry(form))).toMatchObject({
    verdict: 'valid',
    warnings: [expect.stringContaining('until a write succeeded')],
  })
})

describe('nodes whose files lack the first write', () => {
  const joining = (isRefused) =>
    attempt(FORM, {
      scenario: { script: (context) => awaitMembers(new Store(context)), facts: undefined },
      disguise: (real) => ({
        ...refusingUnderCuts(() => isRefused)(real),
        findValues: (values) => real.findValues(values, ['n1']),
      }),
    })

  it('never joined if they cannot serve it', () => {
    expect(() => joining(true)).toThrow('n2 and n3 probably never joined')
  })

  it('are members if they can', () => {
    expect(joining(false).verdict).toBe('valid')
  })
})

it('names the follower whose files lack a committed value that the leader has', () => {
  const disguise = (real) => ({
    findValues: (values) =>
      real
        .findValues(values)
        .filter(({ value }) => value === OLD)
        .slice(0, 1)
        .map((place) => ({ ...place, node: 'n0' })),
  })
  expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise }).stopped).toMatch(
    /found in the files of n0, but not in those of n\d/,
  )
})
