/** The forms from outside wait differently on real servers. The simulated store stands in for those here. */
import { describe, expect, it } from 'vitest'
import { steps } from '../../../../harness/index.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { awaitMembers } from '../../../../nemesis/scenarios/outside/joined.ts'
import { OLD } from '../../../../nemesis/scenarios/outside/markers.ts'
import { Store, write } from '../../../../nemesis/scenarios/outside/store.ts'
import { answering, finished, ROLLED_BACK, SURVIVES } from '../../../nemesis/scenarios/outside/attempts.ts'

const FORM = `${SURVIVES}:holders-crash`
const PAIR = ['n1', 'n3']
const FAILED = { type: 'fail', value: null, error: { code: 'refused', message: 'status 500' } }

function run(name, { script, ...options } = {}) {
  const played = finished(name, { asReal: true, ...(script && { scenario: { script, facts: undefined } }), ...options })
  return { record: recordOf(played), ops: [...played.evidence.history.ops()] }
}

const readsOfUnwritten = (ops) =>
  ops.filter(({ f, key }, i) => f === 'read' && !ops.slice(0, i).some((op) => op.f === 'write' && op.key === key))

describe('a store that answers a missing key with an error', () => {
  const isMissing = ({ type, value }, { f }) => f === 'read' && type === 'ok' && steps.plainValue(value) === null
  const disguise = answering((answer, request) => (isMissing(answer, request) ? FAILED : answer))

  it.each([FORM, `${ROLLED_BACK}:leader-alone`, 'committed-write-not-overwritten:late-replies'])(
    'passes %s, which reads only keys that it has written',
    (name) => {
      const { record, ops } = run(name, { disguise })
      expect([record.verdict, readsOfUnwritten(ops)]).toEqual(['valid', []])
    },
  )

  it('does not prove a rollback by such an error', () => {
    const erring = answering((answer, { f, key }) => (f === 'read' && key === 'k' ? FAILED : answer))
    expect(run(`${ROLLED_BACK}:leader-alone`, { disguise: erring }).record.verdict).toBe('unknown')
  })
})

describe('a store whose new leaders serve no read before a write', () => {
  /** Any fault counts as an election. */
  function disguise(real) {
    let isNew = false
    function perform(step) {
      isNew = true
      return real.ports.perform(step)
    }
    const answers = answering((answer, { f }) => {
      if (f === 'write' && answer.type === 'ok') isNew = false
      return f === 'read' && isNew ? FAILED : answer
    })
    return { ...answers(real), ports: { ...real.ports, perform } }
  }
  const longWaits = (ops) =>
    ops
      .filter(({ f, type }) => f === 'write' && type === 'ok')
      .filter(({ time }, i, all) => time - all[i - 1]?.time > 4e9)

  it('is waited for with reads alone only once', () => {
    const { record, ops } = run(`${SURVIVES}:forgotten-term`, { disguise })
    expect([record.verdict, longWaits(ops).length]).toEqual(['valid', 1])
    expect(record.warnings).toEqual([expect.stringContaining('later waits began with writes')])
  })

  it('still gets reads first where a form tests the earliest read', () => {
    const { record, ops } = run(FORM, { disguise })
    const restart = ops.findIndex(({ f, value }) => f === 'kill' && value.phase === 'healed')
    expect([record.verdict, ops.slice(restart).find(({ type }) => type === 'invoke').f]).toEqual(['valid', 'read'])
  })
})

describe('members whose files show no write', () => {
  /** n2 and n3 refuse all requests until `joinNs`. Returns the time at which the wait for them ends. */
  function joinedAt(joinNs) {
    let endNs: number
    function* script(context) {
      yield* awaitMembers(new Store(context))
      endNs = yield* steps.now()
    }
    const disguise = (real) => ({
      findValues: () => [],
      invoke: (node, request, ms, done) =>
        node !== 'n1' && real.nowNs() < joinNs
          ? real.wakeAt(0, () => done(FAILED))
          : real.invoke(node, request, ms, done),
    })
    run(FORM, { script, disguise })
    return endNs
  }

  it('are waited for until they serve it', () => {
    expect(joinedAt(0)).toBeLessThan(2e9)
    expect(joinedAt(20e9)).toBeGreaterThan(20e9)
  })
})

