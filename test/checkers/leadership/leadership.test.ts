import { describe, expect, it } from 'vitest'
import { leadership } from '../../../checkers/leadership/leadership.ts'
import { recheck } from '../../../checkers/leadership/recheck.ts'
import { leaseExpiry } from '../../../checkers/lease/lease-expiry.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { type ElectionFacts, USUAL_ELECTION } from '../../../harness/core/election.ts'
import type { Json } from '../../../harness/core/json.ts'
import { Random } from '../../../harness/core/random.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { systemNamed } from '../../../systems/lookup.ts'

let processes = 0

/** Builds the two ops of a successful call. `from` and `to` are in milliseconds. */
function call(f: string, node: string, from: number, to: number, returns: Json, value: Json = null) {
  const op = { process: processes++, f, node, key: 'k' }
  return [
    { ...op, type: 'invoke', time: from * 1e6, value },
    { ...op, type: 'ok', time: to * 1e6, value: returns },
  ] as const
}
const nemesis = (at: number, f: string, value: Json) =>
  [{ process: 'nemesis', type: 'info', time: at * 1e6, f, value }] as const
const fault = (at: number, f: string, phase: string) =>
  nemesis(at, f, { fault: 0, phase, target: 'one', nodes: ['n1'], detail: null })
const leads = (node: string, at: number, token: number | null, more = {}) =>
  call('leads', node, at, at, { token, ...more })
const act = (node: string, at: number, token: number) => call('act', node, at, at, token)
const commit = (node: string, from: number, to: number, token: number, position = processes) =>
  call('commit', node, from, to, { token, position }, { token, value: processes })

type Calls = readonly (ReturnType<typeof call> | ReturnType<typeof nemesis>)[]

function judged(
  calls: Calls,
  election: Partial<ElectionFacts> = {},
  more: Partial<RunFacts> = {},
  checker = leadership,
) {
  const history = historyFrom(calls.flat().sort((a, b) => a.time - b.time))
  const facts = {
    schema: {},
    requestedFaults: [],
    expectsFinalPhase: false,
    election: { ...USUAL_ELECTION, ...election },
    ...more,
  }
  const result = checker.check(history, facts, DEFAULT_BUDGET)
  return {
    ...result,
    history,
    facts,
    broken: result.anomalies.map(({ name }) => name),
    allowed: (result.allowed ?? []).map(({ name }) => name),
  }
}

describe('the statistics of the leadership checker', () => {
  const overlapping = [leads('n1', 0, 1), leads('n2', 70, 2), leads('n1', 100, 1), leads('n2', 200, 2)]

  it('add up the time with two leaders and the time with no leader', () => {
    const { stats } = judged([...overlapping, leads('n3', 450, 3), leads('n3', 500, 3), leads('n3', 540, null)])
    expect(stats).toMatchObject({
      observedMs: 540,
      elections: 2,
      overlapMs: 30,
      leaderlessMs: 290,
      longestLeaderlessMs: 250,
    })
    expect(stats).not.toHaveProperty('messages')
  })

  it('include the faults, and the longest time in which nothing was committed', () => {
    const cut = [fault(20, 'partition', 'applied'), fault(320, 'partition', 'healed')]
    const calls = [leads('n1', 0, 1), commit('n1', 5, 10, 1), ...cut, commit('n1', 340, 350, 1), leads('n1', 999, 1)]
    const until = (at: number) => judged([...calls, nemesis(at, 'phase', { phase: 'recovery' })]).stats
    expect(until(400)).toMatchObject({ leaderlessMs: 0, faultCount: 1, faultTimeMs: 300, longestCommitGapMs: 340 })
    expect(until(900)).toMatchObject({ longestCommitGapMs: 550 })
    expect(judged(overlapping).stats).not.toHaveProperty('longestCommitGapMs')
  })

  it('count the time from the first leader to the first commit as a commit gap', () => {
    const { stats } = judged([leads('n1', 100, 1), commit('n1', 890, 900, 1), leads('n1', 950, 1)])
    expect(stats).toMatchObject({ longestCommitGapMs: 800 })
  })

  it('do not count a paused node as a leader', () => {
    const { stats, allowed } = judged([...overlapping, fault(10, 'pause', 'applied'), fault(99, 'pause', 'healed')])
    expect(stats).toMatchObject({ elections: 1, overlapMs: 0, leaderlessMs: 70 })
    expect(allowed).toEqual(['overlap']) // n1 still claims to lead after its pause, when n2 already leads.
  })

  it('count the messages sent after the first leader appeared, even across a restart', () => {
    const counts = [5, 7, 9].map((messages, i) => leads('n1', 10 * i, 1, { messages }))
    expect(judged(counts).stats).toMatchObject({ messages: 4 })
    expect(judged([...counts, fault(15, 'kill', 'applied')]).stats).toMatchObject({ messages: 11 })
  })

  it('make overlapping leaders a violation only under the faults for which the system promises exclusive leadership', () => {
    const under = (...requestedFaults: string[]) =>
      judged(overlapping, { exclusiveUnder: ['kill'] }, { requestedFaults })
    expect(under('kill').broken).toEqual(['overlap'])
    expect(under('kill', 'pause')).toMatchObject({ verdict: 'valid', allowed: ['overlap'] })
  })

  it('count the faults of a plan too, although the run requested no family', () => {
    const under = (family: string, exclusiveUnder: string[]) =>
      judged([...overlapping, fault(900, family, 'applied')], { exclusiveUnder }, { requestedFaults: [] }).broken
    expect(under('cut', ['kill'])).toEqual([])
    expect(under('cut', ['partition'])).toEqual(['overlap'])
  })
})

