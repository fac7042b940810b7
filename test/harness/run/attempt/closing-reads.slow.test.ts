import { describe, expect, it } from 'vitest'
import { expectableIn, kindsOf } from '../../../../harness/core/results/expectation.ts'
import { CLOSING_READS } from '../../../../harness/core/results/script-record.ts'
import { prepareAgain, prepareAttempts, replayOf } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { answering, attempt, finished, refutedIn, SURVIVES } from '../../../nemesis/scenarios/outside/attempts.ts'

const FORM = `${SURVIVES}:holders-crash`
const LOCAL_READS = { set: ['reads=serializable'], seed: 2 }
const finalPhases = (history) => [...history.ops()].filter(({ value }) => value?.phase === 'final').length

describe('the closing reads', () => {
  it('leave the count of stale reads to the check of linearizability, if there is one', () => {
    const staleIn = (options) => attempt('committed-write-not-overwritten:lost-answer', options).totals.stale
    expect([{}, { weakReads: true }].map(staleIn)).toEqual([{ count: 0, isExact: true }, undefined])
  })

  it('are part of a simulated history, whatever its result', () => {
    for (const bug of ['none', 'new-leader-drops-uncommitted']) {
      expect(finalPhases(finished(FORM, { set: [`bug=${bug}`] }).evidence.history)).toBe(2)
    }
  })

  it.each(['n1', 'n2', 'n3'])(
    'find that the replicas differ in a key that the script never reads, if only the leader %s lacks it',
    (node) => {
      const disguise = (real) =>
        answering((answer, { f, key }) =>
          f === 'read' && key.startsWith('filler') && real.leader() === node ? { ...answer, value: [0, null] } : answer,
        )(real)
      const record = attempt(FORM, { disguise })
      expect(record).toMatchObject({ violations: ['lost-write'], divergence: 'survives-restart' })
      expect([record.damage.kind, record.totals.lost.count]).toEqual(['replicas-differ', 0])
      expect(expectableIn(record)).toEqual(expect.arrayContaining(['lost-write', 'any-loss']))
      expect(record.results.find(({ checker }) => checker === 'linearizability').verdict).toBe('invalid')
    },
  )

  it.each([
    ['brings it back', true],
    ['makes all nodes lack it', false],
  ])('tell differing replicas from a loss, if a restart %s', (_, comesBack) => {
    const disguise = (real) => {
      let [wasMissed, isRestarted] = [false, false]
      const perform = (step) => {
        isRestarted ||= wasMissed && step.do === 'start'
        return real.ports.perform(step)
      }
      const forgetting = answering((answer, { f, key }) => {
        const forgets = isRestarted ? !comesBack : real.leader() === 'n2'
        if (f !== 'read' || !key.startsWith('filler') || !forgets) return answer
        wasMissed = true
        return { ...answer, value: [0, null] }
      })
      return { ...forgetting(real), ports: { ...real.ports, perform } }
    }
    const { divergence, damage } = attempt(FORM, { disguise })
    expect([divergence, damage.kind]).toEqual(['cured-by-restart', comesBack ? 'replicas-differ' : 'lost'])
  })

  it.each([
    ['one barrier', 1, 'lost'],
    ['a run of barriers', 30, 'lost'],
    ['every barrier, so that no replica is seen to catch up', Infinity, 'missed'],
  ])('name the damage if the store acknowledges and drops %s', (_, count, kind) => {
    const disguise = (real) => {
      let dropped = 0
      const invoke = (node, request, ms, done) =>
        request.f === 'write' && request.key.startsWith('barrier') && dropped++ < count
          ? real.invoke(node, { ...request, key: 'dropped' }, ms, done)
          : real.invoke(node, request, ms, done)
      return { invoke }
    }
    const record = attempt(`${SURVIVES}:first-read`, { disguise, asReal: true })
    const { anomalies } = record.results.find(({ checker }) => checker === CLOSING_READS)
    expect([record.damage.kind, record.damage.wasSeenLater]).toEqual([kind, undefined])
    expect(anomalies.map(({ name }) => name)).toEqual(kind === 'lost' ? ['lost-write'] : [])
  })

  it('name a loss that a shortened history would leave unnamed, since its situation is not proved', () => {
    const lost = finished(FORM, { set: ['bug=new-leader-drops-uncommitted'] })
    const doubt = { name: 'doubt', kind: 'reached', status: 'unknown', sentence: '', proofs: [] }
    const facts = (...given) => [doubt, ...lost.scenario.facts(...given)]
    const scenario = { ...lost.scenario, facts }
    const { results } = recordOf({ ...lost, scenario, spec: { ...lost.spec, weakReads: true } })
    expect(kindsOf({ results })).toContain('lost-write')
  })

  it('show that a read was only stale, so that no fact claims a loss', () => {
    // Reads return the first value from the restart of a follower until the healing.
    const disguise = (real) => {
      let [first, starts] = [undefined, 0]
      const perform = (step) => {
        starts += Number(step.do === 'start')
        return real.ports.perform(step)
      }
      const lagging = answering((answer, { f, key }) => {
        if (key !== 'k' || answer.type !== 'ok') return answer
        if (f === 'write') first ??= answer
        return f === 'read' && starts === 1 ? first : answer
      })
      return { ...lagging(real), ports: { ...real.ports, perform } }
    }
    const record = attempt(FORM, { disguise })
    expect([record.verdict, record.violations, refutedIn(record)]).toEqual(['invalid', ['stale-read'], []])
    expect(record.damage).toMatchObject({ kind: 'stale', wasSeenLater: true })
  })
})

