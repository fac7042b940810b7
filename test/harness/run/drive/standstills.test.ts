/** The store falls sick at its first restart, and the second restart cures it. */
import { describe, expect, it } from 'vitest'
import { isProbe } from '../../../../harness/core/probes.ts'
import { Data } from '../../../support/sick-store/data.ts'
import { MODELS } from '../../../support/sick-store/models.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'

const ADAPTIVE = { pace: 'adaptive', time: '12s', rate: '30', laterKill: { atNs: 4e9, awaitsRecoveryNs: 1e9 } }
const untilCured = (isHit) => ({ refuses: (call) => call.restarts === 1 && isHit(call) })
const secondKillAt = ({ record }) => Math.floor(record.faults[1].phases.applied / 1e9)

describe('a random fault', () => {
  it.each([
    ['the whole store', 'list', () => true, 'standstill', /^no (write|read) .* for 4 s/],
    ['only the reads', 'list', ({ isWrite }) => !isWrite, 'standstill', /^no read returned anything for 4 s/],
    [
      'one node of three',
      'list',
      ({ node }) => node === 'n2',
      'degraded',
      /^n2 (took no write|served no read) for [45] s/,
    ],
    ['the writes of one node', 'list', (call) => call.node === 'n2' && call.isWrite, 'degraded', /^n2 took no write/],
  ])('waits for %s, and the run says which fault cured it', (_, workload, isHit, code, what) => {
    const outcome = inSimulator(workload, untilCured(isHit), ADAPTIVE)
    expect(outcome).toMatchObject({ verdict: 'unknown', codes: [code] })
    expect(outcome.doubts[0].sentence).toMatch(what)
    expect(outcome.doubts[0].sentence).toMatch(/only after ordeal had injected the fault 'kill' on n\d at [67]\.\d s$/)
  })

  it('waits for consumers that get nothing', () => {
    const dataFor = ({ f, restarts }) => restarts === 1 && f === 'consume' && new Data()
    expect(inSimulator('queue', { dataFor }, { ...ADAPTIVE, rate: '200' }).codes).toEqual(['standstill'])
  })

  it('waits for a store that hangs only a moment after the heal', () => {
    const isHit = ({ nowMs, onset }) => nowMs > onset.nowMs + 500
    expect(inSimulator('list', untilCured(isHit), ADAPTIVE).codes).toEqual(['standstill'])
  })

  it('follows a node that recovers slowly by itself, and the run is valid', () => {
    const isHit = ({ node, nowMs, onset }) => node === 'n2' && nowMs < onset.nowMs + 3_500
    const outcome = inSimulator('list', untilCured(isHit), ADAPTIVE)
    expect(outcome.verdict).toBe('valid')
    expect(secondKillAt(outcome)).toBeGreaterThanOrEqual(6)
  })

  it('does not wait for followers that always refuse', () => {
    const outcome = inSimulator('list', { fromMs: 0, refuses: ({ node }) => node !== 'n1' }, ADAPTIVE)
    expect([outcome.verdict, secondKillAt(outcome)]).toEqual(['valid', 4])
  })

  it.each([
    [Infinity, ['degraded']],
    [2_000, []],
  ])('waits for a follower that is not ready for %d ms, and finds %j', async (ms, codes) => {
    let [restarts, backMs] = [0, 0]
    function refuses(call) {
      if (call.restarts > restarts)
        [restarts, backMs] = [call.restarts, call.restarts === 1 ? performance.now() + ms : 0]
      return call.node !== 'n1'
    }
    async function ready(withinMs) {
      const leftMs = backMs - performance.now()
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, Math.min(leftMs, withinMs))))
      if (leftMs > withinMs) throw new Error('n2 does not answer')
    }
    const outcome = await onServers('list', { fromMs: 0, refuses }, { ...ADAPTIVE, cluster: { ready } })
    expect(outcome.codes).toEqual(codes)
    expect(secondKillAt(outcome)).toBeGreaterThanOrEqual(5)
  })

  it('leaves a node that no fault cures to the closing phase', () => {
    const { doubts } = inSimulator('list', { refuses: ({ node }) => node === 'n2' }, ADAPTIVE)
    expect(doubts).toMatchObject([{ code: 'degraded', sentence: expect.stringContaining('after the last fault') }])
  })
})

