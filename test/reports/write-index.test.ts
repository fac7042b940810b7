import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { jsonReport } from '../../reports/json.ts'
import { writeIndex } from '../../reports/write-index.ts'
import { HOSTILE, hostileRun } from '../support/sample-hostile.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'
import { heldScript } from '../support/sample-script.ts'

let root = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'ordeal-index-'))
})
afterEach(() => rmSync(root, { recursive: true }))

function keep(name: string, run: string, record?: string) {
  mkdirSync(join(root, name, run), { recursive: true })
  if (record !== undefined) writeFileSync(join(root, name, run, 'record.json'), record)
}

function written(): string {
  expect(writeIndex(root)).toEqual([])
  return readFileSync(join(root, 'index.html'), 'utf8')
}

const cells = (row: string) =>
  [...row.matchAll(/<t[dh][^>]*>([\s\S]*?)<\/t[dh]>/g)].map(([, cell]) => cell?.replace(/<[^>]*>/g, ''))
const rows = (page: string) =>
  [...page.matchAll(/<tr data-verdict[^>]*>([\s\S]*?)<\/tr>/g)].map(([, row]) => cells(row ?? ''))

describe('the index of runs', () => {
  it('lists failed runs first and then the newest, each with what broke and a link to its report', () => {
    keep('a', '20260801T000000Z-1', jsonReport(validRun().record))
    keep('b', '20260802T000000Z-1', jsonReport(invalidRun().record))
    keep('a', '20260803T000000Z-try1', JSON.stringify(heldScript().record))
    symlinkSync('a', join(root, 'latest'))
    const page = written()
    expect(rows(page).map(([verdict, found]) => [verdict, found])).toEqual([
      ['✗ invalid', 'An acknowledged write was lostlost-write, stale-read, nonlinearizable'],
      ['✓ valid', 'held'],
      ['✓ valid', 'Nothing wrong'],
    ])
    const links = [...page.matchAll(/href="([^"]*)"/g)].map(([, link]) => link)
    expect(links).toEqual(
      ['b/20260802T000000Z-1', 'a/20260803T000000Z-try1', 'a/20260801T000000Z-1'].map((run) => `${run}/report.html`),
    )
  })

  it.each([
    ['without a record', undefined, 'no record: it was cut off, or still runs'],
    ['with half a record', '{"format": 1, "ver', 'its record cannot be read'],
    ['whose record is not an object', '[1, null]', 'its record has no verdict'],
    ['whose record has only a verdict', '{"verdict": "valid", "results": [null, 3, {"anomalies": 4}]}', ''],
  ])('still shows a row for a folder %s', (_what, record, found) => {
    keep('a', '20260801T101112Z-1', record)
    const [[verdict, shown, , , , started] = []] = rows(written())
    expect(shown).toBe(found || 'Nothing wrong')
    if (found !== '') expect([started, verdict]).toEqual(['2026-08-01 10:11:12Z', '! broken'])
  })

  it('shows only the newest three hundred runs, and gives the total', () => {
    for (let i = 0; i < 310; i++) keep('a', `20260801T000000Z-${i}`, '{"verdict":"valid"}')
    const page = written()
    expect(rows(page)).toHaveLength(300)
    expect(page).toContain('the newest 300 of 310')
  })

  it('escapes malicious names and texts, including those in links', () => {
    keep('a" onmouseover="x', '20260801T000000Z-<script>', jsonReport(hostileRun().record))
    const page = written()
    expect(page.match(/<(script|img)/g)).toEqual(['<script'])
    expect(page.replaceAll(/"[^"]*"/g, '""')).not.toMatch(/<[a-z]+[^>]*\sonmouseover=/)
    expect(page).toContain(HOSTILE.slice(0, 7).replace('<', '&lt;'))
  })

  it('returns a failure instead of throwing if the folder does not exist', () => {
    expect(writeIndex(join(root, 'none'))).toMatchObject([{ file: 'index.html' }])
  })
})
