/** Recognises what the code of a user's plan or scenario throws: a failed assertion, or another error with its place. */
import { isError } from '../built-ins.ts'
import { packageFile } from '../entry-points.ts'
import { HarnessError, messageOf, PluginError } from '../errors.ts'
import type { FailedAssertion } from '../verdict.ts'
import { firstPlaceIn } from './caller.ts'
import type { FileLine } from './step.ts'
import { placeText } from './text.ts'

/** The folders of ordeal's own code, in a clone and in an installed package. */
const OWN_FOLDERS = ['harness', 'nemesis', 'systems', 'checkers', 'dist'].map((folder) =>
  decodeURIComponent(packageFile(`${folder}/`).pathname),
)
const MESSAGE_MAX = 1_000
// biome-ignore lint/suspicious/noControlCharactersInRegex: Assertion libraries colour their diffs with these codes.
const COLOURS = /\u001b\[[\d;]*m/g

export function isUsersFile({ file }: FileLine): boolean {
  const path = file.startsWith('/') ? file : `${process.cwd()}/${file}`
  return !file.startsWith('node:') && !OWN_FOLDERS.some((folder) => path.startsWith(folder))
}

/** Returns the user's lines on the stack of an error, the innermost first. Lines in packages count only if there are no others. */
export function usersPlacesIn(error: unknown): readonly FileLine[] {
  if (!isError(error)) return []
  // The message may quote another stack, and an `async` frame only says who awaits ordeal.
  const frames = String(error.stack).replace(error.message, '').split('\n')
  const places = frames
    .flatMap((frame) => (/^ *at async /.test(frame) ? [] : (firstPlaceIn(frame) ?? [])))
    .filter(isUsersFile)
  const outsidePackages = places.filter(({ file }) => !/(^|\/)node_modules\//.test(file))
  return outsidePackages.length > 0 ? outsidePackages : places
}

/** node:assert, Chai and vitest name their errors alike. Those of Jest and Playwright have a `matcherResult`. */
export function failedAssertion(error: unknown, timeNs: number): FailedAssertion | undefined {
  if (!isError(error) || !(error.name === 'AssertionError' || 'matcherResult' in error)) return undefined
  const [place] = usersPlacesIn(error)
  const message = messageOf(error).replaceAll(COLOURS, '').trim().slice(0, MESSAGE_MAX)
  return { message: message || 'it has no message', ...(place && { place }), timeNs }
}

/** Returns PluginError SCRIPT_THREW if a user's scenario has thrown the error. Any other error is returned as it is. */
export function scenarioThrew(error: unknown): unknown {
  const [place] = error instanceof HarnessError ? [] : usersPlacesIn(error)
  // Ordeal's own code throws only errors, so any other value is the user's.
  if (place === undefined && isError(error)) return error
  return new PluginError(
    'SCRIPT_THREW',
    `the scenario failed${place ? ` at ${placeText(place)}` : ''}: ${messageOf(error)}`,
    {
      hint: 'Correct the scenario. To make an attempt invalid, use `assert` from node:assert.',
      facts: { ...place },
      cause: error,
    },
  )
}
