import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { familiesOf, LIGHT, ran } from '../../support/plan-runs.ts'

it('a partition into sides shows a split brain', async () => {
  const plan = '[{ at: 2s, partition: [[leader], [followers]], for: 5s }]'
  const defect = ['--set', 'bug=leader-local-read', '--set', 'check-quorum=off']
  const { record } = await ran('--nemesis', plan, ...defect, '--rate', '50', '--seed', '1', '--time', '7s')
  expect([record.verdict, familiesOf(record)]).toEqual(['invalid', ['cut']])
})

it('a partition into three sides is repeated by the plan that its run writes', async () => {
  const options = ['--nodes', '5', '--time', '4s', ...LIGHT]
  const first = await ran('--nemesis', '[{ at: 2s, partition: [[n1, n2, n3], n4, n5], for: 1s }]', ...options)
  expect([first.record.verdict, first.record.faults.length]).toEqual(['valid', 2])
  expect((await ran('--nemesis', join(first.folder, 'plan.yaml'), ...options)).history).toBe(first.history)
})

it('a step that reacts to an old event gets a warning in the terminal, the page and the dry run', async () => {
  const plan =
    '[{ at: 2s, isolate: leader }, { at: 7s, heal: all }, { when: new-leader, after: 100ms, pause: it, for: 1s }]'
  const out = temporaryFolder()
  const args = ['run', '--nemesis', plan, '--time', '9s', '--out', out, ...LIGHT]
  const { exitCode, stdout } = await ordealHere(args)
  expect(exitCode).toBe(0)
  expect(stdout).not.toContain('on time')
  for (const text of [stdout, readFileSync(join(out, 'latest/report.html'), 'utf8')])
    expect(text.replace(/\s+/g, ' ')).toMatch(/the step came \S+ after its event \(a new leader\), and not 100ms/)
  expect((await ordealHere([...args, '--dry-run'])).stdout).toMatch(/warning: .* may act up to 5s after/)
})
