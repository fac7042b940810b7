/** `ordeal bisect`: finds the versions or images at which the verdict of a run or of a directed scenario changes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Search, searchText } from '../../../reports/text/bisect.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import type { Verdict } from '../../core/verdict.ts'
import { displayPath } from '../../execute/display-path.ts'
import { indexRuns } from '../../execute/write-reports.ts'
import { SCENARIO_FILE } from '../../run/store.ts'
import { checkScenario } from '../../scenario/check-scenario.ts'
import { integer, parseSettings, SEED_MAX } from '../../scenario/scenario-options.ts'
import { bisectVersions, type Certainty, releaseBranches } from '../../suite/bisection.ts'
import { type CellRunner, cellRunner, runPlanned } from '../../suite/cell-runner.ts'
import { type Cell, requireFitting } from '../../suite/cells.ts'
import { SEED_COUNT } from '../../suite/seeds.ts'
import { EXIT } from '../exit-codes.ts'
import { errorWords } from '../terminal/error-text.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, say } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'
import { scenarioAt } from './run.ts'

export type BisectOptions = Cell['options'] & {
  readonly set?: readonly string[]
  readonly seed?: string
  readonly versions?: string
  readonly images?: string
  readonly oneBranch?: boolean
  readonly anomaly?: string
  readonly reproduces?: string
  readonly confidence: string
  readonly maxAttempts: string
  readonly trustPlugins?: boolean
  readonly out: string
  readonly json?: boolean
}

const ATTEMPTS_MAX = 10_000

/** `firstSeed`: each version gets the same seeds, from this one on. */
type Runner = Pick<CellRunner, 'run'> & { readonly firstSeed: number }
type Subject = { readonly name: string; readonly runners: ReadonlyMap<string, Runner> }
type Searching = {
  readonly options: BisectOptions
  readonly certainty: Certainty
  readonly status: StatusLine
  readonly signal: AbortSignal
}

/** Resolves with 0 if it found a change, 1 if there is none, 5 if a version that it needed stayed undecided. */
export async function bisect(words: readonly string[], options: BisectOptions): Promise<number> {
  const {
    versions,
    images,
    oneBranch,
    anomaly: _,
    reproduces,
    confidence,
    maxAttempts,
    trustPlugins = false,
    out,
    json,
    set,
    seed,
    ...rest
  } = options
  const list = listOf(options)
  const certainty = {
    confidence: share('confidence', confidence, 0.999999),
    maxAttempts: integer('max-attempts', maxAttempts, 1, ATTEMPTS_MAX),
    ...(reproduces !== undefined && { rate: share('reproduces', reproduces, 1) }),
  }
  const given = { ...rest, ...(set && { settings: parseSettings(set) }) }
  const seeded = seed !== undefined && { firstSeed: integer('seed', seed, 0, SEED_MAX) }
  const subjects: Subject[] = []
  for (const word of words.length > 0 ? words : [undefined]) {
    const runners = new Map<string, Runner>()
    for (const each of list) {
      const tested = images === undefined ? { version: each } : { image: each }
      runners.set(each, { ...(await runnerOf(word, given, tested, trustPlugins)), ...seeded })
    }
    subjects.push({ name: word ?? 'run', runners })
  }
  const branches = oneBranch === true ? new Map([['', list]]) : releaseBranches(list)
  if (branches.size === list.length)
    throw new UsageError('BAD_OPTION', `no two of ${versions ?? images} are on one release branch`, {
      hint: 'To search them in the given order, add --one-branch.',
    })
  const searches: Search[] = []
  await interruptible(
    async (status, signal) => {
      for (const subject of subjects)
        for (const [branch, members] of branches) {
          const search = await searchBranch(subject, branch, members, { options, certainty, status, signal })
          searches.push(search)
          if (json !== true) print(searchText(search, certainty))
        }
    },
    () => `removing what was started; what was recorded stays in ${displayPath(out)}`,
  )
  indexRuns(out)
  if (json === true) print(`${JSON.stringify(searches)}\n`)
  if (searches.some((search) => search.versions.some(({ state }) => state === 'undecided'))) return EXIT.unknown
  return searches.some(({ boundaries }) => boundaries.length > 0) ? EXIT.valid : EXIT.invalid
}

