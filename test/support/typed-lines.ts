/** Runs command lines from the docs in a shell, as a reader would type them. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { SHIM } from './ordeal-command.ts'
import { ROOT } from './source-files.ts'

/** Imitates `npm install ordeal` by linking this clone and its command into the folder's node_modules. */
export function installFromHere(folder: string): void {
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true })
  symlinkSync(ROOT, join(folder, 'node_modules/ordeal'))
  symlinkSync(SHIM, join(folder, 'node_modules/.bin/ordeal'))
}

/** Runs a line and returns its stdout. The exit code must be 0, or N if the line ends with `# exit N`. */
export function typeLine(line: string, folder: string): string {
  if (line.startsWith('npm install')) {
    installFromHere(folder)
    return ''
  }
  const wanted = Number(/# exit (\d+)$/.exec(line)?.[1] ?? 0)
  const env = { ...process.env, NO_COLOR: '1', PATH: `${dirname(process.execPath)}:${process.env['PATH']}` }
  const { status, stdout, stderr } = spawnSync('sh', ['-c', line], { cwd: folder, encoding: 'utf8', env })
  expect([line, status, stdout, stderr]).toEqual([line, wanted, expect.any(String), expect.any(String)])
  return stdout
}
