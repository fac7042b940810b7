import { existsSync, readFileSync } from 'node:fs'

/**
 * Reads the process ids that shells have appended to a file, one on each line. A shell creates the file before it writes
 * the line, so only complete lines count. An empty file must not become the id 0: a signal to it hits the whole test run.
 */
export function processIdsIn(file: string): readonly number[] {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  return (text.match(/^[1-9]\d*(?=\n)/gm) ?? []).map(Number)
}
