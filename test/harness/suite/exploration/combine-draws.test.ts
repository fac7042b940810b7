import { describe, expect, it } from 'vitest'
import { withComparison, withOldFailuresPassed, withOldFindingsPassed } from '../../../../harness/suite/baseline.ts'
import { combine } from '../../../../harness/suite/combine.ts'
import { appendToJournal, beginJournal, readJournals } from '../../../../harness/suite/journal.ts'
import { countRun, isKept, surplusOf } from '../../../../harness/suite/kept-runs.ts'
import { promiseText } from '../../../../reports/suite/exploration/sentences.ts'
import {
  drawEntry,
  finding,
  journalOf,
  resultOf,
  SCOPE,
  SMALLEST,
  TEST,
  UNDECIDED,
} from '../../../support/explorations.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const [LOSS, CRASH] = [finding('lost-write', { rank: 0 }), finding('crash-panic-abcdef')]
const OPEN = finding('stale-read', { unspecified: 'The promises do not cover disk.' })
const valid = (...seeds) => seeds.map((seed) => drawEntry(seed))
const open = (seed) => drawEntry(seed, [], { doubt: UNDECIDED })
const error = (seed, more) => ({ cell: 0, seed, error: 'no start', mayRetry: true, ...more })
const followedUp = (seed, smallest = SMALLEST) =>
  drawEntry(seed, [{ ...LOSS, followUp: { tries: 5, smallest } }], {
    followedUp: LOSS.name,
    seconds: 200,
  })
const WATCH = { test: { ...TEST, workload: 'watch' } }
const analysisOf = (result) => result.cells[0].exploration

describe('the status of an exploration', () => {
  const known = { [CRASH.name]: 'a link' }
  const strict = { ...SCOPE, failsOnUnspecified: true }

  it.each([
    ['valid draws', valid(1, 2), 'passed'],
    ['a crash in a run', [...valid(1), drawEntry(2, [CRASH])], 'failed'],
    [
      'a finding, although most draws are open',
      [open(1), open(2), drawEntry(3, [LOSS], { doubt: UNDECIDED })],
      'failed',
    ],
    ['half of the draws open', [...valid(1, 2), open(3), error(4)], 'passed'],
    ['more than half of the draws open', [...valid(1), open(3), error(4)], 'unknown'],
    ['damage under unspecified conditions', [drawEntry(1, [OPEN])], 'passed'],
    ['the same, if the user asks', [drawEntry(1, [OPEN], { scope: strict })], 'failed'],
    [
      'a crash of observation, whatever the user asks',
      [drawEntry(1, [{ ...CRASH, isOfObservation: true }], { scope: strict })],
      'passed',
    ],
    ['a known finding', [drawEntry(1, [CRASH], { known })], 'passed'],
    ['a known finding beside another', [drawEntry(1, [CRASH, LOSS], { known })], 'failed'],
    ['a known finding beside an undecided check', [drawEntry(1, [CRASH], { known, doubt: UNDECIDED })], 'unknown'],
    [
      'a loss that is known by its group',
      [drawEntry(1, [finding('mine', { group: 'any-loss' })], { known: { 'any-loss': 'yes' } })],
      'passed',
    ],
    ['errors that a retry overcame', [error(1), error(1), ...valid(1)], 'passed'],
    ['a draw that the budget stopped', [...valid(1), { cell: 0, seed: 2, cutOff: true, seconds: 300 }], 'passed'],
    ['a draw that hung for hours', [...valid(1), { cell: 0, seed: 2, cutOff: true, seconds: 20_000 }], 'incomplete'],
    ['an error that may hide a violation', [...valid(1, 2), error(3, { mayHideViolation: true })], 'incomplete'],
    ['two errors at the end', [...valid(1, 2, 3), error(4), error(5)], 'passed'],
    [
      'so many errors that the shard gave up',
      [...valid(1, 2, 3, 4, 5, 6, 7, 8, 9), ...[11, 12, 13, 14, 15, 16, 17, 18].map((seed) => error(seed))],
      'incomplete',
    ],
    ['no draw at all', [], 'incomplete'],
  ])('with %s', (_, entries, status) => {
    expect(resultOf(entries).status).toBe(status)
  })
})

