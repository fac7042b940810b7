import { expect, it, onTestFinished, vi } from 'vitest'
import { Ledger } from '../../../harness/app/ledger.ts'
import { StrandedWork } from '../../../harness/app/stranded.ts'

it('the next fault waits for an overtaken input only if it is delayed longer than any earlier one was', () => {
  let nowMs = 1
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const ledger = new Ledger()
  const work = new StrandedWork({ feeds: [{ ledger, rate: 10 }], instances: [], recoveryMs: 60_000 })
  for (const [time, phase] of [
    [1, 'planned'],
    [2, 'applied'],
    [3, 'healed'],
  ])
    work.note({ time, process: 'nemesis', type: 'info', f: 'pause', value: { fault: 0, phase, nodes: ['n1'] } })
  const isDueAt = (timeMs, shown) => {
    nowMs = timeMs
    ledger.noteResults(shown)
    return work.isDue
  }
  nowMs = 5_000
  for (const id of [1, 2, 3, 4, 5]) ledger.noteAccepted(ledger.noteSent(id, 0))
  expect([isDueAt(5_100, [2]), isDueAt(5_200, [2]), isDueAt(5_600, [1, 2])]).toEqual([false, true, false])
  const shown = [1, 2, 4]
  expect([5_700, 6_200, 6_300, 65_000].map((timeMs) => isDueAt(timeMs, shown))).toEqual([false, false, true, false])
})
