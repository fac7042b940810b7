import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** A whole run, of which something is then taken away. */
async function run(): Promise<string> {
  const out = temporaryFolder()
  // One client, so that every second line completes an operation.
  const words = ['run', '--time', '2s', '--nemesis', 'none', '--concurrency', '1', '--seed', '1', '--out', out]
  expect((await ordealHere(words)).exitCode).toBe(0)
  return join(out, 'latest')
}

const recordIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'record.json'), 'utf8')) as RunRecord

async function expectUnknown(folder: string, why: RegExp): Promise<void> {
  expect(await ordealHere(['check', folder])).toMatchObject({ exitCode: 5 })
  expect(await ordealHere(['report', folder])).toMatchObject({ exitCode: 0 })
  const { verdict, reasons } = recordIn(folder)
  expect([verdict, reasons.join()]).toEqual(['unknown', expect.stringMatching(why)])
  // Told by the record from now on.
  expect(await ordealHere(['check', folder])).toMatchObject({ exitCode: 5 })
}

/** Of the final reads some are left, so no checker misses anything. */
describe('a history that was cut off in its last reads is unknown to `check` and `report`', () => {
  it('within a line', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    writeFileSync(path, readFileSync(path, 'utf8').slice(0, -30))
    await expectUnknown(folder, /history: .*1 operations were still under way/)
  })

  it('between two lines, as the record of the run tells', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    const lines = readFileSync(path, 'utf8').split('\n')
    writeFileSync(path, `${lines.slice(0, -5).join('\n')}\n`)
    await expectUnknown(folder, /history: .*it has \d+ of the \d+ operations/)
  })

  it('with an operation under way, and no record', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    const lines = readFileSync(path, 'utf8').split('\n')
    const lastInvocation = lines.findLastIndex((line) => line.includes('"type":"invoke"'))
    writeFileSync(path, `${lines.slice(0, lastInvocation + 1).join('\n')}\n`)
    rmSync(join(folder, 'record.json'))
    await expectUnknown(folder, /history: .*\d+ operations were still under way/)
  })
})
