import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const POWER_FAILS = 'run --set bug=log-before-fsync --nemesis power:all --rate 50 --time 10s --seed 1'

async function ran(command: string) {
  const out = temporaryFolder()
  const { stdout } = await ordealHere([...command.split(' '), '--out', out])
  const folder = join(out, 'latest')
  const page = () => readFileSync(join(folder, 'report.html'), 'utf8')
  const record = JSON.parse(readFileSync(join(folder, 'record.json'), 'utf8')) as RunRecord
  return { text: stdout.replaceAll(/\s+/g, ' '), folder, page, record }
}

describe('the account of what happened inside a simulated run', () => {
  it.each([POWER_FAILS, `${POWER_FAILS} --stop-on-violation --expect invalid:stale-read`])(
    'names the fault and the log entry: %s',
    async (command) => {
      const { text, page } = await ran(command)
      expect(text).toMatch(/why Power failed on n1, n2 and n3 at [\d.]+ s\..* log entry \d+/)
      expect(page()).toContain('What happened inside')
    },
  )

  it.each(['run --nemesis kill:leader --rate 20 --time 10s --seed 1', 'explore --seeds 1 --workers 1 --keep'])(
    'shows each node’s Raft role over time in a valid run, even after `ordeal report` rewrites the report: %s',
    async (command) => {
      const { record, page, folder } = await ran(command)
      expect(record.verdict).toBe('valid')
      expect(record.nodeRoles?.map(({ spans }) => spans[0]?.fromNs)).toEqual(Array(record.scenario.nodes).fill(0))
      await ordealHere(['report', folder])
      expect(page()).toMatch(/What happened inside<\/h2>[\s\S]*class="leader t-/)
    },
  )

  it('supplies the cause that a campaign prints for a failing seed', async () => {
    const { text } = await ran('explore --standard --bug vote-without-log-check --first-seed 9 --seeds 1 --workers 1')
    expect(text).toMatch(/why .*became leader/)
  })
})
