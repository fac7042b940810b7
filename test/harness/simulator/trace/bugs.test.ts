/**
 * Tests the explanations of violations against known causes: each deliberate bug of raft-kv, run with the script that
 * exposes it.
 */
import { describe, expect, it } from 'vitest'
import { BUGS } from '../../../../systems/raft-kv/bugs/index.ts'
import { type BugTrace, bugTrace } from '../../../support/bug-trace.ts'

/** The pattern that the one-sentence summary must match for each bug. Bugs without a row are not tested here. */
const SUMMARIES: Readonly<Record<string, RegExp>> = {
  'commit-old-term-by-count':
    /became leader of term \d+, .* although its log lacks \(1, \d+\) r\/k=2, which n\d had committed/,
  'forget-vote-on-restart': /restarted without its vote for n\d in term \d/,
  'log-before-fsync': /restarted without \(1, \d+\) r\/k=\d+, which .*had committed/,
  'vote-without-log-check': /became leader of term 2, .* although its log lacks \(1, \d+\) r\/k=2/,
  'ack-on-leader-write': /^The client got ok, though no node had committed \(1, \d+\): it was in the log of n\d alone/,
  'no-conflict-truncation': /committed .*, though n\d had committed .* there/,
  'readindex-before-own-term-commit':
    /^At the time of its answer, n\d led term 2 and had applied \d+ entries, though \d+ entries were committed/,
  'leader-local-read': /^At the time of its answer, n\d led term 1 .*, though n\d led term 2 already/,
  'lease-read-skew': /^At the time of its answer, n\d led term 1 .*, though n\d led term 2 already/,
  'truncate-on-any-append': /^n\d dropped \(1, \d+\) r\/k=3, which n\d had committed, and nothing took its place/,
  'apply-uncommitted': /^n\d applied \(1, \d+\) r\/k=2, though it knew only \d+ to be committed/,
  'retry-applied-twice': /committed \(1, \d+\) r\/k=2, as \(1, \d+\) before: the command is in the log twice/,
}
const SEEDS = [2, 3]

describe.each(BUGS.filter(({ name }) => name in SUMMARIES))('the trace of the bug $name', (bug) => {
  const traces: readonly BugTrace[] = SEEDS.map((seed) => bugTrace(bug, seed))

  it('has a summary that names what went wrong inside the nodes', () => {
    for (const { story } of traces) expect(story?.gist).toMatch(SUMMARIES[bug.name] ?? /./)
  })

  it('is recorded without changing the run', () => {
    for (const { hashes } of traces) expect(hashes[1]).toBe(hashes[0])
  })

  it('lists its events in order, and none after the violation', () => {
    for (const { story } of traces) {
      const times = story?.events.map(({ timeNs }) => timeNs) ?? []
      expect(times.length).toBeGreaterThan(3)
      expect(times).toEqual([...times].sort((a, b) => a - b))
      for (const timeNs of times) expect(timeNs).toBeLessThanOrEqual(story?.violationNs ?? 0)
    }
  })
})
