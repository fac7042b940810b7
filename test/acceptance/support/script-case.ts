/** Runs measuring scripts. Each has its own process, so that its time and memory do not depend on earlier cases. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'

/** Returns the JSON lines that the script prints. Its path is relative to test/acceptance. */
export function runScript(script, args) {
  const command = ['--conditions=ordeal-source', join(import.meta.dirname, '..', script), ...args]
  const stdout = execFileSync(process.execPath, command, { encoding: 'utf8', maxBuffer: 1 << 26 })
  return stdout.trim().split('\n')
}

/** Returns a case whose figures are the last line that the script prints, and whose target is `isMet`. */
export function scriptCase(script, args, isMet) {
  return () => {
    const figures = JSON.parse(runScript(script, args).at(-1))
    return { figures, met: isMet(figures) }
  }
}
