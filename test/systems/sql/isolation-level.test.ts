/** Tests what the SQL systems ask of a server before a run, against a stand-in that speaks PostgreSQL's protocol. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { cockroachdb } from '../../../systems/cockroachdb/system.ts'
import { postgres } from '../../../systems/postgres/system.ts'

function message(type: string, body: string): Buffer {
  const head = Buffer.from(`${type}....`)
  head.writeInt32BE(body.length + 4, 1)
  return Buffer.concat([head, Buffer.from(body, 'latin1')])
}

/** Starts a server that answers every query with one row, whose column `val` holds `level`. */
async function serverAt(level: string) {
  const received: string[] = []
  const ready = message('Z', 'I')
  const row = [
    message('T', `\0\x01val\0${'\0'.repeat(9)}\x19${'\0'.repeat(8)}`),
    message('D', `\0\x01\0\0\0${String.fromCharCode(level.length)}${level}`),
    message('C', 'SELECT 1\0'),
  ]
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.on('data', (data) => {
      const isLogin = received.push(data.toString('latin1')) === 1
      socket.write(Buffer.concat(isLogin ? [message('R', '\0\0\0\0'), ready] : [...row, ready]))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { received, nodes: [{ name: 'n1', address: '127.0.0.1', port: (server.address() as AddressInfo).port }] }
}

describe.each([cockroachdb, postgres])('a run of $name at read committed', (system) => {
  const settings = resolveSettings(system.options, { isolation: 'read-committed' })

  it('ends before its first operation if the server runs another level', async () => {
    const { nodes } = await serverAt('serializable')
    await expect(system.examine?.({ run: 'run', nodes, settings }, 30_000)).rejects.toMatchObject({
      code: 'ISOLATION_NOT_IN_FORCE',
      message: 'the server runs transactions at serializable, not at read-committed',
    })
  })

  it('continues if the server confirms the level inside a transaction', async () => {
    const { nodes, received } = await serverAt('read committed')
    await system.examine?.({ run: 'run', nodes, settings }, 30_000)
    expect(received.slice(1).join()).toMatch(/BEGIN ISOLATION LEVEL READ COMMITTED.*transaction_isolation/s)
  })
})

it('CockroachDB refuses read committed before it starts if its version would run another level', () => {
  const refusal = (version: string, isolation: string) =>
    cockroachdb.refuses?.({ version, settings: { isolation }, functions: [] })?.message
  expect(refusal('23.2.5', 'read-committed')).toBe('CockroachDB 23.2.5 would run read-committed as serializable')
  expect(refusal('23.2.5', 'serializable')).toBeUndefined()
  expect(refusal('24.3.0', 'read-committed')).toBeUndefined()
})

it('a login is the same whatever PG variables the user has set', async () => {
  const login = async () => {
    const { nodes, received } = await serverAt('serializable')
    await postgres.examine?.({ run: 'run', nodes, settings: resolveSettings(postgres.options, {}) }, 30_000)
    return received[0]
  }
  const usual = await login()
  expect(usual).toContain('ordeal')
  onTestFinished(() => void vi.unstubAllEnvs())
  const variables = {
    PGSSLNEGOTIATION: 'direct',
    PGSSLMODE: 'require',
    PGREPLICATION: 'database',
    PGAPPNAME: 'mine',
    PGOPTIONS: '-c search_path=mine',
    PGBINARY: '1',
  }
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  expect(await login()).toBe(usual)
})
