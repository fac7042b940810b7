/** Parses the command lines in the docs as the program would, without running them. */
import type { Command } from 'commander'
import { assertNames } from '../../checkers/history-file.ts'
import { checkerNamed } from '../../checkers/index.ts'
import { createProgram } from '../../harness/cli/program/program.ts'
import type { CheckOptions } from '../../harness/execute/check/check-options.ts'
import { isPluginPath } from '../../harness/plugins/import-plugin.ts'
import { isInline } from '../../harness/plugins/plan-file.ts'
import { loadFaults } from '../../harness/scenario/load-faults.ts'
import { itemsOf } from '../../harness/scenario/nemesis-items.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../harness/scenario/scenario-options.ts'

/** Returns the `ordeal ...` commands in a text, one per line, without the prompt, `npx`, `npm run` and comments. */
export function commandLines(code: string): readonly string[] {
  return code.split('\n').flatMap((line) => {
    const match = /^(?:\$ )?(?:npx (?:--no-install )?|npm run ordeal -- )?(?=ordeal\b)([^#]*)/.exec(line.trim())
    return match?.[1] === undefined ? [] : [match[1].trim()]
  })
}

/** Returns true if the line contains a placeholder, such as RUN in `ordeal report RUN`, or a quoted command of the reader's. */
function isSynopsis(line: string): boolean {
  return /(^|[\s=/])[A-Z]{2,}\b|\\\||\.\.\.|\[|'[^' ]* [^']*'/.test(line)
}

/**
 * Returns the error that the program would report for the line, or undefined. Values are not checked in a line with
 * placeholders.
 */
export async function commandProblem(line: string): Promise<string | undefined> {
  const [, ...args] = line.match(/(?:'[^']*'|\S)+/g) ?? []
  const program = createProgram(() => {})
  const check = isSynopsis(line) ? () => {} : checkValues
  for (const command of commandsIn(program)) {
    command.configureOutput({ writeErr: () => {}, writeOut: () => {} })
    command.action((...given: readonly unknown[]) => check(command.name(), given))
  }
  if (args.length === 0) return undefined
  try {
    await program.parseAsync(args, { from: 'user' })
    return undefined
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

/** Returns all commands that have no subcommands. A group of commands has no action of its own. */
function commandsIn(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => (child.commands.length > 0 ? commandsIn(child) : [child]))
}

/**
 * Throws if `ordeal run` or `ordeal check` would reject the values of these options. `given` is what commander passes
 * to an action: the arguments, the options, and the command itself.
 */
async function checkValues(command: string, given: readonly unknown[]): Promise<void> {
  const typed = given.at(-2) as ScenarioOptions & CheckOptions
  // The runs of `--nemesis risks` choose their own faults.
  const options = /^risks(:safe)?$/.test(typed.nemesis ?? '') ? { ...typed, nemesis: undefined } : typed
  if (
    command === 'run' &&
    (given[0] as readonly string[]).length === 0 &&
    ![options.system, options.workload].some((word) => isPluginPath(word ?? ''))
  ) {
    // A reader's own files do not exist here, so a line that names one is checked without it and its tolerance.
    const items = itemsOf(options.nemesis ?? '')
    const { own, plans } = await loadFaults(
      items.filter((item) => isInline(item) || !item.includes('.')),
      { trustPlugins: false },
    )
    const { tolerance: _, ...withoutTolerance } = options
    scenarioFromOptions(items.some((item) => item.includes('.')) ? withoutTolerance : options, 1, own, undefined, plans)
  }
  if (command !== 'check') return
  options.checker?.forEach(checkerNamed)
  assertNames(options)
}
