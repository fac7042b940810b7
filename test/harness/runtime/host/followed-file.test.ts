import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { FollowedFile } from '../../../../harness/runtime/host/followed-file.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

it.each([
  ['start', ['old']],
  ['end', []],
])('a file that is followed from its %s gives each whole line once, also after a truncation', (from, before) => {
  const path = join(temporaryFolder(), 'log')
  writeFileSync(path, 'old\n')
  const file = new FollowedFile(path, from)
  onTestFinished(() => file.close())
  const read = () => {
    const lines = []
    file.read((line) => lines.push(line))
    return lines
  }
  expect(read()).toEqual(before)
  const many = Array.from({ length: 30_000 }, (_, i) => String(i))
  appendFileSync(path, `${many.join('\n')}\nhalf a `)
  expect(read()).toEqual(many)
  appendFileSync(path, 'line\n')
  expect(read()).toEqual(['half a line'])
  writeFileSync(path, 'anew\n')
  expect(read()).toEqual(['anew'])
})