describe('with weak reads', () => {
  it.each([FORM, `${SURVIVES}:deposed-leader-reads`])('%s holds on a store that reads locally', (name) => {
    expect(attempt(name, { ...LOCAL_READS, weakReads: true }).verdict).toBe('valid')
  })

  it('a real loss is still found', () => {
    const record = attempt(FORM, { set: [...LOCAL_READS.set, 'bug=new-leader-drops-uncommitted'], weakReads: true })
    expect(kindsOf(record)).toEqual(expect.arrayContaining(['write-survives-restart', 'lost-write']))
  })

  it('a stored attempt runs again in the same way, and a form from inside is refused', () => {
    const options = { system: 'raft-kv', weakReads: true }
    const [{ spec }] = prepareAttempts([], options, 1)
    expect(replayOf(prepareAgain(spec, []).spec)).toContain('--weak-reads')
    expect(() => prepareAttempts(['power-loss-after-commit'], options, 1)).toThrow('cannot be judged with weak reads')
  })
})

describe('a cluster that stops serving at its first restart', () => {
  function stuck({ seconds = Infinity, code = 'refused', hasExited = false, isSlow = false }) {
    const disguise = (real) => {
      let [sinceNs, lagNs] = [Infinity, 0]
      const isStuck = () => real.nowNs() >= sinceNs && real.nowNs() < sinceNs + seconds * 1e9
      const refusal = { type: 'fail', value: null, error: { code, message: 'no leader' } }
      const ports = {
        ...real.ports,
        perform(step) {
          if (step.do === 'start') sinceNs = Math.min(sinceNs, real.nowNs())
          return real.ports.perform(step)
        },
        measure(check) {
          if (!isStuck() || check.state !== 'dead') return real.ports.measure(check)
          if (isSlow) lagNs += 2e9
          return { holds: hasExited, detail: null }
        },
      }
      const invoke = (node, request, ms, done) =>
        isStuck() ? real.wakeAt(0, () => done(refusal)) : real.invoke(node, request, ms, done)
      return { ports, invoke, nowNs: () => real.nowNs() + lagNs }
    }
    return attempt(FORM, { disguise })
  }

  it('is a violation of its own, which is found sooner if the servers have exited', () => {
    const [running, exited] = [stuck({}), stuck({ hasExited: true })]
    for (const record of [running, exited])
      expect(record).toMatchObject({
        verdict: 'invalid',
        violations: ['no-write-served'],
        closingStall: { status: 'found' },
      })
    expect(running.timings.scriptMs - exited.timings.scriptMs).toBeGreaterThan(100_000)
  })

  it.each([
    ['it comes back after two minutes', { seconds: 115 }],
    ['the machine is slow', { isSlow: true }],
    ['the client crashes', { code: 'CLIENT_DIED' }],
  ])('is unknown if %s', (_, how) => {
    expect(stuck(how).verdict).toBe('unknown')
  })
})
