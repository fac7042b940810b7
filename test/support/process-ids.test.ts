import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { temporaryFolder } from './ordeal-command.ts'
import { processIdsIn } from './process-ids.ts'

it.each([
  ['', []],
  ['\n', []],
  ['41\n4', [41]],
  ['41\n42\n', [41, 42]],
])('a file of process ids that holds %j yields only its complete lines', (text, pids) => {
  const file = join(temporaryFolder(), 'pids')
  writeFileSync(file, text)
  expect(processIdsIn(file)).toEqual(pids)
})