describe('the external resource that leaders write to', () => {
  const writes = (second: number) => [
    leads('n1', 0, 1),
    act('n1', 1, 1),
    act('n2', 2, second),
    act('n1', 3, 1),
    act('n2', 4, second),
  ]

  it('refuses the write of a deposed leader only if it uses fencing', () => {
    expect(judged(writes(2))).toMatchObject({
      verdict: 'valid',
      stats: { effects: 4, staleEffectsUnfenced: 1, staleEffectsFenced: 0 },
    })
    expect(judged(writes(2), {}, { isUnfenced: true }).broken).toEqual(['stale-effect'])
  })

  it('cannot fence off either of two leaders that have the same token', () => {
    expect(judged(writes(1))).toMatchObject({ broken: ['stale-effect'], stats: { staleEffectsFenced: 1 } })
    expect(judged(writes(1), { hasUniqueTokens: false })).toMatchObject({ broken: [], allowed: ['stale-effect'] })
  })
})

/**
 * Returns the names of the anomalies that the checker finds, after asserting that its independent second implementation
 * finds the same ones, apart from `overlap`.
 */
function confirmed(calls: Calls): readonly string[] {
  const { broken, history, facts } = judged(calls)
  expect(
    recheck(history, facts)
      .map(({ name }) => name)
      .filter((name) => name !== 'overlap'),
  ).toEqual(broken)
  return broken
}

it('the log entries that a commit reports before its position must match the values committed there earlier', () => {
  const after = (...preceding: (number | null)[]) =>
    confirmed([
      call('commit', 'n1', 0, 1, { token: 1, position: 1 }, { token: 1, value: 10 }),
      call('commit', 'n2', 2, 3, { token: 2, position: 3, preceding }, { token: 2, value: 30 }),
    ])
  expect(after(10, null)).toEqual([])
  expect(after(null)).toEqual([])
  expect(after(null, 10)).toEqual(['two-values-chosen'])
})

it.each(['act', 'commit'])('a run in which every %s was refused gets the verdict unknown', (f) => {
  const calls = [leads('n1', 0, 1), call(f, 'n1', 1, 2, null)]
  expect(judged(calls)).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(f) })
  expect(judged([...calls, act('n1', 3, 1), commit('n1', 4, 5, 1)]).verdict).toBe('valid')
})

describe('leading with a lower token than an earlier leader', () => {
  const falling = [leads('n2', 10, 2), leads('n1', 20, null), leads('n1', 30, 1)]

  it('is a violation if the node had stepped down from that token, but not if it learns late that it won', () => {
    expect(confirmed([leads('n1', 0, 1), ...falling])).toEqual(['token-went-back'])
    expect(confirmed(falling)).toEqual([])
    expect(confirmed([leads('n1', 0, 1), leads('n1', 5, null), leads('n2', 10, 2), leads('n1', 30, 1)])).toEqual([])
  })

  it('gives the verdict unknown if that node is the only leader at the end', () => {
    const calls = [...falling, leads('n2', 40, null)]
    expect(judged(calls)).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('token 2') })
    expect(judged(calls, { hasUniqueTokens: false }).verdict).toBe('valid')
    expect(judged([...calls, leads('n1', 50, 3)]).verdict).toBe('valid')
  })
})