function listOf({ versions, images }: BisectOptions): readonly string[] {
  const list = [...new Set((versions ?? images ?? '').split(/[\s,]+/).filter(Boolean))]
  if (list.length >= 2 && (versions === undefined || images === undefined)) return list
  throw new UsageError('BAD_OPTION', 'bisect needs either --versions or --images, with at least two of them', {
    hint: '`ordeal images list` shows the versions.',
  })
}

function share(option: string, text: string, max: number): number {
  const value = text.endsWith('%') ? Number(text.slice(0, -1)) / 100 : Number(text)
  if (value > 0 && value <= max) return value
  throw new UsageError(
    'BAD_OPTION',
    `--${option} ${text}: expected a share above 0 and at most ${max}, such as 0.9 or 90%`,
  )
}

async function runnerOf(
  word: string | undefined,
  given: Cell['options'],
  tested: { version: string } | { image: string },
  trustPlugins: boolean,
): Promise<Runner> {
  if (word === undefined || !(word.endsWith('.json') || existsSync(join(word, SCENARIO_FILE)))) {
    const options = { system: 'etcd', ...given, ...tested, ...(word !== undefined && { scenario: word }) }
    requireFitting(options)
    return { ...(await cellRunner(options)), firstSeed: 1 }
  }
  if (Object.keys(given).length > 0)
    throw new UsageError(
      'SCENARIO_AND_OPTIONS',
      `a stored run makes every choice: leave out ${Object.keys(given).join(', ')}`,
    )
  const planned = await scenarioAt(word, trustPlugins)
  const { version: _, image: __, expect: ___, ...stored } = planned.scenario
  if (stored.attached !== undefined)
    throw new UsageError('BAD_OPTION', `${word} tested a cluster that was running, so ordeal cannot change its version`)
  const scenario = { ...stored, ...tested }
  checkScenario(scenario, planned.own)
  return {
    firstSeed: stored.seed,
    run: (seed, running) => runPlanned({ ...planned, scenario: { ...scenario, seed } }, running),
  }
}

async function searchBranch(
  { name, runners }: Subject,
  branch: string,
  versions: readonly string[],
  { options, certainty, status, signal }: Searching,
): Promise<Search> {
  const failures = new Map<string, Search['failures'][string]>()
  const obstacles = new Map<string, string>()
  const attempt = async (version: string, earlier: number, onProgress: (text: string) => void): Promise<Verdict> => {
    const { run, firstSeed } = runners.get(version) as Runner
    try {
      const {
        verdict,
        kinds,
        failure,
        folder = '',
      } = await run((firstSeed + earlier) % SEED_COUNT, { out: options.out, signal, onProgress })
      if (failure === undefined) return 'valid'
      if (verdict === 'invalid' && (options.anomaly === undefined || kinds.includes(options.anomaly))) {
        failures.set(version, { ...failure, folder: displayPath(folder) })
        return 'invalid'
      }
      obstacles.set(version, `${failure.kind}: ${failure.cause}`)
    } catch (error) {
      if (signal.aborted || !(error instanceof EnvironmentError) || error.code === 'NO_ENGINE') throw error
      obstacles.set(version, errorWords(error))
    }
    return 'unknown'
  }
  const bisection = await bisectVersions(versions, certainty, async (version, earlier) => {
    const label = `${version}, attempt ${earlier + 1}`
    const verdict = await attempt(version, earlier, (text) => status.progress(() => `${label}: ${text}`))
    status.clear()
    say(`${name} on ${label}: ${verdict}`)
    return verdict
  })
  return {
    subject: name,
    branch,
    ...bisection,
    failures: Object.fromEntries(failures),
    obstacles: Object.fromEntries(obstacles),
  }
}
