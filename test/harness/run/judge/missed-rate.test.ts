import { expect, it } from 'vitest'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { missedRate } from '../../../../harness/run/judge/missed-rate.ts'

/** Two processes each begin one read a second for 20 s, which is far below the rate of 10. */
function warningsWith(latencyMs, processes = [0, 1]) {
  const builder = new HistoryBuilder()
  for (let second = 0; second < 20; second++)
    for (const type of ['invoke', 'ok'])
      for (const process of processes) {
        const time = second * 1e9 + (type === 'ok' ? latencyMs * 1e6 : 0)
        builder.add({ index: builder.length, time, process, type, f: 'read', value: null })
      }
  return missedRate({ rate: 10, concurrency: 2, workload: 'register' }, builder.finish())
}

it('a missed rate is blamed on the clients if all of them were waiting', () =>
  expect(warningsWith(950)).toEqual([expect.stringMatching(/sent, because all 2 clients were still waiting/)]))

it('a missed rate gets no cause if one client had all the open operations', () =>
  expect(warningsWith(950, [0, 2])).toEqual([expect.stringMatching(/were sent$/)]))

it('a missed rate gets no cause if the clients were mostly idle', () =>
  expect(warningsWith(100)).toEqual([expect.stringMatching(/^79% of the load: .* were sent$/)]))
