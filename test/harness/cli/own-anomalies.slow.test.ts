/**
 * The descriptions that a user's checker declares for its anomalies must appear wherever those anomalies are explained.
 */
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

const HEADLINE = 'The account was overdrawn'
const MEANING = 'a read returned a balance below zero'
const OVERDRAFT = {
  headline: HEADLINE,
  meaning: MEANING,
  samples: [{ invalid: [{ f: 'read', returns: -1 }], valid: [{ f: 'read', returns: 0 }] }],
}
const RUN = ['run', '--workload', './ledger.mjs', '--nemesis', 'none', '--time', '1s', '--rate', '50']

function folderWith(anomalies: object | undefined): string {
  const folder = temporaryFolder()
  const code = `import { writeFileSync } from 'node:fs'
import { WORKLOADS } from 'ordeal'
writeFileSync('executed', '')
const found = [{ name: 'overdraft', sentence: 'the balance is -1', ops: [1] }]
export default [
  { ...WORKLOADS.find(({ name }) => name === 'set'), name: 'ledger', checkers: ['ledger'] },
  { name: 'account', summary: 'a balance', initial: 0, apply: (state) => state },
  {
    name: 'ledger', summary: 'no balance is negative', anomalies: ${JSON.stringify(anomalies)}, applies: () => true,
    check: () => ({ checker: 'ledger', verdict: 'invalid', anomalies: found, stats: {} }),
  },
]`
  writeFileSync(join(folder, 'ledger.mjs'), code)
  return folder
}

describe("the anomalies of a user's checker", () => {
  it('give the report its headline and explanation, even when the report is written without executing the plugin', async () => {
    const cwd = folderWith({ overdraft: OVERDRAFT })
    expect((await ordeal(RUN, { cwd })).stdout).toContain(HEADLINE)
    for (const file of ['executed', 'ledger.mjs', 'runs/latest/report.html']) rmSync(join(cwd, file))
    await ordeal(['report', 'runs/latest'], { cwd })
    const page = readFileSync(join(cwd, 'runs/latest/report.html'), 'utf8')
    expect([page.includes(HEADLINE), page.includes(MEANING)]).toEqual([true, true])
    expect(readFileSync(join(cwd, 'runs/index.html'), 'utf8')).toContain(HEADLINE)
    expect(existsSync(join(cwd, 'executed'))).toBe(false)
  })

  it('are found again by `check`, with the stored copy of the checker or with a changed one', async () => {
    const cwd = folderWith({ overdraft: OVERDRAFT })
    await ordeal(RUN, { cwd })
    const file = join(cwd, 'ledger.mjs')
    writeFileSync(file, readFileSync(file, 'utf8').replace(HEADLINE, 'A new headline'))
    const check = ['check', 'runs/latest', '--checker', 'ledger']
    expect((await ordeal(check, { cwd })).stdout).toContain(HEADLINE)
    expect((await ordeal([...check, '--plugin', './ledger.mjs'], { cwd })).stdout).toContain('A new headline')
  })

  it('are printed whole by the check of a history file', async () => {
    const cwd = folderWith({ overdraft: OVERDRAFT })
    await ordeal(RUN, { cwd })
    const file = join(cwd, 'ledger.mjs')
    const sentence = `the balance ${'of one more branch and '.repeat(20)}of the bank is -1`
    writeFileSync(file, readFileSync(file, 'utf8').replace('the balance is -1', sentence))
    copyFileSync(join(cwd, 'runs/latest/history.jsonl'), join(cwd, 'mine.jsonl'))
    const check = ['check', 'mine.jsonl', '--checker', 'ledger', '--plugin', './ledger.mjs']
    expect((await ordeal(check, { cwd })).stdout).toContain(sentence)
  })

  it('get a generic headline if the checker does not declare them', async () => {
    expect((await ordeal(RUN, { cwd: folderWith(undefined) })).stdout).toContain('A guarantee is broken: overdraft')
  })

  it('are shown with their samples by `list checkers`, and `list models` shows the model of the plugin', async () => {
    const cwd = folderWith({ overdraft: OVERDRAFT })
    writeFileSync(join(cwd, 'ordeal.config.ts'), "export default { plugins: ['./ledger.mjs'] }")
    const { stdout } = await ordeal(['list', 'checkers', 'ledger'], { cwd })
    expect(stdout).toContain(MEANING)
    expect(stdout).toContain('read → -1')
    expect((await ordeal(['list', 'models'], { cwd })).stdout).toMatch(/account +a balance/)
  })

  it.each([
    ['meaning', { meaning: undefined }, "the field 'meaning' is missing in anomalies.overdraft "],
    ['samples', { samples: [] }, 'anomalies.overdraft.samples'],
    [
      'samples.0.invalid.0',
      { samples: [{ invalid: [{ returns: 1 }], valid: [] }] },
      'anomalies.overdraft.samples.0.invalid.0',
    ],
  ])('are refused before the run if the declared field %s is wrong', async (_field, wrong, words) => {
    const cwd = folderWith({ overdraft: { ...OVERDRAFT, ...wrong } })
    const { exitCode, stderr } = await ordeal(RUN, { cwd })
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining(words)])
    expect(existsSync(join(cwd, 'runs'))).toBe(false)
  })
})
