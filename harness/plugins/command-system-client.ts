/**
 * Runs a user's client as a command in any language (docs/guide/test-your-own-system.md). A client is replaced whenever
 * an operation has an unknown outcome, and starting a program may take longer than an operation's deadline. A fault
 * often hits all clients of a node together, so one spare process is started in advance for each open client.
 */
import { CommandClient } from '../command-client/command-client.ts'
import type { AsyncClient } from '../contracts/client.ts'
import type { ServerAddress } from '../core/server-address.ts'
import { routeTo } from '../runtime/route-table.ts'
import type { ClientOpener } from './system-definition.ts'

/**
 * Returns an opener of clients that run this command. The command gets its server's host:port in place of `{target}` in
 * its arguments, and in the environment variable ORDEAL_TARGET. Behind a tunnel, that is a loopback port which leads to
 * the server.
 */
export function commandClient(command: readonly string[]): ClientOpener {
  const nodes = new Map<string, Node>()
  const open = ({ host, port }: ServerAddress, folder: string | undefined): AsyncClient => {
    const target = `${host}:${port}`
    const start = () => new CommandClient(command, process.env, target, undefined, folder)
    const node = nodes.get(target) ?? { open: 0, spares: [] }
    nodes.set(target, node)
    // Discard spare client processes that have exited, as some do if they find no server at their start.
    node.spares = node.spares.filter(({ hasEnded }) => !hasEnded)
    const client = node.spares.shift() ?? start()
    node.open += 1
    while (node.spares.length < node.open) node.spares.push(start())
    return {
      invoke: (request, deadlineMs) => client.invoke(request, deadlineMs),
      close: async () => {
        node.open -= 1
        await client.close()
        // End the spare processes if no client is open. This is tested only after the close has finished, because by
        // then a run that replaces its only client has opened the new one.
        if (node.open === 0) await Promise.all(node.spares.splice(0).map((spare) => spare.close()))
      },
    }
  }
  return (server, folder) => {
    const entrance = routeTo(server.host)?.entrance(server)
    return entrance === undefined ? open(server, folder) : onceOpened(entrance.then((near) => open(near, folder)))
  }
}

function onceOpened(opened: Promise<AsyncClient>): AsyncClient {
  const closable = opened.catch(() => undefined) // The first request reports the failure.
  return {
    invoke: async (request, deadlineMs) => (await opened).invoke(request, deadlineMs),
    close: async () => (await closable)?.close(),
  }
}

/**
 * The clients of one node. `spares` are started but unused processes, oldest first, which end when the last open client
 * closes.
 */
type Node = { open: number; spares: CommandClient[] }
