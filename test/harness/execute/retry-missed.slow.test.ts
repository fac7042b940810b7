import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../../harness/run.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const historyIn = (folder) => readFileSync(join(folder, 'history.jsonl'), 'utf8')

async function runAll(options) {
  const lines = []
  const onMessage = (line) => lines.push(line)
  return { ...(await run({ nemesis: 'all', rate: 10, out: temporaryFolder(), onMessage, ...options })), lines }
}

describe('a simulated run of --nemesis all that lacks a family', () => {
  it('starts again with that family first, leaves one folder, and repeats from there', async () => {
    const { record, directory, lines } = await runAll({ seed: 3 })
    expect(lines).toEqual(['note: members never took effect, so the run starts again with that fault first'])
    expect([record.verdict, record.faults[0].type]).toEqual(['valid', 'members'])
    expect(readdirSync(dirname(directory)).filter((name) => name !== 'latest')).toHaveLength(1)
    const out = temporaryFolder()
    await ordealHere(['run', directory, '--out', out])
    expect(historyIn(join(out, 'latest'))).toBe(historyIn(directory))
  })

  it('stays unknown if the families are spelled out, as in a replay command', async () => {
    const { stdout } = await ordealHere(['run', '--nemesis', 'all', '--dry-run', '--json'])
    const nemesis = JSON.parse(stdout)
      .scenario.nemeses.map(({ family }) => family)
      .join()
    const { record, lines } = await runAll({ nemesis, intensity: 'normal', seed: 3 })
    expect([record.verdict, lines]).toEqual(['unknown', []])
    expect(record.reasons).toEqual([expect.stringContaining("'members' was never in force")])
  })
})
