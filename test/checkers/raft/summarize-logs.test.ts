import { describe, expect, it } from 'vitest'
import { summarizeLogs } from '../../../checkers/raft/summarize-logs.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { logged, memberLog } from '../../support/raft-evidence.ts'

const LOGS = [memberLog('n1', 'E1:1 E1:2=7 E2:2=8 H2,2'), memberLog('n2', 'E1:1 E1:2=7 H1,2')]
const EVIDENCE = { raft: { members: LOGS, atRest: true }, logged }

function summary(f: 'read' | 'write', value: number) {
  const builder = new HistoryBuilder()
  builder.add({ index: 0, time: 0, process: 0, type: 'invoke', f, value: f === 'read' ? null : value })
  builder.add({ index: 1, time: 1, process: 0, type: 'ok', f, value: [2, value] })
  return summarizeLogs(EVIDENCE, builder.finish(), { name: 'lost-write', sentence: '', ops: [0, 1] })
}

describe('the summary of Raft logs', () => {
  it.each(['write', 'read'] as const)('names the members that kept and that overwrote the entry behind a %s', (f) => {
    const { writes, logs } = summary(f, 7)
    expect(writes).toMatchObject([{ entry: { term: 1, index: 2 }, keptBy: ['n2'], overwrittenBy: ['n1'] }])
    expect(logs).toMatchObject([
      { term: 2, overwritten: 1, entries: [{ differs: false }, { subject: false, contradicts: true }] },
      { term: 1, overwritten: 0, entries: [{ differs: false }, { subject: true, contradicts: true }] },
    ])
  })

  it('shows the last entries of the logs if no log has the write in question', () => {
    const { writes, indexes } = summary('write', 9)
    expect([writes.map(({ entry }) => entry), indexes]).toEqual([[undefined], [1, 2]])
  })
})
