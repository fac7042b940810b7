import { expect, it } from 'vitest'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { withOwnKeys } from '../../../harness/runtime/own-keys.ts'

it('a client of an attached cluster prefixes its keys with the run’s name', async () => {
  const seen: ClientRequest[] = []
  const system = {
    invoke: async (request: ClientRequest) => {
      seen.push(request)
      return { type: 'ok', value: request.value } as const
    },
    close: async () => {},
  }
  const client = withOwnKeys(system, 'run-7')
  expect(await client.invoke({ f: 'write', key: 'k1', value: 5 }, 100)).toEqual({ type: 'ok', value: 5 })
  await client.invoke({ f: 'drain', value: null }, 100)
  expect(seen).toEqual([
    { f: 'write', key: 'run-7-k1', value: 5 },
    { f: 'drain', value: null },
  ])
})

it('transaction keys are shifted to an integer range for each run, while the history keeps the original keys', async () => {
  const seen: unknown[] = []
  const system = {
    invoke: async ({ value }: ClientRequest) => {
      seen.push((value as number[][])[0]?.[1])
      return { type: 'ok', value } as const
    },
    close: async () => {},
  }
  const value = [['w', 3, 5]]
  for (const run of ['run-7', 'run-7', 'run-8'])
    expect(await withOwnKeys(system, run).invoke({ f: 'transaction', value }, 100)).toEqual({ type: 'ok', value })
  expect(seen.every(Number.isSafeInteger)).toBe(true)
  expect(seen.map((key) => key === seen[0])).toEqual([true, true, false])
})

it.each([['done'], [[null, ['r', '3', 1]]]])(
  'the malformed answer %j reaches the conductor unchanged',
  async (value) => {
    const system = { invoke: async () => ({ type: 'ok', value }) as const, close: async () => {} }
    expect(await withOwnKeys(system, 'run-7').invoke({ f: 'transaction', value: [['r', 3, null]] }, 100)).toEqual({
      type: 'ok',
      value,
    })
  },
)
