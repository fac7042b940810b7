import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { compose } from '../../checkers/compose.ts'
import { EnvironmentError } from '../../harness/core/errors.ts'
import { checkersOf } from '../../harness/execute/checkers-of-run.ts'
import { warnOfPassedRun } from '../../harness/execute/write-reports.ts'
import { insideFacts } from '../../harness/run/judge/inside.ts'
import { collectEvidence } from '../../harness/run/store/evidence.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { skippedChecks } from '../../reports/run-sentences.ts'
import { textReport } from '../../reports/text/run.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { play } from '../support/simulate.ts'

const { record, history } = play({ timeMs: 500 })
const fail = () => {
  throw new EnvironmentError('LOG_UNREADABLE', 'bad bytes')
}

/** Collects the evidence of a cluster, and returns the run's record with the results of the white-box checkers. */
async function recordWith(cluster, reader) {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'evidence/n1'), { recursive: true })
  const path = (name) => join(folder, name)
  const store = { path, writeJson: (name, value) => writeFileSync(path(name), JSON.stringify(value)) }
  await collectEvidence({ nodes: ['n1', 'n2'], saveRaftLogs: async () => ({}), ...cluster }, store, 0)
  const logged = ({ value }) => ({ key: 'q', value: String(value) })
  const inside = insideFacts(folder, { nodes: 2 }, { read: fail, logged, ...reader }, history)
  const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: false, ...inside }
  return { ...record, results: [...record.results, ...compose(checkersOf({ checkers: [] }, facts), history, facts)] }
}

describe('a check that should have judged the run', () => {
  it.each([
    ['a log is unreadable', {}, { logs: () => ['q'] }, /^broker-logs \(.*bad bytes\)$/],
    ['the logs cannot be listed', {}, { logs: fail }, /^broker-logs \(.*n1.*bad bytes\)$/],
    ['no log was copied', { saveRaftLogs: async () => fail() }, { logs: () => [] }, /^broker-logs \(.*not copied\)$/],
    ['the nodes gave no digests', { status: fail, stateHashes: fail }, {}, /^raft-log .*,state-hash /],
  ])('is named if %s', async (_, cluster, reader, text) => {
    expect(skippedChecks(await recordWith(cluster, reader)).join()).toMatch(text)
  })

  it('is not one whose evidence the system never has', async () => {
    expect(skippedChecks(await recordWith({}, { logs: () => [] }))).toEqual([])
    expect(skippedChecks(await recordWith({}, {})).join()).not.toMatch(/state-hash|settled/)
  })

  it('gives a warning where no report is printed', async () => {
    const lines = []
    warnOfPassedRun({ record: await recordWith({}, { logs: fail }) }, { onMessage: (line) => lines.push(line) })
    expect(lines).toEqual([expect.stringContaining('was not judged by broker-logs')])
  })

  it('is shown on the terminal and at the top of the page', async () => {
    const skipped = await recordWith({}, { logs: fail })
    const textOf = (verbose) => textReport(skipped, history, { colour: false, verbose })
    expect(textOf(false)).toContain('not judged the brokers’ data files (the files of n1')
    expect(textOf(true)).toContain('not judged broker-logs (the files of n1')
    expect(htmlReport(skipped, history)).toContain('<b>Not judged:</b> broker-logs (the files of n1')
  })
})
