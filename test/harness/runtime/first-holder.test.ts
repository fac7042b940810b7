import { expect, it, vi } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { awaitFirstHolder } from '../../../harness/runtime/holders/with-holders.ts'

it.each([
  ['a holder has the lock', [undefined, undefined, 'n2'], 3],
  ['the timeout has passed', [], 5],
])('the start of a run on a lock service waits until %s', async (_, answers, questions) => {
  const leader = vi.fn(async () => answers.shift())
  await awaitFirstHolder({ leader } as unknown as AsyncCluster, undefined, 250)
  expect(leader).toHaveBeenCalledTimes(questions)
})
