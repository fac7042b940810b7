/**
 * Defines a test system that shows which packets reach a node, independently of the fault injection under test. Each
 * node logs how often it has started on its data, and every datagram that it receives. It also accepts TCP connections
 * on the same port but sends nothing. It uses the helper image, which includes perl.
 */
import { setTimeout as later } from 'node:timers/promises'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { type ClusterOptions, startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'

const PORT = 7000

/** The program opens its sockets before it prints 'start', because tests wait for that line. */
const PROGRAM = `
use IO::Socket::INET; $| = 1; $SIG{TERM} = sub { exit 0 };
open(my $starts, '+>>', '/data/starts') or die $!; print $starts "x"; close $starts;
my $socket = IO::Socket::INET->new(Proto => 'udp', LocalPort => ${PORT}) or die $!;
my $taken = IO::Socket::INET->new(LocalPort => ${PORT}, Listen => 4000, ReuseAddr => 1) or die $!;
print 'start ', -s '/data/starts', " on $ENV{ORDEAL_TEST_NODE}\\n";
while (defined $socket->recv(my $text, 100)) { chomp $text; print "got $text from ", $socket->peerhost, "\\n" }`

export const LISTENER: ContainerSystem = {
  name: 'listener',
  summary: 'writes down what reaches it',
  functions: [],
  options: {},
  promises: [],
  outcomes: [],
  nodes: { min: 1, max: 5 },
  runtime: 'containers',
  clientPort: PORT,
  versions: ['1'],
  image: () => LINKS_IMAGE,
  container: (_, node) => ({
    command: ['perl', '-e', PROGRAM],
    environment: { ORDEAL_TEST_NODE: node.name },
    dataPaths: ['/data'],
  }),
  ready: async () => {},
  open: () => ({ invoke: async ({ value }) => ({ type: 'info', value }), close: async () => {} }),
}

export function withCommand(command: readonly string[]): ContainerSystem {
  return {
    ...LISTENER,
    container: () => ({ command, environment: {}, dataPaths: [] }),
    ready: () => Promise.reject(new Error('no answer')),
  }
}

/** Returns a run name that is unique to this process and call. */
export function nextRun(): string {
  return `test-${process.pid}-${++runs}`
}
let runs = 0

export async function optionsOf(nodes: number, run: string = nextRun()): Promise<ClusterOptions> {
  const { docker } = await connectEngine()
  return { run, nodes, settings: {}, image: await buildImage(docker, LINKS_IMAGE), version: '1' }
}

/**
 * Starts a cluster whose nodes log every datagram. The returned functions send datagrams and read logs independently of
 * the fault injection under test.
 */
export async function startListeners(nodes: number, system = LISTENER, spare = undefined) {
  const { docker } = await connectEngine()
  const given = await optionsOf(nodes)
  const cluster = await startCluster(system, given, spare)
  const options = { ...given, run: cluster.probe.run }
  const containerOf = (node: string) => docker.getContainer(`ordeal-${options.run}-${node}`)
  return {
    cluster,
    run: options.run,
    containerOf,
    /** Sends a datagram between two nodes. The hosts file of the helper container resolves the node's name. */
    send: (from: string, to: string, text: string) =>
      execIn(docker.getContainer(`ordeal-${options.run}-${from}-net`), [
        'bash',
        '-c',
        `echo ${text} > /dev/udp/${to}/${PORT}`,
      ]),
    flushDrops: (node: string) =>
      execIn(docker.getContainer(`ordeal-${options.run}-${node}-net`), [
        'nft',
        'flush',
        'chain',
        'ip',
        'ordeal',
        'drops',
      ]),
    /** Runs a command in the node's network namespace. */
    runIn: (node: string, command: readonly string[]) =>
      execIn(docker.getContainer(`ordeal-${options.run}-${node}-net`), command),
    /**
     * Waits until the node's log contains the text, and returns the log. Throws an error with the log after a timeout.
     */
    logWith: async (node: string, text: string): Promise<string> => {
      for (let attempt = 0; ; attempt++) {
        const log = String(await containerOf(node).logs({ stdout: true, stderr: true }))
        if (log.includes(text)) return log
        if (attempt === 200) throw new Error(`${node} never wrote '${text}':\n${log}`)
        await later(50)
      }
    },
    addressOf: async (node: string): Promise<string> => {
      const { NetworkSettings } = await docker.getContainer(`ordeal-${options.run}-${node}-net`).inspect()
      return Object.values(NetworkSettings.Networks)[0]?.IPAddress ?? ''
    },
  }
}
