import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { readRun } from '../../../../harness/run/store/reader.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { withFiles } from '../../../support/plan-runs.ts'

it('a record that has some facts only in its sentences opens like one of today', async () => {
  const command = 'explore --standard --bug vote-without-log-check --first-seed 9 --seeds 1 --workers 1'
  const out = temporaryFolder()
  await ordealHere([...command.split(' '), '--out', out])
  const record = JSON.parse(readFileSync(`${out}/latest/record.json`, 'utf8'))
  record.scenario.nemeses = [{ family: 'kill' }, { family: 'pause' }]
  expect(record.inside.events.some(({ lacksEntry }) => lacksEntry)).toBe(true)
  const today = { ...record, leftOut: ['kill: not here', 'logs of nodes: gone'], impossibleFaults: ['kill'] }
  const file = withFiles({
    'scenario.json': JSON.stringify(record.scenario),
    'record.json': JSON.stringify(today, (name, value) =>
      ['lacksEntry', 'impossibleFaults'].includes(name) ? undefined : value,
    ),
  })
  expect(readRun(file('.')).record).toEqual(today)
})
