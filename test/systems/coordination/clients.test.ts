/**
 * Tests the outcomes that the HTTP clients for leader election report. The client check cannot cover them, because
 * their operations have no keys.
 */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { consul } from '../../../systems/consul/system.ts'
import { dynamodb } from '../../../systems/dynamodb/system.ts'
import { kcl } from '../../../systems/kcl/system.ts'

type Reply = (response: ServerResponse) => void

async function served(system: ContainerSystem, reply: Reply) {
  const requests: IncomingMessage[] = []
  const server = createServer((request, response) => {
    requests.push(request)
    reply(response)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const client = system.open({ name: 'n2', address: '127.0.0.1', port }, resolveSettings(system.options, {}))
  onTestFinished(() => client.close().finally(() => server.close()))
  const commit = (deadlineMs = 30_000) => client.invoke({ f: 'commit', value: { token: 1, value: 1 } }, deadlineMs)
  return { server, requests, commit }
}

describe.each([consul, dynamodb, kcl])('a commit on $name', (system) => {
  it.each<[string, Reply]>([
    ['ECONNRESET', (response) => response.destroy()],
    ['HTTP_500', (response) => response.writeHead(500).end('no leader')],
    ['HTTP_307', (response) => response.writeHead(307, { location: '/elsewhere' }).end()],
    ['BAD_REPLY', (response) => response.end('<html>')],
  ])('is sent once and has an unknown outcome after %s', async (code, reply) => {
    const { commit, requests } = await served(system, reply)
    expect(await commit()).toMatchObject({ type: 'info', error: { code } })
    expect(requests).toHaveLength(1)
  })

  it('has an unknown outcome if its reply is incomplete at the deadline', async () => {
    const { commit } = await served(system, (response) => response.write('{'))
    expect(await commit(100)).toMatchObject({ type: 'info', error: { code: 'NO_ANSWER' } })
  })

  it('fails if the connection is refused', async () => {
    const { commit, server } = await served(system, () => {})
    await once(server.close(), 'close')
    expect(await commit()).toMatchObject({ type: 'fail', error: { code: 'ECONNREFUSED' } })
  })
})

it('the DynamoDB client ignores the user’s AWS credentials', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'])
    vi.stubEnv(name, 'of-the-user')
  const { commit, requests } = await served(dynamodb, (response) => response.end('{}'))
  await commit()
  expect(requests[0]?.headers.authorization).toContain('Credential=ordeal/')
  expect(requests[0]?.rawHeaders.join()).not.toContain('of-the-user')
})
