import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { textReport } from '../../../reports/text/run.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const ISOLATE = { nemesis: '[{ at: 1s, isolate: follower, for: 2s }]', faults: ['partition'] }
const BOTH = { 'pre-vote': 'off', reads: 'serializable' }

function risk(setting, instead, exposedBy) {
  return {
    guarantee: 'fresh reads',
    settings: [setting],
    instead,
    exposedBy,
    faults: [],
    promised: 'not promised',
    citation: 'none',
  }
}

/** Both risks have the same plan, but only serializable reads do any damage. */
function store(ofPreVote = ISOLATE, safeReads = 'reads=linearizable') {
  const promises = [risk('pre-vote=off', 'pre-vote=on', ofPreVote), risk('reads=serializable', safeReads, ISOLATE)]
  return { ...raftKv, name: 'store', promises }
}

const tried = (options) =>
  run({ system: store(), nemesis: 'risks', settings: BOTH, rate: 50, seed: 1, out: temporaryFolder(), ...options })
const outcomes = ({ record }) => [record.verdict, ...record.riskTrials.rows.map(({ outcome }) => outcome)]
const textOf = ({ record, history }) => textReport(record, history, { colour: false }).replace(/\s+/g, ' ')

describe('--nemesis risks', () => {
  it('blames only the setting that does the damage, and names the damage of each', async () => {
    const finished = await tried()
    expect(outcomes(finished)).toEqual(['invalid', 'not exposed', 'exposed'])
    expect(textOf(finished)).toContain('pre-vote=off: none in this run; still a risk. The safe value is pre-vote=on')
    expect(readFileSync(join(finished.directory, 'report.html'), 'utf8')).toContain('--nemesis risks:safe')
  })

  it('counts the losses in the table', async () => {
    const promises = [risk('bug=ack-on-leader-write', 'bug=none', { nemesis: 'failover' })]
    const settings = { bug: 'ack-on-leader-write' }
    const { record } = await tried({ system: { ...store(), promises }, settings, seed: 4 })
    expect(record.riskTrials.rows[0].detail).toMatch(/\d+ of \d+ acknowledged writes were lost/)
  })

  it('is valid with the safe values', async () => {
    const finished = await tried({ nemesis: 'risks:safe' })
    expect(textOf(finished)).toContain('reads=linearizable: none')
    expect(outcomes(finished)).toEqual(['valid', 'valid', 'valid'])
  })

  it('is unknown if a risk was not exposed', async () => {
    expect(outcomes(await tried({ settings: { 'pre-vote': 'off' } }))).toEqual(['unknown', 'not exposed'])
  })

  it('is unknown if one of the plans is not possible', async () => {
    const finished = await tried({ nemesis: 'risks:safe', system: store({ nemesis: '[{ kill: n9 }]' }) })
    expect(outcomes(finished)).toEqual(['unknown', 'not tried', 'valid'])
  })

  it.each([
    [ISOLATE, 'reads=serializable may be the cause'],
    [{ ...ISOLATE, anomalies: ['duplicate'] }, 'which this setting does not explain'],
  ])('does not blame a setting beside one that cannot be made safe (%#)', async (exposure, detail) => {
    const { record } = await tried({ system: store(exposure, 'reads=impossible') })
    expect(record.riskTrials.rows[0]).toMatchObject({ outcome: 'invalid', detail: expect.stringContaining(detail) })
  })

  it('injects the default faults if no setting is risky, and says so', async () => {
    const finished = await tried({ settings: {} })
    expect(finished.record.faults.length).toBeGreaterThan(0)
    expect(textOf(finished)).toContain('no risky setting in force')
  })

  it('does not let the known damage of one setting excuse another in a suite', async () => {
    const known = { 'stale-read': 'accepted', nonlinearizable: 'accepted' }
    const runner = await cellRunner({ system: store(), nemesis: 'risks', settings: BOTH, rate: '50', known })
    const { status, figures } = await runner.run(1, { out: temporaryFolder() })
    expect(status).toBe('unknown')
    expect(figures.risks[0]).toContain('pre-vote=off: none in this run')
  })
})

it('a valid run warns of a risky setting that its faults missed', async () => {
  const finished = await tried({ nemesis: 'none', time: '2s', settings: { 'pre-vote': 'off' } })
  expect(textOf(finished)).toMatch(
    /^✓ VALID.*pre-vote=off gives up.*unlikely to expose the risk.*--set pre-vote=off.*--nemesis risks/,
  )
})
