import { once } from 'node:events'
import { createServer } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { refuseOtherCopies } from '../../../../../harness/runtime/docker/compose/other-copies.ts'
import { LINUX, needs } from '../../../../support/prerequisites.ts'

/** No socket can have these ports, so what runs on this machine does not matter. */
const [INNER, PUBLISHED] = [70_001, 70_002]
const engineWith = (PublicPort, IP = '0.0.0.0', Type = 'tcp') => ({
  listContainers: async () => [{ Names: ['/dev-1'], Ports: [{ PublicPort, IP, Type }] }],
})
const refusal = (docker, broker, port = INNER) =>
  refuseOtherCopies(docker, { services: { broker, db: { ports: [{ published: '70003' }] } } }, [
    { service: 'broker', port },
  ]).then(
    () => 'none',
    ({ message }) => message,
  )

describe('a compose file with a client of the user', () => {
  const ports = [{ published: String(PUBLISHED) }]

  it.each([
    ['a published port', PUBLISHED, { ports }, /^localhost:70002 leads to dev-1/],
    ['the port that clients call', INNER, {}, /^localhost:70001 leads to dev-1/],
    ['a port of a service that no client calls', 70_003, { ports }, /^none$/],
    ['a port of a service that advertises nothing', PUBLISHED, { ports, 'x-ordeal': { advertises: false } }, /^none$/],
  ])('is checked against a container that has %s', async (_, taken, broker, wanted) => {
    expect(await refusal(engineWith(taken), broker)).toMatch(wanted)
  })

  it.each([
    ['198.18.0.1', 'tcp'],
    ['0.0.0.0', 'udp'],
  ])('ignores a container that has its port on %s with %s', async (address, type) => {
    expect(await refusal(engineWith(INNER, address, type), {})).toBe('none')
  })

  it.for([
    ['127.0.0.1', 'a program on this machine'],
    ['127.0.0.2', 'none'],
  ])('is checked against a program that has its port on %s', needs(LINUX), async ([address, wanted]) => {
    const server = createServer()
    await once(server.listen(0, address), 'listening')
    onTestFinished(() => void server.close())
    expect(await refusal(engineWith(0), {}, server.address().port)).toContain(wanted)
  })
})
