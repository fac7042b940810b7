import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ordealHere } from '../../support/ordeal-command.ts'
import { withFiles } from '../../support/plan-runs.ts'
import { ROOT } from '../../support/source-files.ts'

it('the plan in the README needs no warning', async () => {
  const [plan] = /^# failover.yaml[^`]+/m.exec(readFileSync(join(ROOT, 'README.md'), 'utf8'))
  const file = withFiles({ 'failover.yaml': plan })('failover.yaml')
  const { stdout } = await ordealHere(['run', '--nemesis', file, '--dry-run', '--json'])
  expect(JSON.parse(stdout).warnings).toEqual([])
})
