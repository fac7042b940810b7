/** What a release stored opens whole today, and today's files still have every field that it wrote. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { ROOT } from '../support/source-files.ts'
import { liveOf } from './support/live.ts'
import {
  fieldsOf,
  missing,
  pinned,
  programsOf,
  RELEASED,
  readJson,
  releases,
  storedFiles,
  writeFiles,
} from './support/pins.ts'
import { outcomeOf, outcomeOfPinned } from './support/today.ts'

const EXAMPLES = releases().flatMap((release) =>
  pinned(release, 'stored').map((example) => ({
    ...example,
    release,
    files: storedFiles(release, example.name),
  })),
)
const ofKinds = (...kinds) => EXAMPLES.filter(({ kind }) => kinds.includes(kind))

/** These runs of `--app` and tests with `cluster().app()` had real processes, so they can be opened but not repeated exactly. */
const LIVE = releases().flatMap((release) =>
  liveOf(release).flatMap(({ runs, printed }) =>
    runs.map((name) => ({
      name,
      release,
      exitCode: { valid: 0, invalid: 1 }[printed[name].verdict],
      files: storedFiles(release, name),
    })),
  ),
)
const OPENED = [...ofKinds('run', 'attempt', 'case'), ...LIVE]

/** Commands may write into the folder that they open, so they get a copy. */
function copyOf(files): string {
  const folder = temporaryFolder()
  writeFiles(folder, files)
  return folder
}

const findings = ({ results }) =>
  results.map(({ checker, verdict, anomalies }) => ({ checker, verdict, anomalies: anomalies.map(({ name }) => name) }))

describe('the command that made a stored example', () => {
  it.each(EXAMPLES.filter(({ release }) => release === RELEASED))(
    'writes and prints every field of the $name',
    async (example) => {
      // A seed belongs to a release, and among so few operations another draw may lack one kind. So runs are also tried with more.
      const more = { run: [' --rate 15'], suite: [' --time 30s', ' --seeds 2..5'] }[example.kind] ?? []
      const outcomes = []
      for (const options of ['', ...more]) outcomes.push(await outcomeOfPinned(example.command + options))
      expect(outcomes.map(({ exitCode }) => exitCode)).toContain(example.exitCode)
      const printed = outcomes.map(({ stdout }) => ({ 'stdout.json': stdout }))
      // Some fields appear only after certain faults, so the runs of a suite are also repeated with their stored faults.
      const runs = Object.keys(example.files).filter((path) => path.endsWith('/scenario.json'))
      for (const path of runs) outcomes.push(await outcomeOf(['run', join(copyOf(example.files), path, '..')]))
      expect(missing(fieldsOf(example.files), fieldsOf(...outcomes.map(({ files }) => files)))).toEqual([])
      expect(missing(example.printed, fieldsOf(...printed))).toEqual([])
    },
  )
})

