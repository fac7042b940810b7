/**
 * Describes a SQL client to the client check. Each checked transaction appends to a new list, whose length counts its
 * effects.
 */

import type { CheckedClient, CheckedFunction, ServerView } from '../../harness/contracts/checked-client.ts'
import type { AsyncClient } from '../../harness/contracts/client.ts'
import { type OptionTable, resolveSettings, type Settings } from '../../harness/contracts/options.ts'
import { messageOf } from '../../harness/core/errors.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import type { ServerAddress } from '../../harness/core/server-address.ts'
import { serverLost } from '../server-lost.ts'
import { type Perform, sqlClient } from './client.ts'
import type { SqlConnection } from './connection.ts'
import { select, textOf } from './tables.ts'

export type SqlParts = { connect(endpoint: ServerAddress): SqlConnection; perform(settings: Settings): Perform }

/**
 * Returns the checked client of a SQL system. `others` are its functions besides transactions, each of which takes and
 * returns a number.
 */
export function checkedSqlClient(
  options: OptionTable,
  parts: SqlParts,
  others: readonly CheckedFunction[] = [],
): CheckedClient {
  const connect = (target: string) => {
    const { hostname, port } = new URL(`sql://${target}`)
    return parts.connect({ host: hostname, port: Number(port) })
  }
  const view = (target: string) => serverView(connect(target))
  return {
    // The three requests are BEGIN, the append and COMMIT.
    functions: [{ f: TRANSACTION, effect: 'counted', requests: 3 }, ...others],
    open: (target): AsyncClient =>
      sqlClient(() => connect(target), labelled(parts.perform(resolveSettings(options, {})))),
    view,
    plainView: view,
  }
}

/**
 * Adds the key to every statement as a SQL comment, because the check recognises an operation's requests by its key.
 */
function labelled(perform: Perform): Perform {
  return (request, { send, commit }) => {
    const label = (sql: string) => `${sql} /* ${request.key} */`
    return perform(request, { send: (sql) => send(label(sql)), commit: (sql) => commit(label(sql)) })
  }
}

function serverView(connection: SqlConnection): ServerView {
  const keys: string[] = []
  let previous: Promise<unknown> = Promise.resolve()
  return {
    async prepare(f, key) {
      if (f !== TRANSACTION) return { value: 1, isRight: Number.isInteger }
      const value = [['append', keys.push(key) - 1, 1]]
      return { value, isRight: (answer) => JSON.stringify(answer) === JSON.stringify(value) }
    },
    async effects(key) {
      const reading = previous.then(() => connection.send(select(keys.indexOf(key))))
      previous = reading // Queries are chained, because a connection takes only one at a time.
      try {
        return textOf((await reading).flat()).split(',').length - 1
      } catch (cause) {
        throw serverLost(`the server does not answer: ${messageOf(cause)}`, cause)
      }
    },
    close: () => connection.destroy(),
  }
}
