import { describe, expect, it } from 'vitest'
import type { Fact, FactStatus } from '../../../harness/core/fact.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { type AttemptResult, countsOf, type Tries } from '../../../reports/form-attempts.ts'
import { formText, guaranteesText } from '../../../reports/text/guarantees.ts'

const PLAN: ScriptRecord['plan'] = {
  format: 1,
  scenario: 'sample',
  form: 'small',
  system: 'etcd',
  version: '3.7.3',
  settings: {},
  nodes: 3,
  attempt: 1,
}

function fact(name: string, status: FactStatus, shows = 'entry (3, 17)'): Fact {
  const proof = { node: 'n2', file: '0.wal', offset: 4096, shows }
  return { name, kind: 'held', status, sentence: `${name} is ${status}`, proofs: [proof, { op: 7, shows: 'a read' }] }
}

const HELD: ScriptRecord = {
  format: 1,
  plan: PLAN,
  summary: 'a sample',
  startedAt: '2026-08-05T14:13:12.345Z',
  outcome: 'held',
  verdict: 'valid',
  facts: [fact('kept', 'proved')],
  story: { roles: {}, numbers: {}, operations: {}, moments: [] },
  results: [{ checker: 'linearizability', verdict: 'valid', anomalies: [], stats: {} }],
  logs: [],
  messages: [],
  messagesLeftOut: 0,
  versions: {},
  timings: { startMs: 1_000, scriptMs: 2_000, evidenceMs: 500 },
  replay: 'ordeal guarantees sample:small',
}
const MISSED: ScriptRecord = {
  ...HELD,
  outcome: 'not reached',
  verdict: 'unknown',
  facts: [],
  stopped: 'no\u001b[31m leader',
}
const VIOLATED: ScriptRecord = { ...HELD, outcome: 'violated', verdict: 'invalid', facts: [fact('kept', 'refuted')] }

const tries = (...records: readonly ScriptRecord[]): Tries =>
  records.map((record, i) => ({ record, folder: `runs/try${i + 1}` }))
const text = (...attempts: readonly Tries[]) => guaranteesText(PLAN, attempts, false)

