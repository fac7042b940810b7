/** Rejects a path that was given as a stored run but holds something else, such as a suite, and suggests the right command. */
import { readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { UsageError } from '../core/errors.ts'
import { fieldsIn } from '../core/json.ts'
import { quoted } from '../core/replay-command.ts'
import { unlessThrown } from '../core/unless-thrown.ts'
import { CASE_FILE, SCENARIO_FILE, SCRIPT_FILE, storedKind } from '../run/store/store.ts'

export const KIND_NAMES = {
  run: 'an ordinary run',
  attempt: 'an attempt of a scenario',
  case: 'a case of a campaign',
} as const

/** Throws UsageError NOT_A_SCENARIO for a fault plan, a suite, or the results of a campaign's test or a scripted scenario. */
export function refuseOtherKinds(path: string): void {
  const refusal = refusalOf(path)
  if (refusal === undefined) return
  const [what, hint] = refusal
  throw new UsageError('NOT_A_SCENARIO', `${path} ${what}`, { hint, facts: { path } })
}

function refusalOf(path: string): readonly [what: string, hint: string] | undefined {
  const folder = [SCENARIO_FILE, SCRIPT_FILE, CASE_FILE].includes(basename(path)) ? dirname(path) : path
  const kind = storedKind(folder)
  if (kind === 'run') return undefined
  if (kind !== undefined)
    return [`holds ${KIND_NAMES[kind]}, and not the scenario of a run`, `To run it again: ordeal run ${quoted(folder)}`]
  if (/\.(ya?ml|[cm]?[jt]s)$/i.test(path))
    return [
      'is neither the folder of a run nor a scenario.json',
      `To run a plan: ordeal run --nemesis ${quoted(path)}\nTo run a suite: ordeal suite ${quoted(path)}`,
    ]
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined
  const suite = suiteFileOf(path)
  if (suite !== undefined) return ['holds the result of a suite', `To run it again: ordeal suite ${quoted(suite)}`]
  const latest = join(path, 'latest')
  return [
    `is a folder without a ${SCENARIO_FILE}`,
    storedKind(latest) ? `To repeat its newest run: ordeal run ${quoted(latest)}` : 'Give the folder of one run.',
  ]
}

function suiteFileOf(folder: string): string | undefined {
  const { file, cells } = fieldsIn(
    unlessThrown(() => JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')), {}),
  )
  return typeof file === 'string' && Array.isArray(cells) ? file : undefined
}
