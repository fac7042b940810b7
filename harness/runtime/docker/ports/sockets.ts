/** Lists and destroys the TCP sockets of a node with `ss`. The kernel sends the peer of a destroyed socket a reset. */
import type { HelperChannel } from '../helper-channel.ts'

type Channel = Pick<HelperChannel, 'run'>

export const CANNOT_DESTROY = 'the kernel cannot reset connections, which needs CONFIG_INET_DIAG_DESTROY'

/** `ss` succeeds even if the kernel refuses, so this script destroys a socket of its own and looks whether it is gone. */
const TRIAL = `
my $socket = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1);
my $own = '-Hltn src 127.0.0.1:' . $socket->sockport;
qx(ss --kill $own);
exit(qx(ss $own) ne '')`

export async function canDestroySockets(channel: Channel): Promise<boolean> {
  return (await channel.run(['perl', '-MIO::Socket::INET', '-e', TRIAL])).isOk
}

/** The state `connected` also covers the sockets that a server has closed, and which may still hold data to send. */
export async function destroySockets(
  channel: Channel,
  state: 'connected' | 'established',
  filter: string,
): Promise<void> {
  await channel.run(['ss', '--kill', '--tcp', '--numeric', 'state', state, filter])
}

/** Returns a text for each established connection, which is the same at both of its ends. */
export async function listConnections(channel: Channel, filter: string): Promise<readonly string[]> {
  const { output } = await channel.run(['ss', '--tcp', '--numeric', '--no-header', 'state', 'established', filter])
  // A socket that also accepts IPv6 is listed as [::ffff:198.18.0.2]:9092.
  const lines = output.replaceAll(']', '').split('\n')
  return lines.flatMap(
    (line) =>
      line
        .match(/[\d.]{7,}:\d+/g)
        ?.sort()
        .join(' ') ?? [],
  )
}

export function toAnyOf(addresses: readonly string[]): string {
  return `( ${addresses.map((address) => `dst ${address}`).join(' or ')} )`
}
