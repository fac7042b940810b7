import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { noSuchPort, PORT_NAMES } from '../../../harness/contracts/ports.ts'
import { abilityOf } from '../../../harness/core/plain-words.ts'
import { withLaterFields } from '../../../harness/run/store/earlier-records.ts'
import { readHistoryFile } from '../../../harness/run/store/reader.ts'
import { textReport } from '../../../reports/text/run.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const INTERNAL = /impugned|\bports?\b/i

describe('internal words do not reach the terminal', () => {
  it.each([
    'list nemeses',
    'list nemeses cpu --all',
    'list plans',
    'run --nemesis cpu',
    'run --nemesis cpu,client-reset,kill --dry-run',
    'run --nemesis [{"cpu":"n1","for":"1s"}] --dry-run',
  ])('in ordeal %s', async (line) => {
    const { stdout, stderr } = await ordealHere(line.split(' '))
    expect(stdout + stderr).toMatch(/cpu|kill/)
    expect(stdout + stderr).not.toMatch(INTERNAL)
  })

  it('in the report of a run, even if the record of an earlier release has them', async () => {
    const out = temporaryFolder()
    const { stdout } = await ordealHere([
      'run',
      '--nemesis',
      'cpu,kill',
      '--time',
      '500ms',
      '--seed',
      '1',
      '--out',
      out,
    ])
    const stored = JSON.parse(readFileSync(join(out, 'latest/record.json'), 'utf8'))
    expect(stored.doubts.map(({ code }) => code)).toContain('fault-impossible')
    expect(stdout).toContain('cpu: simulated nodes do not support CPU limits')
    const record = withLaterFields({
      ...stored,
      doubts: undefined,
      leftOut: ["cpu: simulated nodes have no port 'cpu'"],
      reasons: ["the fault 'kill' was never in force (1 applied, 1 impugned)"],
    })
    const { history } = readHistoryFile(join(out, 'latest/history.jsonl'))
    for (const verbose of [false, true]) {
      const text = textReport(record, history, { colour: false, verbose })
      expect(text).toMatch(/1\s+not\s+confirmed/)
      expect(text).not.toMatch(INTERNAL)
    }
  })

  it.each(PORT_NAMES)("for the way to inject faults '%s'", (port) => {
    expect(abilityOf(port)).not.toContain(`'${port}'`)
    expect(noSuchPort(port).message).not.toMatch(INTERNAL)
  })
})
