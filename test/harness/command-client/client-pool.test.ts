import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { ClientPool } from '../../../harness/command-client/client-pool.ts'

it('leaves no unhandled rejection if a spare process cannot be started', async () => {
  const start = vi.fn().mockReturnValueOnce({ invoke: async () => ({ type: 'ok' }) })
  start.mockImplementation(() => {
    throw new Error('spawn ENOMEM')
  })
  const pool = new ClientPool()
  expect(await pool.open(start).invoke({ f: 'read', value: null }, 100)).toEqual({ type: 'ok' })
  await nextTurn()
  expect(() => pool.open(start)).toThrow('ENOMEM')
})

it('starts one process at a time, in all pools, and spares last, once a process was too slow to start', async () => {
  const started = []
  const start = () => {
    const value = started.length + 1
    started.push({ isStarting: true, invoke: async () => ({ type: 'ok', value }), close() {} })
    return started.at(-1)
  }
  const pools = [new ClientPool(), new ClientPool()]
  for (const pool of pools) await pool.open(start).close()
  started.length = 0
  const clients = [...pools, ...pools].map((pool) => pool.open(start))
  const answers = Promise.all(clients.map((client) => client.invoke({ f: 'read', value: null }, 100)))
  expect(started).toHaveLength(1)
  await vi.waitFor(() => {
    const starting = started.filter(({ isStarting }) => isStarting)
    for (const each of starting) each.isStarting = false
    expect(starting).toEqual([])
    expect(started.length).toBeGreaterThanOrEqual(4)
  }, 10_000)
  expect(await answers).toEqual([0, 1, 2, 3].map(() => ({ type: 'ok', value: expect.toBeOneOf([1, 2, 3, 4]) })))
  await Promise.all(clients.map((client) => client.close()))
})
