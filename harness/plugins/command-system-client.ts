/**
 * Clients of a user's system that are a command in any language (docs/guide/test-your-own-system.md). A client is replaced
 * whenever an operation ends with an unknown outcome, and a program may take longer to start than an operation may. A fault often
 * ends the operations of all clients of a node together, so for each of them another one is started in advance.
 */
import { CommandClient } from '../command-client/command-client.ts'
import type { ClientOpener } from './system-definition.ts'

/**
 * Clients that are this command. It finds its server in `{target}` among its words, or in the variable ORDEAL_TARGET, as
 * host:port.
 */
export function commandClient(command: readonly string[]): ClientOpener {
  const nodes = new Map<string, Node>()
  return ({ host, port }, folder) => {
    const target = `${host}:${port}`
    const start = () => new CommandClient(command, process.env, target, undefined, folder)
    const node = nodes.get(target) ?? { open: 0, spares: [] }
    nodes.set(target, node)
    // Some clients end when they start and find no server.
    node.spares = node.spares.filter(({ hasEnded }) => !hasEnded)
    const client = node.spares.shift() ?? start()
    node.open += 1
    while (node.spares.length < node.open) node.spares.push(start())
    return {
      invoke: (request, deadlineMs) => client.invoke(request, deadlineMs),
      close: async () => {
        node.open -= 1
        await client.close()
        // Not before: a run closes a client and then opens its successor, which may be the only one.
        if (node.open === 0) await Promise.all(node.spares.splice(0).map((spare) => spare.close()))
      },
    }
  }
}

/** `spares`: started, and not in use yet; the first is the oldest. They end with the last client. */
type Node = { open: number; spares: CommandClient[] }
