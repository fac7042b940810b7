/** Tests lost replies, delays and resets with real connections to a server that logs and echoes each line. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, startListeners } from './listener-system.ts'

const ECHO = `
use IO::Socket::INET; $| = 1; $SIG{TERM} = sub { exit 0 }; $SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => 7000, Listen => 100) or die $!;
print "listening\\n";
while (1) {
  my $client = $server->accept or next;
  next if fork;
  my $last;
  while (<$client>) { $last = substr($_, -20); print "got $last"; print $client $last }
  print "ended after $last" if $last;
  exit
}`

describeWithEngine('faults that find the bugs of clients', () => {
  describe.each(['auto', 'always'])('with ORDEAL_TUNNEL=%s', (tunnel) => {
    let servers: Awaited<ReturnType<typeof startListeners>>
    let ports: typeof servers.cluster.ports
    const nodes = ['n1']
    beforeAll(async () => {
      vi.stubEnv('ORDEAL_TUNNEL', tunnel)
      const container = () => ({ command: ['perl', '-e', ECHO], environment: {}, dataPaths: [] })
      servers = await startListeners(2, { ...LISTENER, container })
      ports = servers.cluster.ports
      await servers.logWith('n1', 'listening')
    })
    afterAll(async () => {
      await servers?.cluster.stop()
      vi.unstubAllEnvs()
    })

    async function openClient() {
      const socket = connect({ host: await servers.addressOf('n1'), port: 7000 })
      await once(socket, 'connect')
      return socket
    }

    async function echoMs(socket) {
      const beganMs = performance.now()
      socket.write('ping\n')
      await once(socket, 'data')
      return performance.now() - beganMs
    }

    it('a long request takes effect, and the client gets a reset in place of the reply', async () => {
      const client = await openClient()
      const reply = once(client, 'data').catch((error) => error.code)
      await ports.perform({ port: 'connections', do: 'mute', fault: 1, nodes })
      expect(await ports.measure({ port: 'connections', nodes, mishap: 'mute' })).toMatchObject({ holds: true })
      client.write(`${'x'.repeat(200_000)} order 1\n`)
      await servers.logWith('n1', 'order 1')
      await ports.perform({ port: 'connections', do: 'restore', fault: 1 })
      expect(await reply).toBe('ECONNRESET')
    })

    it.each([
      [100_000, 0],
      [0, 100_000],
    ])('an open connection is delayed by %i µs inbound and %i µs outbound', async (inboundUs, outboundUs) => {
      const client = await openClient()
      const check = { port: 'client-delay', nodes, inboundUs, outboundUs }
      await ports.perform({ ...check, do: 'set', fault: 2 })
      expect(await echoMs(client)).toBeGreaterThanOrEqual(100)
      expect(await ports.measure(check)).toMatchObject({ holds: true })
      const reversed = { ...check, inboundUs: outboundUs, outboundUs: inboundUs }
      expect(await ports.measure(reversed)).toMatchObject({ holds: false })
      await ports.perform({ port: 'client-delay', do: 'reset', fault: 2 })
      client.destroy()
    })

    it('a reset ends the connection between two nodes, and spares clients and other ports', async () => {
      const client = await openClient()
      const peer = servers.runIn('n2', ['bash', '-c', 'exec 3<>/dev/tcp/n1/7000; echo peer >&3; cat <&3'])
      await servers.logWith('n1', 'got peer')
      const reset = async (fault, tcpPort) => {
        await ports.perform({ port: 'resets', do: 'reset', fault, links: { n1: ['n2'], n2: ['n1'] }, tcpPort })
        return ports.measure({ port: 'resets', fault })
      }
      expect(await reset(3, 7001)).toMatchObject({ holds: false, detail: { connectionsReset: 0 } })
      expect(await reset(4, 7000)).toMatchObject({ holds: true, detail: { connectionsReset: 1 } })
      expect((await peer).stderr).toMatch(/reset|abort/)
      await servers.logWith('n1', 'ended after peer')
      await echoMs(client)
      client.destroy()
    })
  })
})
