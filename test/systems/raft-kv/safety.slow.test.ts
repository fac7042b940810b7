import { describe, expect, it } from 'vitest'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import type { Rules } from '../../../systems/raft-kv/raft/rules.ts'
import { randomRun } from './random-run.ts'

const SEEDS = Array.from({ length: 40 }, (_, i) => i + 1)

describe('raft-kv under random tolerated faults, membership changes and leadership transfers', () => {
  it.each(SEEDS)('keeps Raft’s invariants, stays linearizable and recovers (seed %i)', (seed) => {
    const { violations, recovered, oks } = randomRun(seed)
    expect(violations).toEqual([])
    expect(recovered).toBe(true)
    expect(oks).toBeGreaterThan(0)
  })
})

/** Returns the first violation that the random runs find with these rules replaced, or undefined if there is none. */
function firstViolation(rules: Partial<Rules>, settings = {}): string | undefined {
  for (const seed of SEEDS) {
    const [violation] = randomRun(seed, rules, settings).violations
    if (violation !== undefined) return violation
  }
  return undefined
}

/** The deliberate bugs that these few random runs must find. Scripts and campaigns find the others. */
const FOUND = [
  'forget-vote-on-restart',
  'log-before-fsync',
  'vote-without-log-check',
  'ack-on-leader-write',
  'no-conflict-truncation',
  'truncate-on-any-append',
  'apply-uncommitted',
]

/** Wrong variants of Raft's rules that are not among the named bugs. The random runs must detect these too. */
const BROKEN: readonly (readonly [string, Partial<Rules>])[] = [
  [
    'a follower takes the leader’s commit index regardless of its own log',
    { followerCommit: (commitIndex, leaderCommit) => Math.max(commitIndex, leaderCommit) },
  ],
  ['reads are served before their index is applied (dissertation 6.4 step 4)', { mayServeRead: () => true }],
  ['term and vote are not synced (Figure 2)', { syncs: (what) => what === 'entries' }],
]

describe('the checks of raft-kv’s random runs', () => {
  it.each(BUGS.filter(({ name }) => FOUND.includes(name)))('detect the bug $name', ({ rules, settings }) => {
    expect(firstViolation(rules, settings)).toBeDefined()
  })

  it.each(BROKEN)('detect a violation when %s', (_, rules) => {
    expect(firstViolation(rules)).toBeDefined()
  })
})
