import { expect, it } from 'vitest'
import { endedBeforeTurns } from '../../../../harness/execute/shrink/suspects.ts'
import { historyFrom } from '../../../../harness/vitest/given-ops.ts'

const phase = (seconds, value) => ({ time: seconds * 1e9, process: 'nemesis', type: 'info', f: 'phase', value })
const EPILOGUE = phase(10, { phase: 'epilogue' })
const TURN = phase(12, { phase: 'final', leader: 'n1' })

it.each([
  ['skip the turns of the leaders if the anomaly came before them', [EPILOGUE, TURN], 9, true],
  ['keep them if the anomaly came while the first one was being prepared', [EPILOGUE, TURN], 11, false],
  ['skip them if the run stopped at the anomaly, and so had none', [], 9, true],
])('the tries of a shrink %s', (_, ops, seconds, skips) => {
  expect(endedBeforeTurns(historyFrom(ops), { fromNs: 0, toNs: seconds * 1e9 })).toBe(skips)
})