it('a deposed leader’s commit is valid if it began before its successor’s commit ended, and a violation if it began later', () => {
  const invokedAt = (at: number) => [leads('n1', 0, 1), commit('n2', 10, 20, 2), commit('n1', at, 30, 1)]
  expect(judged(invokedAt(19)).verdict).toBe('valid')
  expect(judged(invokedAt(21)).broken).toEqual(['deposed-leader-commits'])
  expect(judged(invokedAt(21), { guardsCommits: false }).allowed).toEqual(['deposed-leader-commits'])
})

it('a leader’s lease is counted from its request, and may end early once a clock fault has begun', () => {
  const successorAt = (at: number) => [call('leads', 'n1', 0, 50, { token: 1, validMs: 100 }), leads('n2', at, 2)]
  expect(judged(successorAt(100)).verdict).toBe('valid')
  expect(judged(successorAt(99)).broken).toEqual(['lease-ended-early'])
  const skewedAt = (at: number) =>
    judged([...successorAt(99), fault(at, 'clock', 'planned')], {}, { requestedFaults: ['clock'] })
  expect(skewedAt(98)).toMatchObject({ verdict: 'valid', allowed: ['lease-ended-early'] })
  expect(skewedAt(100).broken).toEqual(['lease-ended-early'])
})

it.each(['etcd', 'store-lease', 'zookeeper', 'consul', 'dynamodb'])(
  'a wall-clock fault or a pause excuses an early end of a lease in %s only if the system’s promises leave that unspecified',
  (name) => {
    const { election, promises } = systemNamed(name)
    const early = [leads('n1', 0, 1, { validMs: 100 }), leads('n2', 99, 2)]
    for (const family of ['wall-jump', 'wall-drift', 'wall-strobe', 'pause']) {
      // A row that also lists kills leaves the lease open under every fault, so it makes none of them an excuse.
      const isOpen = promises.some(
        ({ promised, faults }) => promised === 'unspecified' && faults.includes(family) && !faults.includes('kill'),
      )
      const faultAt = (at: number) => judged([...early, fault(at, family, 'planned')], election?.({}))
      expect(faultAt(98)[isOpen ? 'allowed' : 'broken'], family).toEqual(['lease-ended-early'])
      expect(faultAt(100).broken, family).toEqual(['lease-ended-early'])
    }
  },
)

it('having no leader after the heal is invalid only if the time bound is exact and every node has answered', () => {
  const calls = [leads('n1', 0, 1), nemesis(10, 'phase', { phase: 'final' }), leads('n2', 120, null)]
  const verdict = (more: Calls, election = {}) =>
    judged([...calls, ...more], { electsWithinMs: 100, ...election }, { expectsFinalPhase: true }).verdict
  expect(verdict([leads('n1', 120, null)], { isBoundExact: true })).toBe('invalid')
  expect(verdict([leads('n1', 120, null)])).toBe('unknown')
  expect(verdict([], { isBoundExact: true })).toBe('unknown')
  expect(verdict([leads('n1', 120, 1)])).toBe('valid')
})

it('the verdict is unknown if a node never answered after the heal, since it may be a second leader', () => {
  const [asked, answer] = leads('n2', 30, null)
  const calls = [leads('n1', 0, 1), nemesis(10, 'phase', { phase: 'final' }), leads('n1', 20, 1)]
  const { facts, verdict } = judged([...calls, [asked, answer]], {}, { expectsFinalPhase: true })
  expect(verdict).toBe('valid')
  expect(leadership.check(historyFrom([...calls.flat(), asked]), facts, DEFAULT_BUDGET)).toMatchObject({
    verdict: 'unknown',
    reason: 'n2 did not answer after the last heal',
  })
})

it('the leadership checker agrees with its recheck on random histories', () => {
  const seen = new Set<string>()
  for (let seed = 0; seed < 500; seed++) {
    const random = Random.stream(seed, 'history')
    const calls = ['n1', 'n2', 'n3'].flatMap((node, i) =>
      [0, 10, 20].map((slot) => {
        const [from, to, token] = [slot + 3 * i, slot + 3 * i + random.integer(0, 9), random.integer(1, 5)]
        const claim = call('leads', node, from, to, { token, validMs: random.integer(0, 9) })
        return random.pick([claim, claim, commit(node, from, to, token, random.integer(1, 9)), act(node, to, token)])
      }),
    )
    const { broken, history, facts } = judged(calls, { exclusiveUnder: [] }, seed % 2 === 0 ? { isUnfenced: true } : {})
    const second = recheck(history, facts).map(({ name }) => name)
    expect(second, `seed ${seed}`).toEqual(expect.arrayContaining(broken))
    // The checker must find every anomaly that its independent second implementation finds, except for three that
    // depend on which of two leaders came later. If fencing tokens repeat or decrease, the two implementations may
    // disagree about that.
    const exact = second.filter((name) => !['overlap', 'stale-effect', 'lease-ended-early'].includes(name))
    expect(broken, `seed ${seed}`).toEqual(expect.arrayContaining(exact))
    for (const name of broken) seen.add(name)
  }
  expect(seen.size).toBe(7)
})

