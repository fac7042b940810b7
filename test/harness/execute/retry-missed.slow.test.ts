import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { retryMissed } from '../../../harness/execute/retries.ts'
import { run } from '../../../harness/run-from-code.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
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
    expect(lines).toEqual([
      'note: with seed 3, members never took effect, so the run starts again with that fault first',
    ])
    expect([record.verdict, record.faults[0].type]).toEqual(['valid', 'members'])
    expect(readdirSync(dirname(directory)).filter((name) => name !== 'latest')).toHaveLength(1)
    const out = temporaryFolder()
    await ordealHere(['run', directory, '--out', out])
    expect(historyIn(join(out, 'latest'))).toBe(historyIn(directory))
  })

  it('stays unknown if that was expected', async () => {
    const { record, lines } = await runAll({ seed: 3, expect: 'unknown' })
    expect([record.expectationMet, lines]).toEqual([true, []])
  })

  it.each([
    ['recovery', 'the system did not recover'],
    ['stats', "the fault 'members' was never in force (1 planned); the final phase was never reached"],
  ])('stays unknown if the checker %s also says: %s', async (checker, reason) => {
    const { record, history } = await runAll({ seed: 3, expect: 'unknown' })
    const firstHalf = new HistoryBuilder()
    for (const op of [...history.ops()].slice(0, history.length / 2)) firstHalf.add(op)
    const results = [...record.results, { checker, verdict: 'unknown', reason }]
    const finished = {
      record: { ...record, results, expectationMet: undefined },
      history: checker === 'stats' ? firstHalf.finish() : history,
    }
    const prepared = { ...partsOfScenario(record.scenario), scenario: record.scenario, retriesMissed: true }
    expect(retryMissed(prepared, finished)).toBeUndefined()
  })

  it('is repeated through its suite, since its folder may be on another machine', async () => {
    const folder = temporaryFolder()
    const suite = { nemesis: 'all', rate: 10, seeds: [3], expect: 'invalid' }
    writeFileSync(join(folder, 'suite.json'), JSON.stringify({ system: 'raft-kv', ...suite }))
    const { stdout } = await ordealHere(['suite', join(folder, 'suite.json'), '--out', join(folder, 'runs'), '--json'])
    expect(JSON.parse(stdout).cells[0].runs[0].failure.repeat).toMatch(/^ordeal suite .* --seeds 3 /)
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