describe('a store that commits nothing while packets are delayed', () => {
  function disguise(real) {
    let isDelayed = false
    function perform(step) {
      if (step.port === 'quality') isDelayed = !isDelayed
      return real.ports.perform(step)
    }
    return { ...answering((answer) => (isDelayed ? FAILED : answer))(real), ports: { ...real.ports, perform } }
  }

  it('ends figure-8-backlog long before the usual 90 s, and is not called stalled', () => {
    const { record, ops } = run('uncommitted-write-on-majority:figure-8-backlog', { disguise })
    const delays = ops.filter(({ f }) => f === 'packet')
    expect([record.verdict, record.stall]).toEqual(['unknown', undefined])
    expect(record.stopped).toContain('a write succeeded without that delay')
    expect((delays.at(-1).time - delays[0].time) / 1e9).toBeLessThan(30)
  })
})

describe('a stall', () => {
  /** After a minute of cuts, n2 stays cut off. From then on, the nodes in `silent` answer nothing, and the others refuse. */
  function stalled({ silent = [], reporting, wokenAfter = 0, backOffMaxMs = 2_000, delay, onStall } = {}) {
    let [cutNs, isOver] = [Infinity, false]
    function* script(context) {
      const store = new Store(context)
      yield* steps.firstToServe(store.members, write(OLD), 5_000)
      yield* steps.knownLeader()
      yield* store.link()
      yield* steps.sleep(60_000)
      yield* store.link(PAIR)
      if (delay) yield* delay(store)
      cutNs = yield* steps.now()
      yield* store.commit(PAIR)
    }
    const span = (node, role, fromNs, toNs) => ({ node, role, term: 4, fromNs, toNs })
    const candidacy = (node, real) => span(node, 'candidate', cutNs + wokenAfter * 1e9, real.nowNs())
    const disguise = (real) => ({
      backOffMaxMs,
      ...(reporting && {
        terms: () => [span('n1', 'leader', 0, 1), ...reporting.map((node) => candidacy(node, real))],
      }),
      ports: {
        ...real.ports,
        perform(step) {
          isOver ||= cutNs < Infinity && step.port === 'links'
          return real.ports.perform(step)
        },
      },
      invoke(node, request, ms, done) {
        if (cutNs === Infinity || isOver) return real.invoke(node, request, ms, done)
        if (!silent.includes(node)) return real.wakeAt(0, () => done(FAILED))
        real.wakeAt(real.nowNs() + ms * 1e6, () => done({ type: 'info', value: request.value }))
      },
    })
    const { record, ops } = run(FORM, { script, disguise, onStall, recoveryTime: '20s' })
    const undelayed = ops.find(({ f, value }) => f === 'packet' && value.phase === 'healed')
    return { record, stall: record.stall, delayedSeconds: (undelayed?.time - cutNs) / 1e9 }
  }

  it.each([
    [2_000, 22],
    [120_000, 80],
  ])('with a back-off of at most %i ms and a recovery time of 20 s takes about %i s', (backOffMaxMs, seconds) => {
    expect(stalled({ backOffMaxMs }).stall.outage.seconds - seconds).toBeOneOf([0, 1, 2])
  })

  it('ends a delay that only widens a race after 5 s, but no other', () => {
    expect(stalled({ delay: (store) => store.delay(['n1'], 30) }).delayedSeconds).toBeCloseTo(5.4, 0)
    expect(stalled({ delay: () => steps.delay({ n1: ['n3'] }, 30) }).delayedSeconds).toBeGreaterThan(20)
  })

  it('is reported as soon as it is proved', () => {
    const reported = []
    const { stall } = stalled({ onStall: (sentence) => reported.push(sentence) })
    expect(reported).toEqual([stall.sentence])
  })

  it.each([
    [15, 'hang', ['n1']],
    [5, 'no-leader', undefined],
  ])('in which the old leader gave no status for %i of 22 s has the sign %s', (wokenAfter, sign, suspects) => {
    const { stall } = stalled({ reporting: PAIR, wokenAfter })
    expect([stall.sign, stall.suspects]).toEqual([sign, suspects])
  })

  it('names the faults in force and the last leader', () => {
    expect(stalled().stall.sentence).toMatch(/, while n2 was cut off\. The last leader that ordeal saw was n\d\./)
    expect(stalled({ reporting: PAIR }).stall.sentence).toContain('By its own status, n1 led last, in term 4')
  })

  it.each([
    [PAIR, undefined, 'n1 and n3 stopped answering'],
    [['n1'], ['n3'], 'n1 stopped answering'],
    [['n1'], undefined, 'elected nobody'],
    [PAIR, PAIR, 'elected nobody'],
  ])('in which %j answer no write and %j report a status says “%s”', (silent, reporting, words) => {
    expect(stalled({ silent, reporting }).stall.sentence).toContain(words)
  })
})