describe('a single key', () => {
  /** Hits the requests on one key after the first restart. That key is the first to which such a request goes half a second later. */
  function onOneKey(isHit) {
    let stuck = null
    return (call) => {
      if (call.restarts !== 1 || !isHit(call)) return false
      if (call.nowMs > call.onset.nowMs + 500) stuck ??= call.key
      return call.key === stuck
    }
  }
  const BUSY = { ...ADAPTIVE, rate: '300' }

  it.each([
    ['register', 'write'],
    ['register', 'read'],
    ['plain-register', 'write'],
    ['list', 'append'],
    ['fenced-lock', 'holder'],
  ])('of %s that refuses each %s holds back the next fault, and the run says what cured it', (workload, f) => {
    const { codes, doubts } = inSimulator(workload, { refuses: onOneKey((call) => call.f === f) }, BUSY)
    expect(codes).toEqual(['standstill'])
    expect(doubts[0].sentence).toMatch(/ for [45] s until .* only after ordeal had injected the fault 'kill'/)
  })

  it('is asked again after the workload has moved on, so the run is valid if the key recovers by itself', () => {
    const refuses = onOneKey(({ f, nowMs, onset }) => f === 'write' && nowMs < onset.nowMs + 3_500)
    const outcome = inSimulator('register', { refuses }, BUSY)
    expect(outcome.verdict).toBe('valid')
    expect(secondKillAt(outcome)).toBeGreaterThanOrEqual(6)
    expect([...outcome.history.ops()].some(({ process, type }) => isProbe(process) && type === 'ok')).toBe(true)
  })

  it('is noticed although another key was slow before the fault', () => {
    const delayMs = ({ key, onset }) => onset === undefined && key === 'k0' && 1_500
    const refuses = onOneKey(({ f }) => f === 'write')
    const options = { ...BUSY, killAtMs: 4_000, laterKill: { atNs: 6e9, awaitsRecoveryNs: 1e9 } }
    expect(inSimulator('register', { refuses, delayMs }, options).codes).toEqual(['standstill'])
  })

  it('does not stand still while it only awaits its turn for a probe', () => {
    const refuses = ({ isWrite, number }) => isWrite && Math.sin(number) > 0
    const options = { ...ADAPTIVE, rate: '1000', time: '16s', laterKill: { atNs: 14e9, awaitsRecoveryNs: 1e9 } }
    expect(inSimulator('list', { fromMs: 0, refuses }, options).codes).toEqual([])
  })

  it('gets no probe in a healthy store, even a slow one', () => {
    const outcome = inSimulator('register', { delayMs: ({ key }) => (key.endsWith('1') ? 900 : 300) }, ADAPTIVE)
    expect([outcome.verdict, secondKillAt(outcome) <= 5]).toEqual(['valid', true])
    expect([...outcome.history.ops()].filter(({ process }) => isProbe(process))).toEqual([])
  })
})

describe('an application with late effects', () => {
  /** The inputs that come between `fromMs` and `withinMs` after the first restart have no effect until the second, or for `delayMs`. */
  function run({ fromMs = 0, withinMs, delayMs = Infinity }, each = 'exactly-once') {
    const held = new Set()
    function answer(call) {
      const sinceMs = call.nowMs - call.onset.nowMs
      if (call.f === 'add' && sinceMs >= fromMs && sinceMs < withinMs) held.add(call.value)
      if (call.f !== 'read' || call.restarts > 1 || sinceMs > delayMs) return undefined
      return { value: MODELS.eventually.read(call).filter((input) => !held.has(input)) }
    }
    return inSimulator('eventually', { answer }, { ...ADAPTIVE, fields: { settings: { quiet: '1s', each } } })
  }

  it.each([
    ['strands some inputs', { withinMs: 500 }, ['stranded-work']],
    ['strands inputs long after the heal', { fromMs: 1_300, withinMs: 1_500 }, ['stranded-work']],
    ['stops', { withinMs: Infinity }, ['standstill']],
    ['retries by itself', { withinMs: 500, delayMs: 3_000 }, []],
  ])('that %s passes only without help', (_, behaviour, codes) => {
    expect(run(behaviour).codes).toEqual(codes)
  })

  it('holds the next fault back only briefly if it always works out of order', () => {
    const dueMs = new Map()
    function answer(call) {
      if (call.f === 'add') dueMs.set(call.value, call.nowMs + ((dueMs.size * 370) % 900))
      if (call.f !== 'read') return undefined
      return { value: MODELS.eventually.read(call).filter((input) => !(dueMs.get(input) > call.nowMs)) }
    }
    const outcome = inSimulator(
      'eventually',
      { fromMs: 0, answer },
      { ...ADAPTIVE, fields: { settings: { quiet: '2s' } } },
    )
    expect(outcome.verdict).toBe('valid')
    expect(secondKillAt(outcome)).toBeLessThanOrEqual(5)
  })

  it('may miss effects if it promises each only at most once', () => {
    const outcome = run({ withinMs: 500 }, 'at-most-once')
    expect([outcome.verdict, secondKillAt(outcome)]).toEqual(['valid', 4])
  })
})

describe('a fault at a fixed time', () => {
  const killingAt = (seconds, behaviour, more) =>
    inSimulator('list', behaviour, { time: '9s', rate: '30', laterKill: { atNs: seconds * 1e9 }, ...more })

  it.each([
    [5, []],
    [7, ['standstill']],
  ])('keeps its time of %i s, and finds %j', (seconds, codes) => {
    const outcome = killingAt(seconds, untilCured(Boolean))
    expect([secondKillAt(outcome), outcome.codes]).toEqual([seconds, codes])
  })

  it('finds a connected majority that stalls for the recovery time, even if the last heal cures that', () => {
    const refuses = ({ nowMs, restarts }) => nowMs > 3_000 && restarts === 1
    const { doubts } = killingAt(3, { refuses }, { laterKill: { atNs: 3e9, durationNs: 60e9 } })
    expect(doubts).toMatchObject([{ code: 'standstill', sentence: expect.stringContaining("healed the fault 'kill'") }])
  })

  it('hides no standstill that outlasts the recovery time across several faults', () => {
    const { doubts } = killingAt(4, { refuses: ({ nowMs }) => nowMs < 7_500 })
    expect(doubts).toMatchObject([{ code: 'standstill', sentence: expect.stringContaining('a connected majority') }])
    expect(killingAt(4, { refuses: ({ nowMs }) => nowMs < 6_000 }).verdict).toBe('valid')
  })
})

describe('a node that refuses at first and joins later', () => {
  const joining = (untilMs) => ({
    fromMs: 0,
    refuses: ({ node, nowMs }) => node === 'n3' && (nowMs < 3_500 || nowMs > untilMs),
  })

  it.each([
    [8_000, ['degraded']],
    [Infinity, []],
  ])('and serves until %d ms leaves the findings %j', (untilMs, codes) => {
    expect(inSimulator('list', joining(untilMs), { time: '9s' }).codes).toEqual(codes)
  })
})
