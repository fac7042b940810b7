import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { failureOfRun } from '../../../harness/suite/judged-run.ts'
import { scenarioText } from '../../../harness/vitest/failure-text.ts'
import { guarantee, scenario } from '../../../harness/vitest.ts'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { play } from '../../support/simulate.ts'

const OUT = join(tmpdir(), `ordeal-vitest-${process.pid}`)
afterAll(() => rmSync(OUT, { recursive: true, force: true }))

describe('a scenario as a test', () => {
  scenario('passes when it is valid', { time: '3s', nodes: 3, nemesis: 'kill', rate: 200, out: OUT })

  scenario('passes when it is as expected', {
    time: '20s',
    nodes: 5,
    nemesis: 'partition:leader',
    settings: { bug: 'leader-local-read', 'check-quorum': 'off' },
    workload: 'set',
    rate: 200,
    seed: 3,
    expect: 'invalid:stale-read',
    out: OUT,
  })

  scenario('takes a limit on outages', {
    settings: { 'check-quorum': 'off' },
    nemesis: [{ at: '1s', partition: 'leader', direction: 'inbound', for: '12s' }],
    rate: 20,
    seed: 1,
    maxOutage: '5s',
    expect: 'invalid:long-outage',
    out: OUT,
  })

  scenario('takes the settings of its workload', {
    system: 'txn-kv',
    workload: 'append',
    settings: { isolation: 'snapshot-isolation', check: 'serializable' },
    nemesis: 'none',
    time: '2s',
    seed: 1,
    expect: 'invalid:write-skew',
    out: OUT,
  })

  guarantee('passes when a scenario is violated as expected', {
    scenario: 'minority-write-rolled-back',
    system: 'raft-kv',
    settings: { bug: 'ack-on-leader-write' },
    expect: 'invalid',
    out: OUT,
  })

  guarantee('passes when one of all guarantees is violated from outside as expected', {
    scenario: 'all',
    system: 'raft-kv',
    by: 'outside',
    nodes: 5,
    settings: { bug: 'ack-on-leader-write' },
    stopOnViolation: true,
    expect: 'invalid',
    out: OUT,
  })

  it('is refused at once if it names an unknown system or an invalid time', () => {
    expect(() => scenario('x', { system: 'raft-kw' })).toThrow(expect.objectContaining({ code: 'UNKNOWN_SYSTEM' }))
    expect(() => scenario('x', { time: 'long' })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }))
  })
})

describe('the message of a failed scenario test', () => {
  const settings = resolveSettings(raftKv.options, { bug: 'leader-local-read', 'check-quorum': 'off' })
  const broken = play({ settings, nemeses: [{ family: 'partition', target: 'leader' }], timeMs: 30_000 })

  it('has the verdict, what broke and why, the witness and the replay command, in at most 16 lines', () => {
    const record = { ...broken.record, replay: 'ordeal run --seed 1' }
    const lines = scenarioText(record, broken.history, 'runs/x').split('\n')
    expect(lines.length).toBeLessThanOrEqual(16)
    expect(lines[0]).toBe('✗ INVALID  raft-kv · register workload · 5 nodes · seed 1')
    expect(lines[1]).toMatch(/^Totals: .* missed by reads/)
    expect(lines[2]).toMatch(/^Broken: linearizability, by a /)
    const { what, why } = diagnosisOf(record, broken.history)
    expect(lines.slice(3, 5)).toEqual([`What: ${what}`, `Why: ${why}`])
    expect(lines[6]).toBe('  npx ordeal shrink runs/x')
    expect(lines[7]).toMatch(/^Witness: /)
    expect(lines.slice(-2)).toEqual(['report  runs/x/report.html', 'replay  npx ordeal run runs/x'])
  })

  it('names a known bug that the run could meet, and so does the failure in a suite', () => {
    const record = { ...broken.record, warnings: ['raft-kv 1 has a known bug.'] }
    expect(scenarioText(record, broken.history, 'runs/x')).toContain('\nwarning: raft-kv 1 has a known bug.\n')
    expect(failureOfRun(record, broken.history).cause).toContain('. Note: raft-kv 1 has a known bug. ')
  })

  it('has the expected verdict and the reasons if the verdict is unknown', () => {
    const { record, history } = play({ nemeses: [], timeMs: 1_000, rate: 1 })
    const doubtful = {
      ...record,
      verdict: 'unknown' as const,
      reasons: Array.from({ length: 30 }, (_, i) => `reason ${i}`),
      scenario: { ...record.scenario, expect: { verdict: 'valid' as const } },
    }
    const lines = scenarioText(doubtful, history, 'runs/x').split('\n')
    expect(lines.length).toBeLessThanOrEqual(15)
    expect(lines[0]).toContain('? UNKNOWN, but expected valid')
    expect(lines[2]).toBe('- reason 0')
  })
})