describe('the analysis of an exploration', () => {
  it('has each finding once, the worst first, with the seeds of all shards', () => {
    const shard = (index, entries) => journalOf(entries, { id: `s${index}`, shard: { index, total: 2 } })
    const result = combine([
      shard(1, [drawEntry(0, [CRASH]), drawEntry(2, [OPEN]), drawEntry(4, [LOSS, CRASH])]),
      shard(2, [drawEntry(1, [CRASH])]),
    ])
    expect(analysisOf(result).findings).toMatchObject([
      { name: LOSS.name, seeds: [4], isFailing: true, firstAfterSeconds: 180, example: { folder: 's1/run-4' } },
      { name: CRASH.name, seeds: [0, 1, 4], isFailing: true, firstAfterSeconds: 60 },
      { name: OPEN.name, isFailing: false },
    ])
  })

  it('has a run of each other workload that showed an anomaly, since another bug may have the same symptom', () => {
    const ofWatch = { ...LOSS, rows: [{ label: 'what', text: 'A watched key was lost.' }] }
    const { folder: _, ...thinned } = drawEntry(2, [ofWatch], WATCH)
    const entries = [drawEntry(0, [LOSS, CRASH]), drawEntry(1, [LOSS]), thinned, drawEntry(3, [ofWatch, CRASH], WATCH)]
    const [loss, crash] = analysisOf(resultOf(entries)).findings
    expect(loss.otherWorkloads).toEqual([
      { workload: 'watch', seed: 3, folder: 'a/run-3', what: 'A watched key was lost.', bugs: [] },
    ])
    expect(crash.otherWorkloads).toBeUndefined()
  })

  it('keeps a known bug and an excuse with the client whose run they fit', () => {
    const ofJava = { ...LOSS, bugs: ['a marker is dropped'], unspecified: 'The power failed.' }
    const java = { test: { ...TEST, workloadSettings: ['client=java'] } }
    const [loss] = analysisOf(resultOf([drawEntry(1, [LOSS]), drawEntry(2, [ofJava], java)])).findings
    expect(loss.bugs).toEqual([])
    expect(loss.otherWorkloads).toMatchObject([
      { workload: `${TEST.workload} client=java`, bugs: ofJava.bugs, unspecified: ofJava.unspecified },
    ])
  })

  it('tells runs of the same workload apart only by the settings that they really lacked', () => {
    const declared = ['client=java', 'idempotent=on']
    const entries = [
      drawEntry(1, [LOSS], { test: { ...TEST, workloadSettings: declared, settings: declared } }),
      ...[declared, ['idempotent=on'], []].map((settings, i) =>
        drawEntry(2 + i, [LOSS], { test: { ...TEST, settings } }),
      ),
    ]
    expect(analysisOf(resultOf(entries)).findings[0].otherWorkloads).toMatchObject([
      { seed: 3, workload: 'register without client=java' },
      { seed: 4, workload: 'register without client=java or idempotent=on' },
    ])
  })

  it('counts a finding as soon as one run shows it under promised conditions', () => {
    const { unspecified: _, ...promised } = OPEN
    const [shown] = analysisOf(resultOf([drawEntry(1, [OPEN]), drawEntry(2, [promised])])).findings
    expect([shown.seeds, shown.example.seed, shown.unspecified, shown.isFailing]).toEqual([[1, 2], 2, undefined, true])
  })

  it('takes a follow-up in place of its run, and keeps the two times apart', () => {
    const { cells } = resultOf([drawEntry(1, [LOSS]), drawEntry(2, [LOSS]), followedUp(2)])
    expect(cells[0].runs.map(({ seed, seconds }) => [seed, seconds])).toEqual([
      [1, 60],
      [2, 60],
    ])
    expect(cells[0].exploration).toMatchObject({
      concluded: 2,
      seconds: { search: 120, clients: 80, followUps: 200 },
      findings: [{ example: { seed: 2 }, followUp: { smallest: SMALLEST } }],
    })
  })

  it('gives the finding of a try the folder of that try, and the time of its follow-up', () => {
    const later = drawEntry(1, [LOSS, { ...CRASH, ofTry: 'tries/1' }], { followedUp: LOSS.name, seconds: 200 })
    expect(analysisOf(resultOf([drawEntry(1, [LOSS]), later])).findings).toMatchObject([
      { firstAfterSeconds: 60, example: { folder: 'a/run-1' } },
      { firstAfterSeconds: 260, example: { folder: 'a/run-1/tries/1' } },
    ])
  })

  it('keeps the run if its follow-up was stopped, or lost its files', () => {
    const { folder: _, ...lost } = followedUp(1)
    for (const later of [lost, { cell: 0, seed: 1, cutOff: true, seconds: 9 }]) {
      const { findings, stopped } = analysisOf(resultOf([drawEntry(1, [LOSS]), later]))
      expect([findings[0].example.folder, findings[0].followUp, stopped]).toEqual(['a/run-1', undefined, 0])
    }
  })

  it('counts as tested only what runs with a conclusion had in force', () => {
    const aimed = drawEntry(2, [], { test: { ...drawEntry(0).draw.test, faults: ['aimed'] } })
    const { tested, inconclusive } = analysisOf(
      resultOf([...valid(1), aimed, drawEntry(3, [], { doubt: UNDECIDED, inForce: ['members'] })]),
    )
    expect(tested.faults).toEqual({ kill: 2, aimed: 1 })
    expect(inconclusive).toEqual([{ ...UNDECIDED, seeds: [3], folder: 'a/run-3' }])
  })

  it('is the same after its journal was stored', () => {
    const journal = journalOf([
      drawEntry(1, [LOSS, OPEN]),
      followedUp(1),
      open(2),
      error(3, { seconds: 4, mayHideViolation: true }),
    ])
    const directory = beginJournal(temporaryFolder(), { id: 'a', plan: journal.plan, shard: journal.shard })
    for (const line of [...journal.attempts, { finished: true }]) appendToJournal(directory, line)
    expect(combine(readJournals([directory]))).toEqual(combine([journal]))
  })
})

