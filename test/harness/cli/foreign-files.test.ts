import { mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { RunStore } from '../../../harness/run/store/store.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const RUN = ['run', '--nemesis', 'none', '--time', '1s', '--rate', '20', '--seed', '1']
const REFUSED = { exitCode: 2, stderr: expect.stringContaining('FOREIGN_FILES') }

it.each([
  [RUN, 'index.html'],
  [RUN, 'latest'],
  [['guarantees', 'leader-crash-after-commit'], 'guarantees.xml'],
  [['guarantees', 'leader-crash-after-commit'], 'guarantees.html'],
  [['elections'], 'elections.md'],
  [['explore'], 'latest'],
])("%j refuses a folder with the user's %s before it writes anything", async (command, name) => {
  const out = temporaryFolder()
  writeFileSync(join(out, name), 'mine')
  expect(await ordealHere([...command, '--out', out])).toMatchObject(REFUSED)
  expect(readdirSync(out)).toEqual([name])
  expect(readFileSync(join(out, name), 'utf8')).toBe('mine')
})

it.each(['latest', 'mine/latest'])("a run from a program keeps the user's link %s", (link) => {
  const out = temporaryFolder()
  mkdirSync(join(out, 'mine'))
  symlinkSync('releases/1.2', join(out, link))
  expect(() => RunStore.createNamed(out, 'mine', '1', new Date())).toThrow('latest, which this command did not write')
  expect(readlinkSync(join(out, link))).toBe('releases/1.2')
})

it("a run, a bundle and an index replace their own files, and none of the user's", async () => {
  const [out, site] = [temporaryFolder(), temporaryFolder()]
  const bundle = (name) => ['bundle', join(out, 'latest'), '--out', join(site, name)]
  const commands = [[...RUN, '--out', out], bundle('run.tar.gz'), ['report', '--index', out]]
  for (const command of [...commands, ...commands]) expect(await ordealHere(command)).toMatchObject({ exitCode: 0 })
  writeFileSync(join(site, 'index.html'), 'mine')
  expect(await ordealHere(bundle('index.html'))).toMatchObject(REFUSED)
  expect(await ordealHere(['report', '--index', site])).toMatchObject(REFUSED)
  expect(readFileSync(join(site, 'index.html'), 'utf8')).toBe('mine')
})
