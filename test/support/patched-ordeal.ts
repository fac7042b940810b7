/** Runs the `ordeal` command with a bug patched into its sources, to show what the author of a buggy system would see. */
import { spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Ended, SHIM, temporaryFolder } from './ordeal-command.ts'
import { withoutOverridden } from './overriding.ts'
import { ROOT } from './source-files.ts'

/** A patch replaces texts in one source file. Each text must occur in the file. */
export type Patch = { readonly file: string; readonly replace: readonly (readonly [text: string, by: string])[] }

/** The environment variables with which the command is started. */
export type Command = Readonly<Record<string, string>>

export const UNPATCHED: Command = {}

/**
 * Returns the environment variables that make Node patch the files as it loads them, also in worker threads. A patched
 * copy of the sources would miss the compile cache, and take several seconds to start.
 */
export function patchedOrdeal(patches: readonly Patch[]): Command {
  const sources = Object.fromEntries(patches.map((patch) => [pathToFileURL(join(ROOT, patch.file)), patched(patch)]))
  const hook = join(temporaryFolder(), 'patch.cjs')
  writeFileSync(
    hook,
    `const sources = ${JSON.stringify(sources)}
require('node:module').registerHooks({
  load: (url, context, next) => (url in sources ? { ...next(url, context), source: sources[url] } : next(url, context)),
})`,
  )
  return { NODE_OPTIONS: `--require ${JSON.stringify(hook)}` }
}

function patched({ file, replace }: Patch): string {
  let text = readFileSync(join(ROOT, file), 'utf8')
  for (const [old, by] of replace) {
    if (!text.includes(old)) throw new Error(`${file} has no '${old}'`)
    text = text.replace(old, () => by)
  }
  return text
}

/** Runs the command to its end. `onOutput` receives everything printed on stderr so far, and may send a signal. */
export function runCommand(
  command: Command,
  args: readonly string[],
  onOutput: (stderr: string, kill: (signal: NodeJS.Signals) => void) => void = () => {},
): Promise<Ended> {
  const child = spawn(process.execPath, [SHIM, ...withoutOverridden(args)], {
    env: { ...process.env, NO_COLOR: '1', ...command },
  })
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
    onOutput(stderr, (signal) => child.kill(signal))
  })
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (exitCode) => resolve({ exitCode, stdout, stderr }))
  })
}
