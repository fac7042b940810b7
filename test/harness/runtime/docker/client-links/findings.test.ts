import { expect, it } from 'vitest'
import { type LinkFinding, objections } from '../../../../../harness/runtime/docker/client-links/findings.ts'

const STALLED: LinkFinding = { newConnection: 'connected', oldConnection: 'open', packetsMet: 36, unheard: [] }
/**
 * The result of probing a server that is still starting. It was measured on a RabbitMQ node 8 s after a kill and
 * restart.
 */
const STARTING: LinkFinding = { newConnection: 'refused', oldConnection: 'none', packetsMet: 0, unheard: [] }

it('a stall of client connections is confirmed if all servers that accept connections are stalled', () => {
  expect(objections('stall', [['n2', STALLED]])).toEqual([])
  expect(
    objections('stall', [
      ['n1', STARTING],
      ['n2', STALLED],
    ]),
  ).toEqual([])
  expect(objections('stall', [['n1', STARTING]])).toEqual(['no server takes connections'])
  const idle = { ...STALLED, packetsMet: 0 }
  expect(
    objections('stall', [
      ['n1', idle],
      ['n2', STALLED],
    ]),
  ).toEqual(['n1: the rule met no packet'])
})

it('a cut between clients and a starting server is confirmed only if connection attempts get no reply', () => {
  expect(objections('cut', [['n1', { ...STARTING, newConnection: 'silent', packetsMet: 3 }]])).toEqual([])
  expect(objections('cut', [['n1', STARTING]])).toContain('n1: a new connection from the host is refused')
})
