import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { writeScriptReports } from '../../../../reports/write.ts'
import { finished } from '../../../nemesis/scenarios/outside/attempts.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const ZERO = '2026-01-01T00:00:00.000Z'
const LOSS = finished('committed-write-not-overwritten:longer-older-log', { set: ['bug=log-check-by-length'] })
const RECORD = { ...recordOf(LOSS), zeroAt: ZERO }
const END_MS = RECORD.story.moments.map(({ timeNs }) => Math.floor(timeNs / 1e6))

function pageWith(lines, record = RECORD, history = LOSS.evidence.history) {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'nodes/n1'), { recursive: true })
  const stamped = lines.map(([ms, text]) => `${new Date(Date.parse(ZERO) + ms).toISOString()} ${text}\n`)
  writeFileSync(join(folder, 'nodes/n1/server.log'), stamped.join(''))
  expect(writeScriptReports(folder, record, history)).toEqual([])
  return readFileSync(join(folder, 'report.html'), 'utf8')
}

it('the page opens with the evidence, and folds the filler requests away', () => {
  const page = pageWith([])
  expect(page).toMatch(/As the leader after a later commit.*Writes acknowledged/s)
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

it('a cut names the nodes that it left connected', () => {
  const withFourth = { ...RECORD, plan: { ...RECORD.plan, nodes: 4 } }
  expect(
    [RECORD, withFourth].map((record) => pageWith([[1, 'started']], record).includes(', but not from n4')),
  ).toEqual([false, true])
})

it('a cut that its measurement did not confirm is marked', () => {
  const builder = new HistoryBuilder()
  for (const op of LOSS.evidence.history.ops())
    builder.add(op.value?.phase === 'verified' ? { ...op, value: { ...op.value, phase: 'impugned' } } : op)
  const mark = /partition of [^<]* not confirmed<\/th>/
  expect(pageWith([[1, 'started']])).not.toMatch(mark)
  expect(pageWith([[1, 'started']], RECORD, builder.finish())).toMatch(mark)
})

it('heartbeats do not crowd out a rare line', () => {
  const page = pageWith(
    Array.from({ length: 900 }, (_, i) => [i < 400 ? 1 : 2, i === 400 ? 'stepped down' : `heartbeat ${i}`]),
  )
  expect(page).toMatch(/heartbeat 0 <b>\(899 times\).*stepped down.*Some lines are left out/s)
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
