import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { figuresOf } from '../../../harness/core/election.ts'
import type { ElectionRow, ElectionTable } from '../../../harness/core/results/election-table.ts'
import { sumOfRows } from '../../../harness/execute/elections/rows.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { cellsOf } from '../../../reports/elections/columns.ts'
import { electionsPage } from '../../../reports/elections/page.ts'
import { electionsMarkdown, electionsText } from '../../../reports/elections/tables.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

describe('ordeal elections', () => {
  it('writes a table whose commands reproduce its figures and findings', async () => {
    const out = temporaryFolder()
    const run = async (command = '') =>
      JSON.parse((await ordealHere([...command.split(' ').slice(1), '--out', out, '--json'])).stdout)
    const table: ElectionTable = await run(
      'ordeal elections multi-paxos --faults mixed,partition --seeds 30 --time 20s',
    )
    const [mixed, single] = table.rows
    const [first] = table.defects
    expect(mixed?.runs).toEqual({ valid: 30, invalid: 0, unknown: 0 })
    expect(mixed?.figures?.observedMs).toBeGreaterThan(30 * 19_000)
    expect(table.defects.filter(({ found }) => found !== undefined)).toHaveLength(4)
    for (const file of ['elections.html', 'elections.md'])
      expect(readFileSync(join(out, file), 'utf8')).toContain(single?.command)
    expect(readFileSync(join(out, single?.report ?? ''), 'utf8')).toContain('<title>two leaders: ')
    expect((await run(mixed?.command)).rows).toEqual([mixed])
    expect(figuresOf((await run(single?.command)).results)).toEqual(single?.figures)
    expect((await run(first?.found?.command)).results[0].anomalies[0].sentence).toBe(first?.found?.sentence)
  })

  it.each([
    ['buly', 'bully'],
    ['kafka', "cannot run the workload 'leadership'"],
    ['--faults kil', 'kill'],
    ['--seeds 0', 'an integer from 1'],
    ['--time soon', 'a length of time'],
    ['--image mine', 'exactly one system'],
    ['etcd --faults mixed', 'simulated algorithms'],
    ['etcd --time 5s', '--time 14s'],
  ])('refuses %s before it runs anything', async (args, message) => {
    const out = join(temporaryFolder(), 'runs')
    const { exitCode, stderr } = await ordealHere(['elections', ...args.split(' '), '--out', out])
    expect([exitCode, stderr, existsSync(out)]).toEqual([2, expect.stringContaining(message), false])
  })

  it('exits with 3 and points to --out if it cannot write to that folder', async () => {
    const file = join(temporaryFolder(), 'file')
    writeFileSync(file, '')
    expect(await ordealHere(['elections', '--out', file])).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('--out'),
    })
  })
})

describe('the election table', () => {
  const row: ElectionRow = {
    system: '<b>a|b',
    faults: 'kill',
    runs: { valid: 0, invalid: 0, unknown: 0 },
    violations: [],
    allowed: [],
    reason: 'no image',
    command: 'c',
  }
  const table: ElectionTable = { format: 1, rows: [row], defects: [], promises: [], leftOut: [] }

  it('shows a tool that did not run as unknown, and escapes its name', () => {
    expect(electionsText(table)).toContain('is unknown: no image')
    expect(electionsMarkdown(table)).toContain('\\<b\\>a\\|b')
    expect(electionsPage(table)).toContain('&lt;b&gt;a|b')
  })

  it('averages its figures per fault and per election, and never rounds an overlap of leaders down to zero', () => {
    const times = { observedMs: 600_000, overlapMs: 1, leaderlessMs: 900, longestLeaderlessMs: 500 }
    const figures = { ...times, elections: 4, messages: 48, effects: 9, staleEffectsUnfenced: 3, staleEffectsFenced: 2 }
    const measured = { ...row, figures: { ...figures, faultCount: 3, faultTimeMs: 1_800, longestCommitGapMs: 700 } }
    expect(cellsOf(measured)).toEqual(['3', '600', '4', '<1', '300', '500', '700', '3', '2', '12'])
    expect(sumOfRows(measured, measured).figures).toMatchObject({ faultCount: 6, longestCommitGapMs: 700 })
  })
})

it('defineSystem accepts and validates the election facts of a system', () => {
  const define = (election: object) =>
    defineSystem({ name: 'mine', image: 'mine', port: 1, start: () => ['x'], client: () => {}, election } as never)
  expect(define({ hasHolders: true }).election?.({})).toMatchObject({ hasHolders: true, hasUniqueTokens: true })
  expect(() => define({ faultMs: 'long' })).toThrow(/faultMs/)
})
