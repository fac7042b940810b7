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
