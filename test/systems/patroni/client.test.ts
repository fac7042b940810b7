import { expect, it, vi } from 'vitest'
import { openClient } from '../../../systems/patroni/client.ts'

const server = vi.hoisted(() => ({ resumed: Promise.resolve(), inserts: 0, connections: 0 }))

vi.mock('../../../systems/sql/pg-connection.ts', () => ({
  pgConnection() {
    let isOpen = true
    server.connections++
    return {
      async send(sql: string) {
        if (sql.includes('INSERT')) server.inserts++
        await server.resumed
        if (!isOpen) throw new Error('closed')
        return [[{ val: /timeline\(\) = (\d+)/.exec(sql)?.[1] }]]
      },
      destroy() {
        isOpen = false
        server.connections--
      },
    }
  },
}))

it.each([
  { next: 'the same token', token: 1, name: 'n2', inserts: 1 },
  { next: 'another token', token: 2, name: 'n2', inserts: 2 },
  { next: 'another node', token: 1, name: 'n3', inserts: 2 },
])(
  'a Patroni write that times out is info, and a second act with $next brings the number of inserts to $inserts',
  async ({ token, name, inserts }) => {
    const pause = Promise.withResolvers<void>()
    Object.assign(server, { resumed: pause.promise, inserts: 0, connections: 0 })
    const node = { name: 'n2', address: '127.0.0.1' }
    const first = openClient(node)
    expect(await first.invoke({ f: 'act', value: 1 }, 1)).toMatchObject({ type: 'info' })
    await first.close()
    pause.resolve()
    const second = openClient(name === node.name ? node : { name, address: '127.0.0.2' })
    expect(await second.invoke({ f: 'act', value: token }, 60_000)).toEqual({ type: 'ok', value: token })
    await second.close()
    await vi.waitFor(() => expect(server).toMatchObject({ inserts, connections: 0 }))
  },
)
