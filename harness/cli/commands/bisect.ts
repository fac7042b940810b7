/** `ordeal bisect` finds the versions or images at which the verdict of a run or of a directed scenario changes. */

import { UsageError } from '../../core/errors.ts'
import { integer, parseSettings, SEED_MAX } from '../../core/option-values.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { indexRuns } from '../../execute/write-reports.ts'
import { type Bisected, type Runner, runnerOf, searchBranch } from '../../suite/bisect-subject.ts'
import { type Search, searchText } from '../../suite/bisect-text.ts'
import { releaseBranches } from '../../suite/bisection.ts'
import type { Cell } from '../../suite/cells.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible, removingAndKeptIn } from '../terminal/interruptible.ts'
import { MESSAGES, print } from '../terminal/output.ts'

export type BisectOptions = Cell['options'] & {
  readonly set?: readonly string[]
  readonly versions?: string
  readonly images?: string
  readonly oneBranch?: boolean
  readonly anomaly?: string
  readonly reproduces?: string
  readonly confidence: string
  readonly maxAttempts: string
  readonly out: string
}

const ATTEMPTS_MAX = 10_000

/** Resolves with exit code 0 if the verdict changes, 1 if it does not, and 5 if a needed version stayed undecided. */
export async function bisect(args: readonly string[], options: BisectOptions): Promise<number> {
  const {
    versions,
    images,
    oneBranch,
    anomaly,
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
  const subjects: Bisected[] = []
  for (const subjectName of args.length > 0 ? args : [undefined]) {
    const runners = new Map<string, Runner>()
    for (const each of list) {
      const tested = images === undefined ? { version: each } : { image: each }
      runners.set(each, { ...(await runnerOf(subjectName, given, tested, trustPlugins, anomaly)), ...seeded })
    }
    subjects.push({ name: subjectName ?? 'run', runners })
  }
  const branches = oneBranch === true ? new Map([['', list]]) : releaseBranches(list)
  if (branches.size === list.length)
    throw new UsageError('BAD_OPTION', `no two of ${versions ?? images} are on one release branch`, {
      hint: 'To search them in the given order, add --one-branch.',
    })
  const searches: Search[] = []
  await interruptible(
    async (terminal) => {
      for (const subject of subjects)
        for (const [branch, members] of branches) {
          const search = await searchBranch(subject, branch, members, { certainty, out, anomaly }, terminal)
          searches.push(search)
          if (json !== true) print(pasteable(searchText(search, certainty)))
        }
    },
    () => removingAndKeptIn(out),
  )
  indexRuns(out, MESSAGES)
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
