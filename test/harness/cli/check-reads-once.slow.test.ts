import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { readEvents } from '../../../checkers/porcupine-ts/src/formats/index.ts'
import { problemWith } from '../../../checkers/porcupine-ts/src/history/read-operations.ts'
import { readHistoryText } from '../../../checkers/porcupine-ts/workers/read-file.ts'
import { ednOf } from '../../support/jepsen-text.ts'
import { listAppendLines } from '../../support/list-append-edn.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

vi.mock('../../../checkers/porcupine-ts/src/formats/index.ts', { spy: true })
vi.mock('../../../checkers/porcupine-ts/src/history/read-operations.ts', { spy: true })
vi.mock('../../../checkers/porcupine-ts/workers/read-file.ts', { spy: true })

beforeEach(() => vi.clearAllMocks())

function checked(content: string | Uint8Array, ...args: string[]) {
  const path = join(temporaryFolder(), 'history.edn')
  writeFileSync(path, content)
  return ordealHere(['check', path, ...args])
}

describe('ordeal check of a large file of transactions', () => {
  const text = [...listAppendLines(3500)].join('')
  const level = ['--isolation', 'serializable']
  const gzipped = gzipSync(text, { level: 0 })

  it.each([
    ['at a level', text, level, 0, 'Strongest levels kept: strict-serializable'],
    ['without options', text, [], 5, 'Broken: none'],
    ['that is gzipped', gzipped, [], 5, 'Broken: none'],
    ['whose times go back', text.replace(':time 260000,', ':time 5,'), level, 0, 'the times were used'],
    ['with a wrong read', text.replace(/(\[:r \d+ \[)(\d+ \d+) (\d+)/, '$1$3 $2'), level, 1, 'Found: '],
  ])('never decodes the whole of a file %s', async (_, content, args, exitCode, words) => {
    expect(await checked(content, ...args)).toMatchObject({ exitCode, stdout: expect.stringContaining(words) })
    expect(readHistoryText).not.toHaveBeenCalled()
  })

  it('says that a gzipped file is broken', async () => {
    expect((await checked(gzipped.subarray(0, -9), ...level)).stderr).toContain('broken gzip')
  })
})

describe('ordeal check without a model', () => {
  const writes = Array.from({ length: 1500 }, (_, value) => [
    `0 :invoke :write ${value}`,
    `0 :ok :write ${value}`,
  ]).flat()
  const read = (value) => ['0 :invoke :read nil', `0 :ok :read ${value}`]

  it('reads and parses the file once, and tries the models on only a part of it', async () => {
    const { exitCode, stdout } = await checked(ednOf([...writes, ...read(7)]))
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('Chose --model register')])
    expect(readHistoryText).toHaveBeenCalledOnce()
    expect(readEvents).toHaveBeenCalledOnce()
    const tried = vi.mocked(problemWith).mock.calls.map(([{ operations }]) => operations.length)
    expect(Math.max(...tried)).toBeLessThan(1500)
  })

  it('sees a function that only the end of the file has', async () => {
    const { stdout } = await checked(ednOf([...writes, '0 :invoke :cas [1499 1]', '0 :ok :cas [1499 1]', ...read(1)]))
    expect(stdout).toContain('Chose --model cas-register')
  })
})
