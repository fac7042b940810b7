/** Refuses what `ordeal run` cannot repeat, and names the command that can. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { UsageError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import { isScriptRun, readAttempt } from '../run/directed/attempt-files.ts'
import { isRun, SCENARIO_FILE } from '../run/store/store.ts'

/** Throws UsageError NOT_A_SCENARIO for a plan, a suite's file, or the folder of a case, an attempt or a suite. */
export function refuseOtherKinds(path: string): void {
  const refusal = refusalOf(path)
  if (refusal === undefined) return
  const [what, hint] = refusal
  throw new UsageError('NOT_A_SCENARIO', `${path} ${what}`, { hint, facts: { path } })
}

function refusalOf(path: string): readonly [what: string, hint: string] | undefined {
  const folder = basename(path) === SCENARIO_FILE ? dirname(path) : path
  if (existsSync(join(folder, 'case.json')))
    return [
      'holds a case of a campaign, whose operations and faults are in case.json',
      `To run it again: ordeal replay ${quoted(folder)}`,
    ]
  if (isScriptRun(path))
    return ['holds an attempt of a directed scenario', `To run it again: ${readAttempt(path).details.replay}`]
  if (/\.(ya?ml|[cm]?[jt]s)$/i.test(path) && !isRun(path))
    return [
      'is neither the folder of a run nor a scenario.json',
      `To run a plan: ordeal run --nemesis ${quoted(path)}\nTo run a suite: ordeal suite ${quoted(path)}`,
    ]
  if (isRun(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined
  const suite = suiteFileOf(path)
  if (suite !== undefined) return ['holds the result of a suite', `To run it again: ordeal suite ${quoted(suite)}`]
  const latest = join(path, 'latest')
  return [
    `is a folder without a ${SCENARIO_FILE}`,
    isRun(latest) ? `To repeat its newest run: ordeal run ${quoted(latest)}` : 'Give the folder of one run.',
  ]
}

function suiteFileOf(folder: string): string | undefined {
  try {
    const { file, cells } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))
    return typeof file === 'string' && Array.isArray(cells) ? file : undefined
  } catch {
    return undefined
  }
}
