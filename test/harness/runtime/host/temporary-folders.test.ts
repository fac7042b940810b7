import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import {
  keepTemporaryFolder,
  makeTemporaryFolder,
  removeDeadFolders,
} from '../../../../harness/runtime/host/temporary-folders.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

let temporary: string
beforeEach(() => {
  temporary = temporaryFolder()
  vi.stubEnv('TMPDIR', temporary)
})
afterEach(() => vi.unstubAllEnvs())

/** Returns a temporary folder that was created by a process that has since exited. */
async function folderOfDeadProcess(): Promise<string> {
  const module = new URL('../../../../harness/runtime/host/temporary-folders.ts', import.meta.url).href
  const program = `import { makeTemporaryFolder } from ${JSON.stringify(module)}; console.log(await makeTemporaryFolder('image'))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module-typescript', '-e', program])
  const folder = stdout.trim()
  mkdirSync(join(folder, 'context'))
  writeFileSync(join(folder, 'context', 'file'), 'x')
  return folder
}

it('the cleanup removes the temporary folders of dead processes, and no others', async () => {
  const living = await makeTemporaryFolder('image')
  const others = ['ordeal-image-s21dfr', 'ordeal-test-x', 'tmp.1'].map((name) => join(temporary, name))
  for (const folder of others) mkdirSync(folder)
  const dead = await folderOfDeadProcess()
  expect(readdirSync(temporary)).toHaveLength(5)
  expect(await removeDeadFolders()).toEqual({ folders: [dead], failures: [] })
  expect(readdirSync(temporary).sort()).toEqual([living, ...others].map((path) => basename(path)).sort())
})

it('the cleanup keeps another machine’s temporary folder, and a file that is named like a temporary folder', async () => {
  const dead = basename(await folderOfDeadProcess())
  const elsewhere = dead.replace(/^(ordeal-image-)[0-9a-f]{12}/, `$1${'0'.repeat(12)}`)
  mkdirSync(join(temporary, elsewhere))
  const file = dead.replace(/.{6}$/, 'aFile1')
  writeFileSync(join(temporary, file), '')
  expect((await removeDeadFolders()).folders).toEqual([join(temporary, dead)])
  expect([elsewhere, file].map((name) => existsSync(join(temporary, name)))).toEqual([true, true])
})

it('a temporary folder that was kept for the user is removed only after a week', async () => {
  const kept = await keepTemporaryFolder(await folderOfDeadProcess())
  expect(await removeDeadFolders()).toEqual({ folders: [], failures: [] })
  const weekAgo = new Date(Date.now() - 7 * 24 * 3_600_000 - 1)
  utimesSync(kept, weekAgo, weekAgo)
  expect(await removeDeadFolders()).toEqual({ folders: [kept], failures: [] })
})
