import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { recordOf } from '../../../../harness/run/directed/judge-attempt.ts'
import { writeScriptReports } from '../../../../reports/write.ts'
import { finished } from '../../../harness/directed/outside/attempts.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const ZERO = '2026-01-01T00:00:00.000Z'
const LOSS = finished('committed-write-not-overwritten:longer-older-log', { set: ['bug=log-check-by-length'] })
const RECORD = { ...recordOf(LOSS), zeroAt: ZERO }
const END_MS = RECORD.story.moments.map(({ timeNs }) => Math.floor(timeNs / 1e6))

function pageWith(lines, record = RECORD) {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'nodes/n1'), { recursive: true })
  const stamped = lines.map(([ms, text]) => `${new Date(Date.parse(ZERO) + ms).toISOString()} ${text}\n`)
  writeFileSync(join(folder, 'nodes/n1/server.log'), stamped.join(''))
  expect(writeScriptReports(folder, record, LOSS.evidence.history)).toEqual([])
  return readFileSync(join(folder, 'report.html'), 'utf8')
}

it('the page opens with the cause, and folds the filler requests away', () => {
  const page = pageWith([])
  expect(page).toMatch(/\(vote-by-length\).*Writes acknowledged/s)
  const [shown, folded] = page.split('id="operations"')[1].split('<details')
  expect([shown.includes('tail-'), folded.includes('commit')]).toEqual([false, true])
})

it('each step has its own lines, as text', () => {
  const page = pageWith([
    [END_MS[0], 'won <term> 1'],
    [END_MS[0] + 1, 'won <term> 2'],
  ])
  const steps = page.split('id="logged"')[0].split('Evidence for step').slice(1, 4)
  expect(steps.map((step) => step.match(/(?<=won &lt;term&gt; )\d/g))).toEqual([['1'], ['2'], null])
})

it('heartbeats do not crowd out a rare line', () => {
  const page = pageWith(Array.from({ length: 900 }, (_, i) => [1, i === 400 ? 'stepped down' : `heartbeat ${i}`]))
  expect(page).toMatch(/stepped down.*Some lines are left out/s)
  expect(page).not.toContain('heartbeat 399')
})

it('a script that stopped early has the lines from the start-up to the end', () => {
  const lines = [
    [-5, 'opened the store'],
    [END_MS.at(-1) + 5, 'still a candidate'],
  ]
  expect(pageWith(lines, { ...RECORD, sequence: undefined, stopped: 'no leader' })).toMatch(
    /opened the store.*still a candidate/s,
  )
})
