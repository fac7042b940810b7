import { globSync, mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { tidyShardFolder } from '../../../harness/suite/run-suite.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

it("a shard's folder ends with its kept runs, but without links and without the folders of deleted runs", () => {
  const cwd = temporaryFolder()
  mkdirSync(join(cwd, 'kept/run-1'), { recursive: true })
  mkdirSync(join(cwd, 'thinned'))
  for (const folder of ['.', 'kept', 'thinned']) symlinkSync(join(cwd, 'kept/run-1'), join(cwd, folder, 'latest'))
  tidyShardFolder(cwd)
  expect(globSync('**', { cwd }).sort()).toEqual(['.', 'kept', join('kept', 'run-1')])
})
