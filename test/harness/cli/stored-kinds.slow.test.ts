/** What users of `ordeal run` expect also works for attempts and cases, or is refused with the command that does. */
import { existsSync, globSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { tryJunit } from '../../../reports/guarantees-junit.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { ran, renamedSystem, withFiles } from '../../support/plan-runs.ts'
import { elements, parseXml } from '../../support/well-formed-xml.ts'

const ATTEMPT = 'guarantees leader-crash-after-commit:small --system raft-kv --seed 1'
/** Only the second of the three forms catches this defect. */
const VIOLATED = 'guarantees leader-crash-after-commit --system raft-kv --seed 1 --set bug=vote-without-log-check'
const FAILING_CASE = 'explore --bug log-before-fsync --standard --nodes 3 --first-seed 1 --seeds 1 --workers 1'

async function stored(command, execute = ordealHere) {
  const out = temporaryFolder()
  const ended = await execute([...command.split(' '), '--out', out])
  const latest = join(out, 'latest')
  return {
    ...ended,
    out,
    folder: existsSync(latest) ? realpathSync(latest) : undefined,
    read: (file) => readFileSync(join(out, file), 'utf8'),
  }
}

const resultsIn = (xml) =>
  elements(parseXml(xml), 'testcase').map(
    ({ children }) => children.find(({ name }) => name !== 'system-out')?.name ?? 'passed',
  )

describe('ordeal guarantees', () => {
  it('writes a JUnit case for each form, and a file for each try', async () => {
    const { exitCode, read } = await stored(VIOLATED)
    expect([exitCode, resultsIn(read('guarantees.xml'))]).toEqual([1, ['passed', 'failure', 'passed']])
    expect(read('guarantees.xml')).toContain('Replay: ordeal guarantees leader-crash-after-commit:full ')
    expect(resultsIn(read('leader-crash-after-commit-full/latest/junit.xml'))).toEqual(['failure'])
  })

  it.each([
    ['invalid:entry-survives', 0, ['passed', 'passed', 'passed', 'passed']],
    ['invalid:write-skew', 1, ['passed', 'failure', 'passed', 'failure']],
  ])('ends a violation under --expect %s with exit code %i', async (expected, code, results) => {
    const { exitCode, read } = await stored(`${VIOLATED} --expect ${expected}`)
    expect([exitCode, resultsIn(read('guarantees.xml'))]).toEqual([code, results])
  })

  it('fails if an expected violation does not show, and refuses a wrong expectation before it runs', async () => {
    expect(await stored(`${ATTEMPT} --expect invalid`)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('Expected invalid, but the verdict is valid.'),
    })
    expect(await stored(`${ATTEMPT} --expect held`)).toMatchObject({ exitCode: 2, folder: undefined })
  })

  it('skips a try that missed its situation in JUnit, unless it was the last', async () => {
    const record = JSON.parse((await stored(ATTEMPT)).read('latest/record.json'))
    const missed = (attempt) => ({
      ...record,
      outcome: 'not reached',
      verdict: 'unknown',
      plan: { ...record.plan, attempt },
    })
    expect([4, 5].flatMap((attempt) => resultsIn(tryJunit(missed(attempt))))).toEqual(['skipped', 'error'])
  })
})

describe('the folder of an attempt', () => {
  it('repeats the try that it names, even if that was cut off', async () => {
    const { folder, read } = await stored(ATTEMPT)
    writeFileSync(join(folder, 'script.json'), read('latest/script.json').replace('"attempt": 1', '"attempt": 3'))
    rmSync(join(folder, 'play.json'))
    const { record, history } = await ran(folder)
    expect([record.plan.attempt, history === read('latest/history.jsonl')]).toEqual([3, false])
  })

  it('is refused where it has no meaning, with the command that repeats it', async () => {
    const { folder } = await stored(ATTEMPT)
    for (const args of [['replay'], ['shrink'], ['bisect', '--versions', '3.7.3,3.7.5']]) {
      const { exitCode, stderr } = await ordealHere([...args, folder])
      expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/holds an attempt[\s\S]*ordeal run /)])
    }
    expect(await stored(`run ${folder} --confirm 2`)).toMatchObject({
      exitCode: 2,
      folder: undefined,
      stderr: expect.stringContaining('--repeat 2'),
    })
  })
})

