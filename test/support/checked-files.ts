/** Writes files, and gives them to `ordeal check`. An answer is the exit code and all that was printed. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { ednOf } from './jepsen-text.ts'
import { ordealHere, temporaryFolder } from './ordeal-command.ts'

export function folderOf(files: { readonly [name: string]: string | Buffer }): string {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

export async function checked(path: string, ...args: string[]): Promise<[exitCode: number, text: string]> {
  const { exitCode, stdout, stderr } = await ordealHere(['check', path, ...args])
  return [exitCode, stdout + stderr]
}

export const ofText = (name: string, text: string | Buffer, ...args: string[]) =>
  checked(join(folderOf({ [name]: text }), name), ...args)
export const ofOps = (ops: readonly string[], ...args: string[]) => ofText('h.edn', ednOf(ops), ...args)
export const says = (exitCode: number, text: string) => [exitCode, expect.stringContaining(text)]
