import { existsSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { EnvironmentError } from '../../../../harness/core/errors.ts'
import { executeRun } from '../../../../harness/execute/execute-run.ts'
import { ShrinkTries } from '../../../../harness/execute/shrink/tries.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

vi.mock('../../../../harness/execute/execute-run.ts')

const HOUR_MS = 3_600_000
const CALM = { faults: [], timeNs: 1e6, isByRole: false, settings: ['fsync=off'] }
const FAILED = {
  isSimulated: false,
  timeline: CALM,
  finding: { kind: 'anomaly', checker: 'log', name: 'lost-write' },
  planOf: ({ timeNs }) => ({ name: 'shrunk', timeNs, body: [] }),
  runOf: () => ({}),
}
const NO_START = new EnvironmentError('NOT_READY', 'n1 did not start')

/** Lets the next run show this anomaly, and returns its folder. */
function nextRunShows(name) {
  const directory = temporaryFolder()
  vi.mocked(executeRun).mockResolvedValueOnce({
    directory,
    record: { results: [{ checker: 'log', anomalies: [{ name, ops: [] }] }] },
  })
  return directory
}

describe('the tries of a search', () => {
  it('count only the same anomaly as a hit, and keep only the folder of the first hit', async () => {
    const tries = new ShrinkTries(FAILED, '', { budgetMs: HOUR_MS }, {})
    const folders = ['duplicate', 'lost-write', 'lost-write'].map(nextRunShows)
    expect([await tries.shows(CALM), await tries.shows(CALM), await tries.shows(CALM)]).toEqual([false, true, true])
    expect(folders.map(existsSync)).toEqual([false, true, false])
  })

  it.each([
    [false, 'incomplete'],
    [true, true],
  ])(
    'count a silent system on an overloaded machine only if the first run had one too (%s)',
    async (wasOverloaded, outcome) => {
      const finding = { kind: 'failure', checker: 'closing', name: 'not-recovered' }
      const tries = new ShrinkTries({ ...FAILED, finding, wasOverloaded }, '', { budgetMs: HOUR_MS }, {})
      const results = [{ checker: 'closing', anomalies: [], doubts: [{ code: 'not-recovered' }] }]
      const record = { results, overload: 'its load was 20 on 2 processors' }
      vi.mocked(executeRun).mockResolvedValueOnce({ directory: temporaryFolder(), record })
      expect(await tries.shows(CALM)).toBe(outcome)
    },
  )

  it('repeat a try whose cluster failed without counting it, and give up after three failures in a row', async () => {
    const tries = new ShrinkTries(FAILED, '', { budgetMs: HOUR_MS }, {})
    vi.mocked(executeRun).mockRejectedValueOnce(NO_START).mockRejectedValueOnce(NO_START)
    nextRunShows('lost-write')
    expect([await tries.shows(CALM), tries.count, tries.failure]).toEqual([true, 1, undefined])
    vi.mocked(executeRun).mockRejectedValue(NO_START)
    expect([await tries.shows(CALM), tries.count, tries.failure]).toEqual([undefined, 1, NO_START])
  })

  it('call a plan impossible if no cluster starts without one of the settings, and go on', async () => {
    const tries = new ShrinkTries(FAILED, '', { budgetMs: HOUR_MS }, {})
    vi.mocked(executeRun).mockRejectedValue(NO_START)
    expect([await tries.shows({ ...CALM, settings: [] }), tries.failure]).toEqual(['impossible', undefined])
  })

  it('begin only if they fit into the budget', () => {
    const tries = new ShrinkTries(FAILED, '', { budgetMs: HOUR_MS }, {})
    const long = { ...CALM, timeNs: 0.6 * HOUR_MS * 1e6 }
    expect([tries.hasTimeFor([long]), tries.hasTimeFor([long, long])]).toEqual([true, false])
  })

  it('are aborted when the budget ends', async () => {
    vi.mocked(executeRun).mockImplementation(
      (_plan, _out, { signal }) =>
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
    )
    const tries = new ShrinkTries(FAILED, '', { budgetMs: 5 }, {})
    expect([await tries.shows(CALM), tries.count, tries.failure]).toEqual([undefined, 0, undefined])
  })
})