describe('the baseline of an exploration', () => {
  function gated(entries) {
    const [baseline, journal] = [resultOf([drawEntry(1, [CRASH])]), journalOf(entries)]
    return withOldFindingsPassed(
      withComparison(combine([withOldFailuresPassed(journal, baseline)]), baseline, journal.plan),
    )
  }

  it('excuses a finding by its name, whatever its seed', () => {
    expect(gated([drawEntry(9, [CRASH])]).status).toBe('passed')
  })

  it('excuses no new finding in the same run, and no undecided check', () => {
    const result = gated([drawEntry(9, [LOSS, CRASH])])
    expect([result.status, ...analysisOf(result).findings.map(({ isFailing }) => isFailing)]).toEqual([
      'failed',
      true,
      false,
    ])
    expect(gated([drawEntry(9, [CRASH], { doubt: UNDECIDED })]).status).toBe('unknown')
  })
})

describe('the folders of an exploration', () => {
  function keptSeeds(entries) {
    const seen = { passed: 0, failed: 0, unknown: 0, known: 0, outageNs: -1 }
    return entries.flatMap(({ folder, ...run }) => {
      const isWanted = isKept(run, { seen, shard: { index: 1, total: 1 }, firstShard: 1 })
      countRun(seen, isWanted ? { ...run, folder } : run)
      return isWanted ? run.seed : []
    })
  }

  it('are three for each finding, and one each for valid and open runs', () => {
    const crashes = [1, 2, 3, 4].map((seed) => drawEntry(seed, [CRASH]))
    expect(keptSeeds([...crashes, ...valid(5, 6), open(7), open(8), drawEntry(9, [CRASH, LOSS])])).toEqual([
      1, 2, 3, 5, 7, 9,
    ])
  })

  it('include a run of each further workload that shows an anomaly, but not of each that shows a crash', () => {
    const first = [1, 2, 3].map((seed) => drawEntry(seed, [LOSS, CRASH]))
    expect(keptSeeds([...first, drawEntry(4, [CRASH], WATCH), drawEntry(5, [LOSS], WATCH)])).toEqual([1, 2, 3, 5])
  })

  it('are only the first of each finding once they are large', () => {
    const large = (seed, found) => drawEntry(seed, [found], { bytes: 1.5e9 })
    expect(keptSeeds([large(1, CRASH), large(2, CRASH), large(3, LOSS)])).toEqual([1, 3])
    expect(keptSeeds([large(1, LOSS), drawEntry(2, [LOSS], { ...WATCH, bytes: 1.5e9 })])).toEqual([1])
  })

  it('all survive a merge, even those of runs that passed', () => {
    expect(
      surplusOf([journalOf([1, 2, 3, 4, 5].map((seed) => drawEntry(seed, [{ ...OPEN, name: `n${seed}` }])))]).size,
    ).toBe(0)
  })
})

describe('a crash after a fault that no promise covers', () => {
  const after = (uncovered, more) => ({ ...CRASH, uncovered, ...more })
  const proved = drawEntry(1, [after(['clock'], { unspecified: 'It needs clock.' })], { followedUp: CRASH.name })

  it('fails the exploration until the tries of one draw have shown that it needs that fault', () => {
    const draws = [drawEntry(1, [after(['clock'])]), drawEntry(2, [after(['clock', 'disk'])])]
    expect([resultOf(draws).status, resultOf([...draws, proved]).status]).toEqual(['failed', 'passed'])
  })

  it('is said to count, unless it is a crash of the code that only observes the cluster', () => {
    const texts = [false, true].map((isOfObservation) => promiseText(after(['clock'], { isOfObservation })))
    expect(texts).toEqual([expect.stringContaining('It counts'), undefined])
  })

  it('still fails it if it also came without that fault', () => {
    const draws = [drawEntry(1, [after(['clock'])]), drawEntry(2, [after(['disk'])])]
    expect(resultOf([...draws, proved]).status).toBe('failed')
  })
})

it('the analysis names a workload that did not fit, and does not miss it', () => {
  const unfit = [{ what: ['watch'], why: 'In a trial without faults, it failed.' }]
  const { workloads, untested } = analysisOf(resultOf([drawEntry(1, [], { unfit })]))
  expect([workloads, untested[0]]).toEqual([['register'], unfit[0]])
})
