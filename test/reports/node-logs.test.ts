import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { linesAround, logMoments, stampOf, witnessEndingAt } from '../../reports/log-window.ts'
import { readNodeLogs, readRunLog } from '../../reports/read-node-logs.ts'
import { losingRun } from '../support/losing-run.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'

const ZERO = '2026-08-05T14:13:12.500Z'
const ZERO_MS = Date.parse(ZERO)
/** Builds a log line with the container engine's timestamp. */
const line = (timeNs: number, text: string) => {
  const ms = ZERO_MS + Math.floor(timeNs / 1e6)
  const rest = String(Math.round(timeNs % 1e6)).padStart(6, '0')
  return `${new Date(ms).toISOString().slice(0, -1)}${rest}Z ${text}\n`
}

describe('a line of a node’s log', () => {
  it.each([
    ['2026-08-05T14:13:13.500000001Z x', 1_000_000_001],
    ['2026-08-05T14:13:12.5Z x', 0],
    ['2026-08-05T14:13:12Z x', -500_000_000],
    ['2026-08-05T16:13:13.500000001+02:00 x', 1_000_000_001],
    ['2026-08-05T10:43:13-03:30 x', 500_000_000],
    ['no stamp', undefined],
    ['', undefined],
  ])('%j has the time %s in nanoseconds since the start of the run', (text, timeNs) => {
    expect(stampOf(text, ZERO_MS)).toBe(timeNs)
  })

  it.each([
    [
      '{"level":"warn","ts":"x","caller":"a.go:1","msg":"lost leader","id":"n1","n":3}',
      'warn · lost leader · id=n1 n=3',
    ],
    ['{"level":"info","msg":"ready"}', 'info · ready'],
    ['{"half', '{"half'],
    ['{"other":1}', '{"other":1}'],
    ['plain \u001b[31mred', 'plain \\u001b[31mred'],
  ])('%s is shown as %s', (written, shown) => {
    expect(linesAround(line(1e9, written), ZERO_MS, 1e9)).toEqual([{ timeNs: 1e9, text: shown }])
  })

  it('is shown, truncated, only if it is among the eight just before or the four just after the moment, and after time 0', () => {
    const text = Array.from({ length: 100 }, (_, i) => line(i * 0.5e9, `${i} ${'x'.repeat(900)}`)).join('')
    const lines = linesAround(line(-1e9, 'starting') + text, ZERO_MS, 20e9)
    expect(lines.map(({ timeNs }) => timeNs / 0.5e9)).toEqual([33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44])
    for (const each of lines) expect(each.text.length).toBeLessThanOrEqual(200)
    expect(linesAround(line(-1e9, 'starting') + line(30e9, 'late'), ZERO_MS, 2e9)).toEqual([])
  })
})

it('the logs of a run keep a truncation and an election that lie far from the end of the witness', () => {
  const { record, history } = losingRun()
  const [moment] = logMoments(record, history)
  const { fromNs, key } = witnessEndingAt(record, history, moment)
  const events = ['n2 became leader at term 3', `[UnifiedLog partition=${key}-0] Truncating to offset 24`]
  const noise = ['Truncating to 0 has no effect', 'unclean.leader.election.enable = false', 'selected a peer']
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'nodes', 'n1'), { recursive: true })
  const early = [...noise, ...Array(5).fill('[UnifiedLog partition=other-0] Truncating to offset 7'), ...events]
  const log = [
    ...early.map((text, i) => line(fromNs + (i + 1) * 1e6, text)),
    ...Array.from({ length: 5000 }, (_, i) => line(moment - 6e9 + i * 1e6, `heartbeat ${i}`)),
    line(moment - 2e6, 'java.io.IOException: closed'),
    ...Array(12).fill(line(moment - 1e6, '\tat a.B.c(B.java:1)')),
  ]
  writeFileSync(join(folder, 'nodes', 'n1', 'server.log'), log.join(''))
  const timed = { ...record, zeroAt: ZERO }
  const excerpt = readNodeLogs(folder, timed, history)[0].nodes[0].lines.map(({ text }) => text)
  const onTimeline = readRunLog(folder, timed, history).lines.map(({ text }) => text)

  expect(moment - fromNs).toBeGreaterThan(20e9)
  for (const shown of [excerpt, onTimeline]) {
    expect(shown).toEqual(expect.arrayContaining(events))
    expect(shown.filter((text) => noise.includes(text))).toEqual([])
    expect(shown.slice(-2)).toEqual(['java.io.IOException: closed', '(12 stack frames) at a.B.c(B.java:1)'])
  }
})

describe('the node logs of a run', () => {
  const { record, history } = invalidRun()
  const [moment = 0] = logMoments(record, history)
  let folder = ''
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'ordeal-logs-'))
    for (const node of ['n1', 'n2', 'n10']) mkdirSync(join(folder, 'nodes', node), { recursive: true })
    // n1's log is too large to be read in one chunk, so the reader has to search it for the requested time.
    const long = Array.from({ length: 66_000 }, (_, i) => line(i * 1e6, `${i} ${'x'.repeat(60)}`)).join('')
    writeFileSync(join(folder, 'nodes', 'n1', 'server.log'), long)
    writeFileSync(join(folder, 'nodes', 'n10', 'server.log'), 'no stamps\nat all\n')
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  it('are read for each node around the end of each witness', () => {
    const windows = readNodeLogs(folder, { ...record, zeroAt: ZERO }, history)
    expect(windows.map(({ atNs }) => atNs)).toEqual(logMoments(record, history))
    const [first] = windows
    expect(first?.nodes.map(({ node, lines }) => [node, lines.length])).toEqual([
      ['n1', 12],
      ['n2', 0],
      ['n10', 0],
    ])
    const times = first?.nodes[0]?.lines.map(({ timeNs }) => timeNs) ?? []
    expect(Math.min(...times)).toBeGreaterThan(moment - 9e6)
    expect(Math.max(...times)).toBeLessThan(moment + 5e6)
  })

  it('yield nothing if the start time is unknown, the run is valid, or the folder is missing', () => {
    expect(readNodeLogs(folder, record, history)).toEqual([])
    expect(readNodeLogs(folder, { ...validRun().record, zeroAt: ZERO }, validRun().history)).toEqual([])
    expect(readNodeLogs(join(folder, 'none'), { ...record, zeroAt: ZERO }, history)).toEqual([])
  })

  it('give the timeline a bounded number of lines around the witness, and say that there are more', () => {
    const log = readRunLog(folder, { ...record, zeroAt: ZERO }, history)
    const times = (log?.lines ?? []).filter(({ node }) => node === 'n1').map(({ timeNs }) => timeNs)
    expect([log?.isWhole, times.length]).toEqual([false, 1333])
    expect(Math.abs(Number(times[666]) - moment)).toBeLessThan(2e6)
    expect(readRunLog(folder, record, history)).toBeUndefined()
  })
})
