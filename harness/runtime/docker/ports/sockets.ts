/**
 * Lists and destroys the TCP sockets of a node. `ss --kill` silently does nothing on a kernel without CONFIG_INET_DIAG_DESTROY, as in
 * Docker Desktop and WSL 2. A reset works everywhere, but needs the exact sequence number. A socket reveals that number in the ACK with
 * which it answers a stray SYN (RFC 5961, section 4):
 *
 *     SYN to the node's socket, over loopback -> ACK -> a packet rule answers with a reset
 *     SYN to its peer                         -> ACK -> the node, which has no such socket any more, answers with a reset
 */
import { setTimeout as later } from 'node:timers/promises'
import type { HelperChannel } from '../helper-channel.ts'

type Channel = Pick<HelperChannel, 'nft' | 'run'>
/** The state `connected` also covers the sockets that a server has closed, and which may still hold data to send. */
type State = 'connected' | 'established'

/** A socket answers only one stray SYN in 500 ms (tcp_invalid_ratelimit). */
const WAITS_MS = [0, 50, 500, 500]
const WITHOUT_DATA = ['syn-sent', 'syn-recv', 'fin-wait-2', 'time-wait'].flatMap((state) => ['exclude', state])

/** The rule runs before those of all faults, which might drop the ACK. */
export const RESET_RULE = `add table ip ordeal_resets; flush table ip ordeal_resets
add set ip ordeal_resets ending { type ipv4_addr . inet_service . ipv4_addr . inet_service; timeout 5s; }
add chain ip ordeal_resets acks { type filter hook output priority -320; }
add rule ip ordeal_resets acks ip saddr . tcp sport . ip daddr . tcp dport @ending tcp flags & (ack | rst) == ack reject with tcp reset`

/** Sends a SYN for each argument 'ADDRESS:PORT ADDRESS:PORT'. The kernel completes the IP header, but not TCP's checksum. */
const SEND_SYNS = `
socket(my $raw, AF_INET, SOCK_RAW, 255) or die $!;
for (@ARGV) {
  my ($from, $sport, $to, $dport) = map { /\\./ ? inet_aton($_) : $_ } split /[: ]/;
  my $tcp = pack('n2 x8 C2 x2', $sport, $dport, 0x50, 2);
  my $checksum = -unpack('%32n*', $from . $to . pack('n2', 6, 20) . $tcp) % 0xffff;
  send($raw, pack('C x7 C2 x2 a4 a4 a16 n x2', 0x45, 64, 6, $from, $to, $tcp, $checksum), 0, pack_sockaddr_in(0, $to));
}`

/** Ends the matching connections at the node, and resets their other ends. Returns false if one of them is still open. */
export async function destroySockets(channel: Channel, state: State, filter: string): Promise<boolean> {
  const before = new Set(await listSockets(channel, state, filter))
  const survivors = async (): Promise<string[]> =>
    (await listSockets(channel, state, filter)).filter((socket) => before.has(socket))
  await channel.run(['ss', '--kill', '--tcp', '--numeric', 'state', state, filter])
  let left = await survivors()
  for (const waitMs of WAITS_MS) {
    if (left.length === 0) break
    await later(waitMs)
    const elements = `element ip ordeal_resets ending { ${left.join().replace(/[: ]/g, ' . ')} }`
    await channel.nft(`${RESET_RULE}\nadd ${elements}`)
    const inbound = left.map((socket) => socket.split(' ').reverse().join(' '))
    await channel.run(['perl', '-MSocket', '-e', SEND_SYNS, ...inbound, ...left])
    left = await survivors()
    // A new connection may reuse these ports. Deleting an element that has expired would fail, so it is added first.
    await channel.nft(`add ${elements}\ndelete ${elements}`)
  }
  return left.length === 0
}

/** Returns a text for each established connection, which is the same at both of its ends. */
export async function listConnections(channel: Channel, filter: string): Promise<readonly string[]> {
  return (await listSockets(channel, 'established', filter)).map((socket) => socket.split(' ').sort().join(' '))
}

/** Returns 'ADDRESS:PORT ADDRESS:PORT' for each socket, with the node's end first. */
async function listSockets(channel: Channel, state: State, filter: string): Promise<readonly string[]> {
  const { output } = await channel.run(['ss', '--tcp', '--numeric', 'state', state, ...WITHOUT_DATA, filter])
  // A socket that also accepts IPv6 is listed as [::ffff:198.18.0.2]:9092.
  const lines = output.replaceAll(']', '').split('\n')
  return lines.flatMap((line) => line.match(/[\d.]{7,}:\d+/g)?.join(' ') ?? [])
}

export function toAnyOf(addresses: readonly string[]): string {
  return `( ${addresses.map((address) => `dst ${address}`).join(' or ')} )`
}
