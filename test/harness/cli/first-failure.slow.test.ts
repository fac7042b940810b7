/** Follows a user from the first command of the nemesis guide to a suite that tolerates its failure. With this seed, two writes get one revision. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { readHistoryFile } from '../../../harness/run/store/reader.ts'
import { htmlReport } from '../../../reports/html/page.ts'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { ordealHere } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'

const CELL = {
  system: 'raft-kv',
  nemesis: 'failover',
  rate: 50,
  seeds: [118],
  settings: { bug: 'ack-on-leader-write' },
}

describe('the lost write of the nemesis guide', { timeout: 120_000 }, () => {
  let [folder, text] = ['', '']
  const typed = (line, command = 'npx ordeal') =>
    ordealHere(line.replaceAll('~', folder).split(' '), { ORDEAL_COMMAND: command, GITHUB_STEP_SUMMARY: '' })
  const suite = (fields, options) => {
    writeFileSync(join(folder, 'suite.json'), JSON.stringify({ ...CELL, ...fields }))
    return typed(`suite ~/suite.json ${options}`)
  }
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-first-'))
    const { stdout } = await typed('run --nemesis failover --rate 50 --seed 118 --set bug=ack-on-leader-write --out ~')
    text = stdout.replaceAll(/\n {13}/g, ' ')
  }, 120_000)
  afterAll(() => rmSync(folder, { recursive: true }))

  it('has a page whose commands begin like those of the terminal, unless that reveals a path', async () => {
    // The page also shows the plan's source, whose comment has a command of its own.
    const starts = () =>
      readFileSync(join(folder, 'latest/report.html'), 'utf8').match(/(?<=<code[^<>]*>)[^<#]*?(?= (run|shrink) )/g)
    expect(starts()).toEqual(['npx ordeal', 'npx ordeal'])
    await typed('report ~/latest', 'pnpm ordeal')
    expect(starts()).toEqual(['pnpm ordeal', 'pnpm ordeal'])
    await typed('report ~/latest', 'node /private/ordeal.js')
    expect(starts()).toEqual(['ordeal', 'ordeal'])
  })

  it('is explained by the revision that two writes got', () => {
    expect(text).toMatch(
      /acknowledged at revision 126\. A later write by .* got revision 126, not a higher one \(the last of 2 .*\)\. Nothing/,
    )
  })

  it('passes a suite that lists the names from --verbose as known', async () => {
    const { stdout } = await typed('check ~/latest --verbose')
    const names = stdout
      .replaceAll(/\n {13}/g, ' ')
      .replace(/, \d+ more anomal\w+/, '')
      .match(/(?<=^ {2}broken .*\(anomal\w+: ).*(?=\))|(?<=^ {2}also found ).*/gm)
      .flatMap((row) => row.split(', '))
    const known = Object.fromEntries(names.map((name) => [name, 'a reason']))
    expect(await suite({ known }, '--out ~/known')).toMatchObject({ exitCode: 0 })
  })

  it('is listed by a suite without its consequences, which still fail the suite once it is known', async () => {
    const printed = async (fields) => (await suite(fields, '--out ~/partly')).stdout.replaceAll('\n  ', ' ')
    const [all, rest] = [await printed({}), await printed({ known: { 'lost-write': 'a reason' } })]
    expect(all).toContain('no node had committed')
    expect.soft(all).not.toMatch(/Also found:.*nonlinearizable/)
    expect(rest).toContain('Not listed as known: stale-read, nonlinearizable.')
    expect(rest).not.toContain('no node had committed')
  })

  it('is shown as excused while a suite runs, but only with --fail-on-new', async () => {
    await suite({}, '--out ~/main')
    const progress = async (options) => (await suite({}, `--out ~/branch --baseline ${options}`)).stderr
    expect(await progress('~/main --fail-on-new')).toMatch(
      /^≈ .*: known lost-write.* \(excused by the baseline's cell '.*'\)/m,
    )
    expect(await progress('~/main')).toMatch(/^✗ .*: lost-write, \d/m)
  })

  it('has the numbers of two adjacent operations side by side on the timeline', needs(BROWSER), async () => {
    // The witness gets the last two final reads of one client, which follow each other at once.
    const { history } = readHistoryFile(join(folder, 'latest/history.jsonl'))
    const ops = [...history.ops()].filter(({ f }) => f === 'read')
    const reads = ops.filter(({ process }) => process === ops.at(-1).process)
    const adjacent = reads.slice(-4).map(({ index }) => index)
    const record = JSON.parse(readFileSync(join(folder, 'latest/record.json'), 'utf8'))
    for (const anomaly of record.results.flatMap(({ anomalies }) => anomalies))
      anomaly.ops = [...anomaly.ops.slice(0, 2), ...adjacent]
    writeFileSync(join(folder, 'adjacent.html'), htmlReport(record, history))
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const tab = await browser.newPage()
    await tab.addInitScript(`window.badges = {}
      const { fillText } = CanvasRenderingContext2D.prototype
      CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
        if (this.font.startsWith('bold 10px')) badges[text] = { x, y }
        fillText.call(this, text, x, y)
      }`)
    await tab.goto(`file://${folder}/adjacent.html`)
    await tab.getByText('show on the timeline').first().click()
    await tab.waitForFunction('badges[2]')
    const badges = await tab.evaluate('badges')
    expect(badges[3]).toEqual({ x: expect.closeTo(badges[2].x + 17), y: badges[2].y })
  })
})