describe('a stored folder', () => {
  it.each(OPENED)('is checked with the same findings: $name of $release', async (example) => {
    const { exitCode, stdout, stderr } = await ordealHere(['check', copyOf(example.files), '--json'])
    expect(exitCode, stderr).toBe(example.exitCode)
    const stored = findings(JSON.parse(example.files['record.json']))
    expect(findings(JSON.parse(stdout))).toEqual(expect.arrayContaining(stored))
  })

  it.each(OPENED)('gets its report, and keeps its verdict: $name of $release', async ({ files }) => {
    const folder = copyOf(files)
    const { exitCode, stderr } = await ordealHere(['report', folder])
    expect(exitCode, stderr).toBe(0)
    const record = JSON.parse(files['record.json'])
    // An attempt is judged again, and its sentences may be worded differently today.
    const after = readJson(folder, 'record.json')
    expect([after.verdict, after.counts, findings(after)]).toEqual([record.verdict, record.counts, findings(record)])
    const page = readFileSync(join(folder, 'report.html'), 'utf8')
    for (const { checker, anomalies } of findings(record))
      for (const name of [checker, ...anomalies]) expect(page).toContain(name)
  })

  it.each(LIVE)('keeps its totals and its steps, and names the instances: $name of $release', async ({ files }) => {
    const folder = copyOf(files)
    const damageOf = ({ results, app }) => ({ totals: results.flatMap(({ totals }) => totals ?? []), app })
    const { stdout } = await ordealHere(['check', folder, '--json'])
    const stored = JSON.parse(files['record.json'])
    expect(damageOf(JSON.parse(stdout))).toEqual(damageOf(stored))
    await ordealHere(['report', folder])
    const page = readFileSync(join(folder, 'report.html'), 'utf8')
    for (const node of stored.faults.flatMap(({ nodes }) => nodes)) expect(page).toContain(node)
  })

  it.each(ofKinds('run'))('repeats its faults, with the same verdict: $name of $release', async (example) => {
    const { exitCode, stdout, files } = await outcomeOf(['run', copyOf(example.files)])
    const [, schedule] = Object.entries(files).find(([path]) => path.endsWith('/schedule.json'))
    expect([exitCode, JSON.parse(schedule)]).toEqual([example.exitCode, JSON.parse(example.files['schedule.json'])])
    const faultsOf = (record) => JSON.parse(record).faults.map(({ type, target }) => ({ type, target }))
    const [repeated, stored] = [faultsOf(stdout), faultsOf(example.files['record.json'])]
    expect(repeated).toEqual(stored)
  })

  it.each(ofKinds('case'))('replays with the same verdict: $name of $release', async (example) => {
    const { stdout, stderr } = await ordealHere(['replay', copyOf(example.files), '--json'])
    expect(JSON.parse(stdout), stderr).toMatchObject({ sameVerdict: true })
  })
})

describe('a stored suite result', () => {
  it.each(ofKinds('suite'))('of $release merges into the same result, and serves as a baseline', async ({ files }) => {
    const merged = await outcomeOf(['merge', copyOf(files), '--baseline', copyOf(files)])
    const outline = ({ status, cells }) => [
      status,
      cells.map(({ name, runs }) => [name, runs.map(({ seed, verdict }) => [seed, verdict])]),
    ]
    expect(merged.exitCode).toBe(0)
    expect(outline(JSON.parse(merged.stdout))).toEqual(outline(JSON.parse(files['result.json'])))
  })
})

describe('a stored baseline', () => {
  it.each(ofKinds('baseline'))('of $release excuses its own failures, and no new one', async (example) => {
    const suite = programsOf(example.release)['failing.yaml']
    const failedCells = async (text) => {
      const file = join(copyOf({ 'failing.yaml': text }), 'failing.yaml')
      const { exitCode, stdout } = await outcomeOf([
        'suite',
        file,
        '--baseline',
        copyOf(example.files),
        '--fail-on-new',
      ])
      return [exitCode, ...JSON.parse(stdout).cells.flatMap(({ name, status }) => (status === 'failed' ? [name] : []))]
    }
    expect(example.exitCode).toBe(1)
    expect(await failedCells(suite)).toEqual([0])
    const broken = suite.replace(
      'nemesis: kill, maxOutage: 5s',
      'nemesis: failover, time: 13s, settings: { bug: ack-on-leader-write }',
    )
    expect(await failedCells(broken)).toEqual([1, 'healthy'])
  })
})

describe('the page on stored formats', () => {
  it('names every pinned release', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/stored-formats.md'), 'utf8')
    expect(releases()).toEqual(
      expect.arrayContaining([
        'e811753',
        '93b03036',
        '2fd3d661',
        '4d4da58b',
        'cf54378c',
        '0a6e7f8a',
        '12b2ccf1',
        RELEASED,
      ]),
    )
    for (const release of releases()) expect(page).toContain(release)
  })
})
