/** Tests lost replies, delays and resets with real connections to a server that logs and echoes each line. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { HelperChannel } from '../../../harness/runtime/docker/helper-channel.ts'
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
  describe.each([
    ['auto', 'can'],
    ['auto', 'cannot'],
    ['always', 'cannot'],
  ])('with ORDEAL_TUNNEL=%s and a kernel that %s destroy sockets', (tunnel, ability) => {
    let servers: Awaited<ReturnType<typeof startListeners>>
    let ports: typeof servers.cluster.ports
    const nodes = ['n1']
    beforeAll(async () => {
      vi.stubEnv('ORDEAL_TUNNEL', tunnel)
      const { run } = HelperChannel.prototype
      if (ability === 'cannot')
        vi.spyOn(HelperChannel.prototype, 'run').mockImplementation(function (command) {
          return run.call(this, command.includes('--kill') ? ['true'] : command)
        })
      const container = () => ({ command: ['perl', '-e', ECHO], environment: {}, dataPaths: [] })
      servers = await startListeners(2, { ...LISTENER, container })
      ports = servers.cluster.ports
      await servers.logWith('n1', 'listening')
    })
    afterAll(async () => {
      await servers?.cluster.stop()
      vi.unstubAllEnvs()
      vi.restoreAllMocks()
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

    it('hundreds of idle connections are reset when replies return, and a new one works', async () => {
      const ends = []
      for (let i = 0; i < 200; i++) ends.push(once(await openClient(), 'data').catch((error) => error.code))
      await ports.perform({ port: 'connections', do: 'mute', fault: 5, nodes })
      await ports.perform({ port: 'connections', do: 'restore', fault: 5 })
      expect(new Set(await Promise.all(ends))).toEqual(new Set(['ECONNRESET']))
      const client = await openClient()
      await echoMs(client)
      client.destroy()
    })

    it('a reset leaves no rule that would block a new connection from the same port', async () => {
      const reply = once(await openClient(), 'data').catch((error) => error.code)
      const nft = vi.spyOn(HelperChannel.prototype, 'nft')
      await ports.perform({ port: 'connections', do: 'mute', fault: 9, nodes })
      await ports.perform({ port: 'connections', do: 'restore', fault: 9 })
      expect(await reply).toBe('ECONNRESET')
      const { output } = await nft.mock.contexts[0].run(['nft', 'list', 'ruleset'])
      expect(output).not.toMatch(/7000 \. [\d.]+ \. \d+ .*expires/)
    })

    it('a reply stays lost if the clients are cut off when the fault ends', async () => {
      const client = await openClient()
      const reply = once(client, 'data').catch((error) => error.code)
      await ports.perform({ port: 'connections', do: 'mute', fault: 6, nodes })
      client.write('this is order 2\n')
      await servers.logWith('n1', 'order 2')
      await ports.perform({ port: 'clients', do: 'cut', fault: 7, nodes })
      await ports.perform({ port: 'connections', do: 'restore', fault: 6 })
      await ports.perform({ port: 'clients', do: 'restore', fault: 7 })
      client.write('again\n')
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

    it('a reset ends the connection between two nodes across a cut, and spares clients and other ports', async () => {
      const client = await openClient()
      const peer = servers.runIn('n2', ['bash', '-c', 'exec 3<>/dev/tcp/n1/7000; echo peer >&3; cat <&3'])
      await servers.logWith('n1', 'got peer')
      await ports.perform({ port: 'links', do: 'drop', fault: 8, grudge: { n1: ['n2'], n2: ['n1'] } })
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
