/** Runs one suite with real defects, and reads its result as CI and as a person would. */
import { execFileSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { ordealHere } from '../../support/ordeal-command.ts'
import { axeProblems, keyboardProblems, layoutProblems } from '../../support/page-audit.ts'
import { needs } from '../../support/prerequisites.ts'

const SUITE = `
system: raft-kv
rate: 100
time: 6s
deadline: 200ms
seeds: [1]
known: { stale-read: https://bugs.example/12 }
nemesis: [{ at: 1s, partition: leader, for: 4s }]
include:
  - { name: healthy, seeds: 1..2 }
  - { name: local reads, settings: { bug: leader-local-read, check-quorum: off } }
  - { name: no fsync, settings: { bug: log-before-fsync }, nemesis: 'power:all', time: 10s, deadline: 2s }
  - { name: blackout, time: 12s, nemesis: [{ at: 1s, kill: all, for: 9s }] }
  - { name: survival, scenario: 'leader-crash-after-commit:small' }
`

describe('a suite with a known stale read', { timeout: 300_000 }, () => {
  let folder = ''
  const command = (line) => ordealHere(line.replaceAll('~', folder).split(' '), { GITHUB_STEP_SUMMARY: '' })
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-suite-'))
    writeFileSync(join(folder, 'a.yaml'), SUITE)
    for (const i of [1, 2]) await command(`suite ~/a.yaml --out ~/shards --shard ${i}/2`)
    expect(await command('merge ~/shards --out ~/out')).toMatchObject({ exitCode: 1 })
  }, 300_000)
  afterAll(() => rmSync(folder, { recursive: true }))

  it('passes with it and without it, and fails on a lost write', () => {
    const { cells } = JSON.parse(readFileSync(join(folder, 'out/result.json'), 'utf8'))
    expect(cells.slice(0, 3).map(({ runs }) => runs[0])).toMatchObject([
      { status: 'passed', verdict: 'valid' },
      { status: 'passed', found: ['stale-read', 'read-behind-commit', 'read-not-confirmed'] },
      { status: 'failed', failure: { kind: 'lost-write' } },
    ])
  })

  it.each([
    ['--baseline ~/out', 1],
    ['--baseline ~/out --fail-on-new', 1], // These are the shards from which that result was made.
    ['--baseline ~/missing --fail-on-new', 1],
    ['--fail-on-new', 2],
  ])('is merged with %s to the exit code %i', async (options, exitCode) => {
    expect(await command(`merge ~/shards --out ~/again ${options}`)).toMatchObject({ exitCode })
  })

  it('has a short command in its summary, and the labelled rows of the failure', () => {
    const summary = readFileSync(join(folder, 'out/summary.md'), 'utf8')
    expect(summary).toContain('| no fsync, seed 1 | ')
    expect(summary).toMatch(/- \*\*Why:\*\* .*Deliberate bug.*\n- \*\*Next:\*\* /)
    expect(summary).toContain(`ordeal suite ${folder}/a.yaml --only 'no fsync' --seeds 1 --out runs/repeat\n`)
  })

  it('is merged without the picture of a run whose files are damaged', async () => {
    cpSync(join(folder, 'shards'), join(folder, 'damaged'), { recursive: true })
    for (const path of globSync(join(folder, 'damaged/**/history.jsonl'))) writeFileSync(path, 'no history\n')
    expect(await command('merge ~/damaged --out ~/undrawn')).toMatchObject({ exitCode: 1 })
    expect(readFileSync(join(folder, 'undrawn/index.html'), 'utf8')).toMatch(/<dt>Why.*The picture is missing/s)
  })

  it('has pictures, and commands that work from a copy of the result', needs(BROWSER), async () => {
    const copy = join(folder, "it's 100% elsewhere")
    cpSync(join(folder, 'out'), copy, { recursive: true })
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const tab = await browser.newPage()
    await tab.goto(pathToFileURL(join(copy, 'index.html')).href)
    expect(await tab.locator('#failures dt').allTextContents()).toEqual(
      expect.arrayContaining(['Totals', 'Why', 'Next']),
    )
    expect(await tab.locator('#failures figure svg:visible').count()).toBeGreaterThan(0)
    const commands = await tab.locator('code[data-folder]').allTextContents()
    await tab.click('#failures h3 a')
    await tab.waitForSelector('html.scripted')
    commands.push(...(await tab.locator('code[data-folder]').allTextContents()))
    // A shell reads each command, as it would when a user pastes it.
    const wordsOf = (line) =>
      String(execFileSync('sh', ['-c', `printf '%s\\n' ${line}`]))
        .trimEnd()
        .split('\n')
    const [{ folder: run }] = JSON.parse(readFileSync(join(copy, 'result.json'), 'utf8')).cells[2].runs
    expect(commands.map((line) => wordsOf(line).slice(-2))).toEqual(
      ['shrink', 'run', 'shrink', 'run'].map((verb) => [verb, join(copy, run)]),
    )
    const again = await ordealHere([...wordsOf(commands[1]).slice(-2), '--out', join(folder, 'repeated')])
    expect([again.exitCode, again.stdout]).toEqual([1, expect.stringContaining('anomaly: lost-write')])
    // A page that a server shows keeps its paths, which begin in the folder of the result.
    for (const page of ['index.html', `${run}/report.html`])
      expect(readFileSync(join(copy, page), 'utf8')).toContain(`ordeal run ${run}</code>`)
  })

  it('has an accessible page that filters, sorts, and links to runs that link back', needs(BROWSER), async () => {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const tab = await browser.newPage()
    const address = `file://${folder}/out/index.html`
    await tab.goto(address)
    for (const [width, colorScheme] of [
      [390, 'dark'],
      [1280, 'light'],
    ]) {
      await tab.setViewportSize({ width, height: 900 })
      await tab.emulateMedia({ colorScheme })
      expect([...(await layoutProblems(tab)), ...(await axeProblems(tab))]).toEqual([])
    }
    expect(await keyboardProblems(tab)).toEqual([])
    expect(await tab.textContent('main')).toMatch(
      /total time .*Failures.*no fsync.*writes acknowledged.*Longest outage, except/s,
    )
    expect(await tab.textContent('.outage')).not.toContain('blackout')
    const heights = await tab.locator('#runs tbody tr').evaluateAll((rows) => rows.map((row) => row.offsetHeight))
    expect(Math.max(...heights)).toBeLessThan(90)
    for (const [link, text] of [
      ['#runs a:text("blackout")', 'Valid'],
      ['text=Page of the guarantees', 'held on raft-kv'],
    ]) {
      await tab.click(link)
      expect(await tab.textContent('#verdict')).toContain(text)
      await tab.click('text=← Suite')
      await tab.waitForURL(address)
    }
    const names = () => tab.locator('#runs th .brief > a:visible').allTextContents()
    await tab.selectOption('#order', 'outage')
    expect((await names())[0]).toBe('blackout')
    await tab.fill('#search', 'Seed 2')
    expect(await names()).toEqual(['healthy'])
    await tab.fill('#search', 'seed 1')
    expect(await tab.isVisible('#failures')).toBe(true)
    await tab.fill('#search', '')
    // The filter must tell 'known' from 'unknown'. A real unknown run would change the exit codes above.
    await tab.locator('#runs [data-results=failed]').evaluate((row) => row.setAttribute('data-results', 'unknown'))
    await tab.check('[value=known]')
    expect([await names(), await tab.isVisible('#failures')]).toEqual([['local reads'], false])
  })
})
