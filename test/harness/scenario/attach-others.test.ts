import { expect, it, vi } from 'vitest'
import { attachedBy } from '../../../harness/scenario/attach-option.ts'

vi.mock('../../../harness/runtime/docker/engine/engine.ts', () => ({
  connectEngine: async () => ({ docker: { listContainers: async () => [] } }),
}))

it('does not assume that running servers need one of --others, unless it is their peer or has a --port', async () => {
  const options = { attach: 'kv-1', others: 'kv-2,db-1,worker-1', port: 'kv:80,db:81', client: 'true' }
  expect((await attachedBy(options))?.roles).toEqual([
    { role: 'kv' },
    { role: 'kv', clients: false },
    { role: 'db', clients: false },
    { role: 'worker', clients: false, needed: 'unknown' },
  ])
})