describe('the terminal report of a directed scenario', () => {
  it('shows every refuted fact and the checkers’ results, however many lines they take', () => {
    const facts = Array.from({ length: 30 }, (_, i) => fact(`kept-${i}`, 'refuted'))
    expect(text(tries({ ...VIOLATED, facts }))).toMatch(/kept-29 is refuted.*linearizability: valid/s)
  })

  it('prints every warning up to its remedy', () => {
    const warnings = [1, 2, 3, 4].map((n) => `${'This setting is risky. '.repeat(20)}Change setting ${n}.`)
    const shown = text(tries({ ...HELD, warnings })).replaceAll(/\s+/g, ' ')
    for (const warning of warnings) expect(shown).toContain(warning)
  })

  it('counts each attempt by its last try, and says how many reached the situation on the first try', () => {
    const shown = text(tries(HELD), tries(MISSED, HELD), tries(MISSED, MISSED))
    expect(shown).toContain('sample:small  etcd 3.7.3, 3 nodes')
    expect(shown).toContain('situation reached in 2 of 3 attempts · median time 3.5 s')
    expect(shown).toContain('2 of 3 attempts reached the situation to test, 1 at the first try.')
  })

  it('says why tries were repeated, and counts reasons that differ only in their numbers together', () => {
    const refused = (node: string) => tries({ ...MISSED, stopped: `write at ${node} ended fail` }, HELD)
    const early = { ...MISSED, stopped: undefined, facts: [{ ...fact('cut-first', 'refuted'), kind: 'reached' }] }
    expect(text(refused('n1'), refused('n2'), tries(early, HELD))).toContain(
      '  retried 2 times, for example: write at n1 ended fail\n  retried 1 time: cut-first: cut-first is refuted\n',
    )
  })

  it('counts an invalid attempt as violated only if it reached the situation', () => {
    expect(text(tries(VIOLATED), tries({ ...MISSED, verdict: 'invalid' }))).toMatch(
      /violated in 1 of 2 attempts .*\n {2}1 of 2 attempts reached .*\n {2}In 1 attempt that did not reach the situation, a checker found a violation/,
    )
    expect(text(tries(HELD), tries({ ...MISSED, verdict: 'invalid' }))).toMatch(/invalid in 1 of 2 attempts/)
  })

  it("prints a proved fact on one line, with a node's name in place of the script's label", () => {
    const story = { ...HELD.story, roles: { L: 'n2' }, moments: [{ name: 'killed L', timeNs: 0 }] }
    const facts = [{ ...fact('kept', 'proved'), sentence: "it came before 'killed L'" }]
    expect(text(tries({ ...HELD, story, facts }))).toContain("✓ held    kept: it came before 'killed n2'\n")
  })

  it("tells the page's steps in place of the proved facts", () => {
    const steps = [
      { sentence: 'n1 commits a write.', status: 'proved' },
      { sentence: 'n2 keeps it.', status: 'refuted' },
    ]
    const facts = [fact('committed', 'proved'), fact('kept', 'refuted')]
    const shown = text(tries({ ...VIOLATED, facts, sequence: { indexes: [], steps } }))
    expect(shown).toContain('  ✓ 1. n1 commits a write.\n  ✗ 2. Expected: n2 keeps it.\n  ✗ refuted kept')
    expect(shown).not.toContain('committed is proved')
  })

  it('shows the failed attempt instead of the last one, with the file, offset and op of its evidence', () => {
    const shown = text(tries(VIOLATED), tries(HELD))
    expect(shown).toContain('guarantee violated in 1 of 2 attempts')
    expect(shown).toContain('✗ refuted kept: kept is refuted\n      n2 0.wal:4096: entry (3, 17)\n      op 7: a read')
  })

  it('counts an attempt as violated if the clients’ history is invalid, and prints the anomaly', () => {
    const anomalies = [{ name: 'stale-read', sentence: 'process 3 read 1 after 2', ops: [1] }]
    const results = [{ checker: 'linearizability', verdict: 'invalid' as const, anomalies, stats: {} }]
    const shown = text(tries({ ...HELD, verdict: 'invalid', results }))
    expect(shown).toContain('guarantee violated ·')
    expect(shown).toContain("✗ clients' history, linearizability: invalid\n      stale-read: process 3 read 1 after 2")
  })

  it('prints why a script stopped early, with terminal escape codes removed', () => {
    const shown = text(tries(MISSED))
    expect(shown).toContain('situation reached in 0 of 1 attempts')
    expect(shown).toMatch(/stopped {2}no.* leader/)
    expect(shown).not.toContain('\u001b')
  })

  it('computes the median time for both odd and even numbers of attempts', () => {
    const taking = (seconds: number): AttemptResult => ({ outcome: 'held', verdict: 'valid', tries: 1, seconds })
    expect(countsOf([9, 1, 2].map(taking)).medianSeconds).toBe(2)
    expect(countsOf([9, 1, 2, 4].map(taking)).medianSeconds).toBe(3)
  })

  it('names the first seed of simulated attempts, and links to the attempt that was kept', () => {
    const { version: _, ...plan } = PLAN
    const held: AttemptResult = { outcome: 'held', verdict: 'valid', tries: 1, seconds: 4 }
    const violated: AttemptResult = { outcome: 'violated', verdict: 'invalid', tries: 2, seconds: 6 }
    const shown = { record: VIOLATED, folder: 'runs/sample/8-try2' }
    const text = formText({ plan: { ...plan, system: 'raft-kv', seed: 7 }, results: [held, violated], shown }, false)
    expect(text).toContain('sample:small  raft-kv, 3 nodes, seeds from 7')
    expect(text).toContain('violated in 1 of 2 attempts · median time 5.0 s simulated\n  2 of 2 attempts reached')
    expect(text).toContain('report   runs/sample/8-try2/report.html')
  })
})
