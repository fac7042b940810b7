import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** Makes a complete run, whose history the tests then truncate. */
async function run(): Promise<string> {
  const out = temporaryFolder()
  // The run has one client, so that invocations and completions alternate in the history file.
  const args = ['run', '--time', '2s', '--nemesis', 'none', '--concurrency', '1', '--seed', '1', '--out', out]
  expect((await ordealHere(args)).exitCode).toBe(0)
  return join(out, 'latest')
}

const recordIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'record.json'), 'utf8')) as RunRecord

async function expectUnknown(folder: string, why: RegExp): Promise<void> {
  expect(await ordealHere(['check', folder])).toMatchObject({ exitCode: 5 })
  expect(await ordealHere(['report', folder])).toMatchObject({ exitCode: 0 })
  const { verdict, reasons } = recordIn(folder)
  expect([verdict, reasons.join()]).toEqual(['unknown', expect.stringMatching(why)])
  // The verdict stays unknown after `ordeal report` has rewritten record.json.
  expect(await ordealHere(['check', folder])).toMatchObject({ exitCode: 5 })
}

/** Each truncated history keeps some of its final reads, so no checker would notice the truncation by itself. */
describe('`check` and `report` give the verdict unknown to a history that was cut off during the final reads', () => {
  it('in the middle of a line', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    writeFileSync(path, readFileSync(path, 'utf8').slice(0, -30))
    await expectUnknown(folder, /history: .*1 operations were still under way/)
  })

  it('between two lines, so that it has fewer operations than its record counts', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    const lines = readFileSync(path, 'utf8').split('\n')
    writeFileSync(path, `${lines.slice(0, -5).join('\n')}\n`)
    await expectUnknown(folder, /history: .*it has \d+ of the \d+ operations/)
  })

  it('with an operation still pending, and without a record', async () => {
    const folder = await run()
    const path = join(folder, 'history.jsonl')
    const lines = readFileSync(path, 'utf8').split('\n')
    const lastInvocation = lines.findLastIndex((line) => line.includes('"type":"invoke"'))
    writeFileSync(path, `${lines.slice(0, lastInvocation + 1).join('\n')}\n`)
    rmSync(join(folder, 'record.json'))
    await expectUnknown(folder, /history: .*\d+ operations were still under way/)
  })
})
