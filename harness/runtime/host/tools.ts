/** Checks for the programs that an image's prepare script needs on the host. */
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { EnvironmentError } from '../../core/errors.ts'

/** Throws EnvironmentError TOOL_MISSING, naming the tools that are not on the PATH. `otherWays` ends its hint. */
export function requireTools(tools: readonly string[], purpose: string, otherWays: readonly string[] = []): void {
  const missing = missingTools(tools)
  if (missing.length === 0) return
  const install = `Install ${missing.join(', ')} so that the shell finds ${missing.length === 1 ? 'it' : 'them'}.`
  throw new EnvironmentError('TOOL_MISSING', `${purpose} needs ${missing.join(', ')} on this machine`, {
    hint: [install, ...otherWays].join('\n'),
    facts: { missing },
  })
}

export function missingTools(tools: readonly string[]): readonly string[] {
  const directories = (process.env['PATH'] ?? '').split(delimiter).filter((directory) => directory !== '')
  return tools.filter((tool) => !directories.some((directory) => isExecutable(join(directory, tool))))
}

/** Returns true if this process may execute the file. */
export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}
