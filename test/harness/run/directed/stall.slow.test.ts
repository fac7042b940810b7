import { describe, expect, it } from 'vitest'
import { isMissExcused, isRetried } from '../../../../harness/core/results/script-record.ts'
import { awaitMembers } from '../../../../harness/directed/outside/joined.ts'
import { OLD } from '../../../../harness/directed/outside/markers.ts'
import { Store, write } from '../../../../harness/directed/outside/store.ts'
import { prepareAgain, prepareAttempts, replayOf } from '../../../../harness/execute/directed/prepare-attempts.ts'
import { runForms } from '../../../../harness/execute/directed/run-forms.ts'
import { simulateTry } from '../../../../harness/execute/directed/simulated-attempt.ts'
import { steps } from '../../../../harness/index.ts'
import { recordOf } from '../../../../harness/run/directed/judge-attempt.ts'
import { diagnosisOfForms } from '../../../../reports/diagnosis/raft-diagnosis.ts'
import { attempt, SURVIVES } from '../../directed/outside/attempts.ts'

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
    [undefined, /for 12\d s.* n1 and n3 elected nobody/, ['no-election']],
    [['n3'], /n1 never caught up/, ['follower-left-behind']],
    [[], /s\. The last answers/, []],
    [PAIR, /s\. The last answers/, []],
  ])('has stalled, and new writes in the files of %j give %s', (files, sentence, causes) => {
    const record = stalled({ files })
    expect(record).toMatchObject({ verdict: 'invalid', outcome: 'not reached', violations: [STALLED] })
    expect(record.stall.sentence).toMatch(sentence)
    expect(diagnosisOfForms([{ plan: record.plan, shown: { record } }], 'raft-kv').causes).toEqual(causes)
  })

  it.each([
    ['it serves just in time', { isRefused: (_, seconds) => seconds < 115 }],
    ['only its reads fail', { isRefused: ({ f }) => f === 'read' }],
    ['a node is a bridge', { grudge: { n1: ['n2'], n2: ['n1'] } }],
    ['a link works one way', { grudge: { n1: ['n2'], n3: ['n2'] } }],
    ['TCP may still back off', { recoveryTime: '5s', cutMs: 30_000, isRefused: (_, seconds) => seconds < 30 }],
  ])('has not stalled if %s', (_, how) => {
    const record = stalled(how)
    expect([record.verdict, record.stall, isRetried(record, 1)]).toEqual(['unknown', undefined, true])
  })

  it.each(['CLIENT_DIED', 'CLIENT_STARTING'])(
    'is unknown after %s, and neither a retry nor acceptance erases that',
    (code) => {
      const record = stalled({ code, accept: STALLED })
      expect(isMissExcused(record)).toBe(false)
      expect([record.verdict, record.stall.status, isRetried(record, 1)]).toEqual(['unknown', 'doubted', false])
    },
  )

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
    [{}, 'invalid'],
    [{ accept: STALLED }, 'unknown'],
  ])('is waited out in only one form, and a command with %j that tests nothing is %s', async (options, verdict) => {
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
    expect(seconds.map((each) => each > 60)).toEqual([true, false, false])
    expect([ended.map(({ attempts }) => attempts.shown.record.verdict), leftOut.length]).toEqual([[verdict], 2])
  })
})

it.each([FORM, `${SURVIVES}:first-read`])('%s holds without a no-op, and warns of the reads', (name) => {
  const [form] = prepareAttempts([name], { system: 'raft-kv', set: ['bug=no-entry-at-election'] }, 1)
  expect(recordOf(simulateTry(form))).toMatchObject({
    verdict: 'valid',
    warnings: [expect.stringContaining('serves no read until a client writes')],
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