describe('the folder of a case', () => {
  it('is repeated with --confirm, and only described with --dry-run', async () => {
    const { folder } = await stored(FAILING_CASE)
    expect((await ran(folder, '--confirm', '1')).record.confirmation.reruns).toMatchObject([
      { same: true, sameHistory: true },
    ])
    expect(await stored(`run ${folder} --dry-run`)).toMatchObject({
      exitCode: 0,
      folder: undefined,
      stdout: expect.stringContaining('a case of raft-kv'),
    })
  })

  it('keeps what the monitors found, even without its record', async () => {
    const { folder } = await stored(FAILING_CASE)
    rmSync(join(folder, 'record.json'))
    expect((await ordealHere(['check', folder])).exitCode).toBe(1)
  })

  it("is checked at the isolation level of a plugin's system, and replayed from its copy of that plugin", async () => {
    const mine = withFiles({ 'mine.mjs': renamedSystem('txn-kv') })('mine.mjs')
    const { folder, read } = await stored(
      `explore --plugin ${mine} --system mine --set isolation=read-committed --seeds 1 --workers 1 --keep`,
      ordeal,
    )
    rmSync(mine)
    const { stdout } = await ordealHere(['check', folder, '--json'])
    expect(JSON.parse(stdout).results).toEqual(JSON.parse(read('latest/record.json')).results)
    expect((await ordeal(['replay', folder])).exitCode).toBe(0)
  })
})

describe('ordeal explore', () => {
  it('keeps a failure that follows ten kept valid cases, which all stay valid when they are checked', async () => {
    const { stdout, out } = await stored(
      'explore --bug log-check-by-length --standard --nodes 3 --first-seed 3 --seeds 11 --workers 1 --keep --until-failure --json',
    )
    const { verdicts, failing } = JSON.parse(stdout)
    expect([verdicts.valid >= 10, failing[0].folder]).toEqual([true, expect.any(String)])
    const exitCodes = []
    for (const folder of globSync(join(out, '*/2*'))) exitCodes.push((await ordealHere(['check', folder])).exitCode)
    expect(exitCodes.sort()).toEqual([...Array(10).fill(0), 1])
  })

  it('keeps more than ten failures', async () => {
    const { stdout } = await stored(`${FAILING_CASE.replace('--seeds 1', '--seeds 11')} --json`)
    expect(JSON.parse(stdout).failing.map(({ folder }) => typeof folder)).toEqual(Array(11).fill('string'))
  })

  it('refuses a plugin that would have no effect', async () => {
    const { exitCode, stderr } = await stored(
      `explore --seeds 1 --plugin ${withFiles({ 'a.mjs': 'export default []' })('a.mjs')}`,
    )
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('--plugin has no effect')])
  })
})

describe('ordeal replay', () => {
  it('names the command that repeats an ordinary run', async () => {
    const { folder } = await ran('--nemesis', 'none', '--time', '1s', '--rate', '10')
    expect((await ordealHere(['replay', folder])).stderr).toContain(`ordeal run ${folder}`)
  })
})

describe('ordeal suite', () => {
  it('meets an expectation that only a later form of a scenario shows, as ordeal guarantees does', async () => {
    const cell = {
      scenario: 'leader-crash-after-commit',
      system: 'raft-kv',
      settings: { bug: 'new-leader-drops-uncommitted' },
      expect: 'invalid:laggards-received-it',
      seeds: [1],
    }
    expect((await stored(`suite ${withFiles({ 'a.json': JSON.stringify(cell) })('a.json')}`)).exitCode).toBe(0)
  })

  it.each([
    ['5', true],
    ['1..5', false],
  ])('says whether --seeds %s is only one seed', async (seeds, isNoted) => {
    const { exitCode, stderr } = await stored(
      `suite ${withFiles({ 'a.yaml': 'time: 10s' })('a.yaml')} --list --seeds ${seeds}`,
    )
    expect([exitCode, stderr.includes('runs only seed')]).toEqual([0, isNoted])
  })
})