describe('lease-expiry', () => {
  const kept = [call('grant', 'n1', 0, 10, 100), call('keep-alive', 'n2', 50, 90, 100)]
  const goneAt = (from: number, to: number) =>
    judged([...kept, call('exists', 'n3', from, to, false)], {}, {}, leaseExpiry)

  it('measures a key’s lifetime from the start of the last keep-alive to the end of the read that misses it', () => {
    expect(goneAt(95, 150)).toMatchObject({ verdict: 'valid', stats: { expired: 1, smallestMarginMs: 0 } })
    expect(goneAt(95, 149).broken).toEqual(['lease-ended-early'])
  })

  it('excuses an early expiry only if the key vanished after a clock fault began', () => {
    const calls = [...kept, call('exists', 'n3', 95, 100, false)]
    const skewedAt = (at: number) =>
      judged([...calls, fault(at, 'clock', 'planned')], {}, { requestedFaults: ['clock'] }, leaseExpiry)
    expect(skewedAt(99)).toMatchObject({ verdict: 'valid', allowed: ['lease-ended-early'] })
    expect(skewedAt(101).broken).toEqual(['lease-ended-early'])
  })

  describe('a key that is found after it was gone', () => {
    const foundAt = (from: number, ...more) => [
      ...kept,
      call('exists', 'n3', 200, 210, false),
      call('exists', 'n1', from, 300, true),
      ...more,
    ]

    it('is a violation only if the read began after the other had ended', () => {
      expect(judged(foundAt(211), {}, {}, leaseExpiry).broken).toEqual(['expired-lease-returned'])
      expect(judged(foundAt(209), {}, {}, leaseExpiry).verdict).toBe('valid')
    })

    it('is no violation if it was granted again', () => {
      expect(judged(foundAt(230, call('grant', 'n1', 1, 220, 100)), {}, {}, leaseExpiry).verdict).toBe('valid')
    })

    it('is allowed after a clock fault', () => {
      const result = judged(foundAt(211, fault(205, 'clock', 'planned')), {}, {}, leaseExpiry)
      expect(result).toMatchObject({ verdict: 'valid', allowed: ['expired-lease-returned'] })
    })
  })

  it('ignores a read that overlaps the grant, and gives unknown if no key was seen to expire', () => {
    expect(goneAt(5, 20).verdict).toBe('unknown')
  })
})

describe('a leadership that begins with an old token', () => {
  const deniesAt = (ms) => [
    leads('n1', ms, null),
    leads('n2', 10, 2),
    act('n2', 11, 2),
    leads('n1', 30, 1),
    act('n1', 31, 1),
    leads('n2', 40, 2),
  ]

  it('is a violation without fencing, even if no write was sent', () => {
    const withoutWrites = (ms) => deniesAt(ms).filter(([{ f }]) => f !== 'act')
    expect(judged(withoutWrites(20), {}, { isUnfenced: true }).broken).toEqual(['overlap'])
    expect(judged(withoutWrites(5), {}, { isUnfenced: true }).broken).toEqual([])
    expect(judged(withoutWrites(20)).broken).toEqual([])
  })

  it.each([
    ['stale-effect', { isUnfenced: true }],
    ['overlap', { forbidsOverlap: true }],
  ])('is named as the cause of %s, unless the node may have led earlier', (name, facts) => {
    const cause = 'n1 began to lead with the old token 1, after n2 had led with 2'
    expect(judged(deniesAt(20), {}, facts).anomalies).toMatchObject([
      { name, sentence: expect.stringContaining(cause) },
    ])
    expect(judged(deniesAt(5), {}, facts).anomalies).toMatchObject([
      { name, sentence: expect.not.stringContaining(cause) },
    ])
  })
})

it('a commit at a lower position than one that had ended before it began may have replaced that one', () => {
  const invokedAt = (at: number) => [leads('n1', 0, 1), commit('n1', 10, 20, 1, 70), commit('n1', at, 30, 1, 50)]
  expect(judged(invokedAt(21))).toMatchObject({ verdict: 'unknown', doubts: [{ code: 'loss-undecided' }] })
  expect(judged(invokedAt(19)).verdict).toBe('valid')
  expect(judged(invokedAt(21), { guardsCommits: false }).verdict).toBe('valid')
})
