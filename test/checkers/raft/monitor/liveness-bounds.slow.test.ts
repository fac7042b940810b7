/**
 * Tests the probabilities derived in liveness-bounds.ts against simulated Raft elections. For any settings, quorum and
 * logs, election attempts must fail no more often than derived. Messages are far slower here than in a run, because
 * otherwise hardly any attempt would fail.
 */
import { describe, expect, it } from 'vitest'
import { livenessBounds } from '../../../../checkers/raft/monitor/liveness-bounds.ts'
import { Random } from '../../../../harness/core/random.ts'
import { elect, type Outcome } from './support/election-model.ts'

const T = 1_000_000
const ELECTIONS = 1000
/** The latencies are chosen so that the derived probability of a split vote in one round has this value. */
const SPLIT_VOTE = 0.85

const GROUPS = [
  { coreNodes: 2, quorum: 2 },
  { coreNodes: 3, quorum: 2 },
  { coreNodes: 3, quorum: 3 },
  { coreNodes: 4, quorum: 3 },
  { coreNodes: 5, quorum: 3 },
  { coreNodes: 5, quorum: 5 },
]
const CASES = GROUPS.flatMap((group) =>
  [true, false].flatMap((preVote) =>
    [true, false].flatMap((checkQuorum) => [1, 2, 20].map((ranks) => ({ ...group, preVote, checkQuorum, ranks }))),
  ),
)

function simulate(which: (typeof CASES)[number]) {
  const campaign = (1 - (1 - SPLIT_VOTE) ** (1 / (which.coreNodes - 1))) / 2
  const messageUs = Math.floor((campaign * T) / 8)
  const timing = { electionTimeoutUs: T, messageUs, syncUs: messageUs }
  const outcomes = Array.from({ length: ELECTIONS }, (_, seed) => elect({ ...which, ...timing, seed }, 100 * T))
  const { coreNodes } = which
  return {
    outcomes,
    bounds: livenessBounds({ coreNodes, heartbeatUs: 100_000, deadlineUs: 0, entriesBehindMax: 0, ...timing }, 0.01),
  }
}

/**
 * Returns the share of Raft election attempts that elected no leader. In each simulation, all attempts but the last
 * have failed.
 */
function failing(outcomes: readonly Outcome[]): number {
  const counted = outcomes.filter(({ campaigns }) => campaigns > 0)
  const campaigns = counted.reduce((sum, outcome) => sum + outcome.campaigns, 0)
  return (campaigns - counted.length) / campaigns
}

/** Returns three standard deviations of the observed frequency of an event with this probability. */
const slack = (chance: number) => 3 * Math.sqrt((chance * (1 - chance)) / ELECTIONS)

describe('simulated elections after a heal', () => {
  it.each(CASES)(
    'stay within the derived bounds with $coreNodes nodes, quorum $quorum, pre-vote $preVote, check-quorum $checkQuorum, $ranks kinds of log',
    (which) => {
      const { outcomes, bounds } = simulate(which)
      expect(failing(outcomes)).toBeLessThan(bounds.splitVote)
      for (let rounds = 1; rounds <= 3; rounds++) {
        const withinUs = bounds.leaderUs - (bounds.rounds - rounds) * ((bounds.leaderUs - 3 * T) / bounds.rounds)
        const late = outcomes.filter(({ us }) => us > withinUs).length / ELECTIONS
        expect(late).toBeLessThanOrEqual(bounds.splitVote ** rounds + slack(bounds.splitVote ** rounds))
      }
      expect(outcomes.filter(({ us }) => us > bounds.leaderUs)).toEqual([])
    },
  )

  it('fail at least a tenth as often as the derived bound allows, so the bound is not vacuous', () => {
    const worst = Math.max(...CASES.map((which) => failing(simulate(which).outcomes)))
    expect(worst).toBeGreaterThan(SPLIT_VOTE / 10)
  })

  it.each([
    { m: 2, x: 0.1 },
    { m: 3, x: 0.05 },
    { m: 5, x: 0.02 },
    { m: 7, x: 0.11 },
  ])(
    'have the first two of $m timers fire within $x of a timeout as often as derived, and no more often if they start apart',
    ({ m, x }) => {
      const tries = 20_000
      const random = Random.stream(1, 'timers')
      const close = (apart: number): number => {
        let count = 0
        const starts = Array.from({ length: m }, () => apart * random.fraction())
        for (let i = 0; i < tries; i++) {
          const [first = 0, second = 0] = starts.map((start) => start + random.fraction()).sort((a, b) => a - b)
          if (second - first <= x) count++
        }
        return count / tries
      }
      const exact = 1 - (1 - x) ** m
      const error = 4 * Math.sqrt((exact * (1 - exact)) / tries)
      expect(Math.abs(close(0) - exact)).toBeLessThan(error)
      for (const apart of [x / 2, x, 0.3, 0.3, 1, 1, 2]) expect(close(apart)).toBeLessThan(exact + error)
      expect(exact).toBeLessThanOrEqual(1 - (1 - 2 * x) ** (m - 1))
    },
  )
})
