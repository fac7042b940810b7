import { describe, expect, it } from 'vitest'
import type { Confirmation, Recheck, Rerun } from '../../harness/core/results/confirmation.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { confirmationRows } from '../../reports/confirmation-sentences.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { textReport } from '../../reports/text/run.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'

const RUN = invalidRun()
/** This run record has only one anomaly, which keeps the expected sentences short. */
const RECORD: RunRecord = {
  ...RUN.record,
  results: RUN.record.results
    .slice(0, 1)
    .map((result) => ({ ...result, checker: 'linearizability', anomalies: result.anomalies.slice(0, 1) })),
}
const rows = (confirmation: Confirmation, record = RECORD) => confirmationRows({ ...record, confirmation })
const opinion = (about: Partial<Recheck>): Recheck => ({
  checker: 'linearizability',
  key: 'k1',
  opinion: 'agrees',
  steps: 2_000_000,
  ...about,
})
const rerun = (about: Partial<Rerun>): Rerun => ({ verdict: 'invalid', same: true, ...about })

describe('the confirmation rows of an invalid run', () => {
  it.each<readonly [readonly Recheck[], string]>([
    [[opinion({ op: 1234 })], 'an independent checker confirms the violation in key k1'],
    [[opinion({ op: 3 }), opinion({ key: 'k2', op: 9 })], 'an independent checker confirms the violation in 2 keys'],
    [
      [opinion({ opinion: 'undecided' })],
      'an independent checker could not decide key k1 within 2\u202f000\u202f000 steps',
    ],
    [
      [opinion({ opinion: 'disagrees' })],
      'an independent checker DOES find a valid order for key k1: one of the two is wrong, please report it',
    ],
    [[opinion({ checker: 'total-queue' })], 'an independent checker confirms the violation in queue k1'],
    [
      [opinion({ checker: 'log', opinion: 'disagrees' }), opinion({ checker: 'log', key: 'k2' })],
      'an independent checker does NOT find all of it in topic k1: one of the two is wrong, please report it; an independent checker confirms the violation in topic k2',
    ],
    [[], 'ordeal has no independent checker to confirm this violation'],
  ])('describe the rechecks %j', (twin, words) => {
    expect(rows({ twin })).toEqual([['recheck', words]])
  })

  it.each<readonly [readonly Rerun[], string]>([
    [[rerun({}), rerun({})], '2 of 2, same anomaly (stale-read)'],
    [
      [rerun({}), rerun({ verdict: 'valid', same: false }), rerun({ same: false })],
      '1 of 3, same anomaly (stale-read); 1 valid and 1 invalid otherwise',
    ],
    [[{ error: 'no engine', same: false }], '0 of 1, same anomaly (stale-read); 1 no verdict'],
    [
      [rerun({ sameHistory: true })],
      '1 of 1, same anomaly (stale-read): the same history byte for byte, as a simulated run always repeats',
    ],
    [
      [rerun({ same: false, sameHistory: false })],
      '0 of 1, same anomaly (stale-read), but NOT the same history: a simulated run must repeat, please report it',
    ],
  ])('describe the re-runs %j', (reruns, words) => {
    expect(rows({ twin: [opinion({})], reruns })[1]).toEqual(['re-runs', words])
  })

  it('are empty if the run is not invalid or has no confirmation', () => {
    expect(rows({ twin: [] }, validRun().record)).toEqual([])
    expect(confirmationRows(RECORD)).toEqual([])
  })

  it('appear in the text and HTML reports, and replace the hint about --confirm on the terminal', () => {
    const options = { colour: false, bundlePath: 'runs/x.tar.gz', verbose: true }
    const before = textReport(RECORD, RUN.history, options)
    expect(before).toContain('--confirm 3')
    const confirmation = { twin: [opinion({ op: 7 })], reruns: [rerun({})] }
    const after = textReport({ ...RECORD, confirmation }, RUN.history, options)
    expect(after).toContain('  recheck    an independent checker confirms the violation in key k1\n')
    expect(after).toContain('  re-runs    1 of 1, same anomaly (stale-read)\n')
    expect(after).toContain('  bundle     runs/x.tar.gz\n')
    expect(after).not.toContain('--confirm')
    const page = htmlReport({ ...RECORD, confirmation }, RUN.history)
    expect(page).toContain('<li><b>re-runs</b>: 1 of 1, same anomaly (stale-read)</li>')
  })
})
