/** One run has one name, wherever a user reads it or writes it. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { expectableIn } from '../../../harness/core/results/expectation.ts'
import { CUT_OFF, namedRuns } from '../../support/named-runs.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const ALONE = { bug: 'ack-on-leader-write' }
const BRIEF = { ...CUT_OFF, skipLeaderTurns: true }
/** Stale reads come before the cut, and hide the losses that it causes. */
const LATE_CUT = {
  ...CUT_OFF,
  rate: 50,
  time: '4s',
  nemesis: [{ at: '1500ms', isolate: 'leader', for: '2s' }],
  settings: { ...ALONE, reads: 'serializable' },
}
const TRANSACTIONS = { system: 'txn-kv', workload: 'append', rate: 200, time: '300ms', nemesis: 'none' }

it('over 200 invalid runs have the same first name in the terminal, the page, JUnit, a suite and `expect`', async () => {
  const cells = [
    [{ ...BRIEF, settings: ALONE }, 70],
    [{ ...BRIEF, settings: { ...ALONE, reads: 'serializable' } }, 60],
    [{ ...LATE_CUT, skipLeaderTurns: true }, 16],
    [{ ...BRIEF, settings: ALONE, workload: 'set' }, 15],
    [{ ...BRIEF, settings: { reads: 'serializable' } }, 20],
    [{ ...BRIEF, settings: { bug: 'apply-uncommitted' } }, 20],
    [{ ...TRANSACTIONS, settings: { bug: 'dirty-write' } }, 25],
  ]
  const all = []
  let hiddenLosses = 0
  for (const [cell, seeds] of cells)
    for await (const { seed, record, names, terminal, figures } of namedRuns(cell, seeds, temporaryFolder())) {
      const about = `${JSON.stringify(cell)}, seed ${seed}`
      const loss = cell.workload === 'set' ? 'lost-element' : 'lost-write'
      const name = figures.totals.lost?.count ? loss : names.terminal
      expect(expectableIn(record).includes('lost-write'), about).toBe(name === loss)
      expect(names, about).toEqual({ terminal: name, page: name, junit: name, suite: name, expect: name })
      expect(terminal, about).toContain(`INVALID  ${figures.headline}`)
      all.push(name)
      hiddenLosses += Number(record.results.some(({ anomalies }) => anomalies.some(({ wasHidden }) => wasHidden)))
    }
  expect(all.length).toBeGreaterThan(200)
  expect(new Set(all).size).toBeGreaterThan(4)
  expect(hiddenLosses).toBeGreaterThan(0)
})

async function suiteOf(definition, ...options) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'suite.json'), JSON.stringify(definition))
  const { stdout } = await ordealHere(['suite', join(folder, 'suite.json'), '--out', folder, '--json', ...options])
  const runs = JSON.parse(stdout).cells.flatMap((cell) => cell.runs)
  return runs.map((run) => {
    const path = join(folder, run.folder)
    return { ...run, path, read: (file) => readFileSync(join(path, file), 'utf8') }
  })
}

/** This run has a lost update and stale reads. Its totals count a lost write, and a suite also finds `nonlinearizable`. */
const LOST_UPDATE = { rate: 50, seeds: [9], settings: ALONE, nemesis: 'failover' }

it('a run with a loss passes if it expects that loss, but not if it expects a lesser anomaly, and then says what it found', async () => {
  const expecting = ['lost-write', 'stale-read', 'garbage-read'].map((name) => ({ expect: `invalid:${name}` }))
  const [plain, lost, lesser, unmet] = await suiteOf({ ...LOST_UPDATE, include: [{ name: 'plain' }, ...expecting] })
  expect([plain.failure.kind, plain.found]).toEqual(['lost-write', expect.arrayContaining(['nonlinearizable'])])
  expect(plain.failure.rows).toContainEqual({ label: 'why', text: expect.stringContaining('in the log of n2 alone') })
  expect(plain.read('report.html')).toContain('<h1 id="verdict">An acknowledged write was lost')
  expect([lost.status, lesser.status, unmet.status]).toEqual(['passed', 'failed', 'failed'])
  const sentence =
    'Expected invalid:garbage-read, but the verdict is invalid (lost-write, lost-update, stale-read, nonlinearizable).'
  expect(unmet.failure.cause).toContain(sentence)
  expect(unmet.read('junit.xml')).toContain(sentence)
  expect(unmet.read('report.html')).toContain('but it found lost-write, lost-update, stale-read and nonlinearizable.')
})

it('a hidden loss is explained by the events around it, and `ordeal check` gives the same name', async () => {
  const [{ read, path }] = await suiteOf({ ...LATE_CUT, seeds: [18], expect: 'invalid' })
  const lossesIn = ({ results }) =>
    results.flatMap(({ anomalies }) => anomalies).filter(({ name }) => name === 'lost-write')
  const record = JSON.parse(read('record.json'))
  expect(lossesIn(record)).toMatchObject([{ wasHidden: true, sentence: expect.stringContaining('got revision 44') }])
  expect(record.inside.gist).toContain('(1, 46)')
  expect(lossesIn(JSON.parse((await ordealHere(['check', path, '--json'])).stdout))).toEqual(lossesIn(record))
})

/** Release 0.6.0 gave these names to such runs in a suite's result. */
const OF_RELEASE = [
  { seed: 1, found: 'lost-write stale-read nonlinearizable' },
  { seed: 18, found: 'lost-write stale-read nonlinearizable' },
  { seed: 13, found: 'lost-write lost-update stale-read nonlinearizable' },
  { cell: CUT_OFF, seed: 2, found: 'lost-write nonlinearizable' },
]

describe.each(OF_RELEASE)('what release 0.6.0 accepted of seed $seed', ({ cell, seed, found }) => {
  const tested = { ...(cell ? { ...cell, settings: ALONE } : LATE_CUT), seeds: [seed] }
  const knowing = (names) => ({ known: Object.fromEntries(names.map((name) => [name, 'a reason'])) })
  const names = found.split(' ')

  it('still meets `known` and a baseline, and a loss still needs its own entry', async () => {
    const include = [
      { name: 'in the baseline' },
      { name: 'known', ...knowing(names) },
      { name: 'without the loss', ...knowing(names.slice(1)) },
    ]
    const identity = { subject: '', exact: '' }
    const cells = [{ name: 'in the baseline', status: 'failed', identity, runs: [{ found: names }] }]
    const baseline = join(temporaryFolder(), 'result.json')
    writeFileSync(baseline, JSON.stringify({ format: 1, cells }))
    const runs = await suiteOf({ ...tested, include }, '--baseline', baseline, '--fail-on-new')
    expect(runs.map(({ status }) => status)).toEqual([...include.slice(1).map(() => 'passed'), 'failed'])
  })
})
