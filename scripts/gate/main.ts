/**
 * The gate runs every check and every test of the folder in which it is started (`npm run test:all`). With --remaining, it
 * leaves out what has already passed on this tree, and begins with what failed last (`npm run test:remaining`). With
 * --npm-test, it begins with that command itself, so that CI proves that the README's command works (`.ci/run`).
 */
import { execFileSync } from 'node:child_process'
import { constants } from 'node:os'
import { relative } from 'node:path'
import { Programs } from './programs.ts'
import { Results } from './results.ts'
import { CHECKS, runWork, type Work } from './schedule.ts'
import { ONE_FAILURE, Scoreboard } from './scoreboard.ts'
import { Steps, type TestFile, VITEST } from './steps.ts'

const USAGE_ERROR = 2
const args = process.argv.slice(2)
if (args.some((arg) => arg !== '--remaining' && arg !== '--npm-test')) {
  console.error('The gate takes no files or options. To run some tests, use: npx vitest run FILE')
  process.exit(USAGE_ERROR)
}

const results = new Results(process.cwd())
const board = new Scoreboard(results, console.log)
const programs = new Programs()
const notes: string[] = []

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.on(signal, () => {
    results.save()
    process.exitCode = 128 + constants.signals[signal]
    programs.interrupt(signal)
  })

try {
  const all = { checks: CHECKS, files: listTestFiles() }
  const steps = new Steps(programs, board)
  const left = args.includes('--npm-test') ? await afterNpmTest(all, steps) : all
  for (const work of args.includes('--remaining') ? remainingOf(left) : [left]) await runWork(work, steps)
} catch (error) {
  console.error(error)
  board.count('the gate itself', ONE_FAILURE)
}
// The last line must not read like a pass if some tests never ran.
if (programs.isInterrupted) board.count('the gate, which was interrupted', ONE_FAILURE)
results.save()
notes.push(`This run took ${(performance.now() / 60_000).toFixed(1)} minutes.`)
if (results.whyNotSaved !== undefined) notes.push(results.whyNotSaved)
if (programs.isInterrupted) notes.push('It was interrupted. To go on: npm run test:remaining')
else if (board.failures.length > 0) notes.push('To repeat what failed: npm run test:remaining')
console.log(`\n${board.summary(notes)}`)
process.exitCode ??= board.failures.length > 0 ? 1 : 0

function listTestFiles(): readonly TestFile[] {
  const json = execFileSync(process.execPath, [VITEST, 'list', '--filesOnly', '--json'], { encoding: 'utf8' })
  const listed: readonly { readonly file: string; readonly projectName: string }[] = JSON.parse(json)
  return listed.map(({ file, projectName }) => ({ name: relative(process.cwd(), file), project: projectName }))
}

/** Runs `npm test`, and returns all that it has not run. */
async function afterNpmTest(all: Work, steps: Steps): Promise<Work> {
  const finished = await steps.npmTest()
  return only(all, (name) => !finished.has(name))
}

/** Returns the earlier failures, and then all else that has not passed on this tree. */
function remainingOf(all: Work): readonly Work[] {
  const passed = only(all, (name) => results.hasPassedHere(name))
  notes.push(`${sizeOf(passed)} of ${sizeOf(all)} checks and test files had already passed on this tree.`)
  const left = only(all, (name) => !results.hasPassedHere(name))
  return [only(left, (name) => results.hasFailedLast(name)), only(left, (name) => !results.hasFailedLast(name))]
}

function only({ checks, files }: Work, isWanted: (name: string) => boolean): Work {
  return { checks: checks.filter(isWanted), files: files.filter(({ name }) => isWanted(name)) }
}

function sizeOf({ checks, files }: Work): number {
  return checks.length + files.length
}
