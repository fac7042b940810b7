/** The requests by which ordeal tests whether a node of a user's system serves, if its definition has no test of its own. */
import type { ClientRequest } from '../contracts/client.ts'
import { closeClient } from '../contracts/close-client.ts'
import type { ClientProbe } from '../contracts/container-system.ts'
import { PluginError } from '../core/errors.ts'
import { ReadRefused } from '../core/read-refused.ts'

/** No workload or script uses this key. */
const KEY = 'ordeal-ready'
/** A shell exits with 126 or 127 if a command cannot be executed or does not exist (POSIX, "Exit Status for Commands"). */
const NO_COMMAND = /exit code 12[67]\b/

export const answersRead: ClientProbe = succeeds({ f: 'read', key: KEY, value: null })

/**
 * Returns a probe for the nodes of one cluster, which they all pass once any of them has acknowledged a write. A read would
 * not do, since a correct store may serve none before a write, or answer a missing key with an error.
 */
export function untilFirstWrite(): ClientProbe {
  const acknowledgesWrite = succeeds({ f: 'write', key: KEY, value: 1 })
  let isAcknowledged = false
  return async (open, deadlineMs) => {
    if (!isAcknowledged) await acknowledgesWrite(open, deadlineMs)
    isAcknowledged = true
  }
}

function succeeds(request: ClientRequest): ClientProbe {
  return async (open, deadlineMs) => {
    const client = open()
    try {
      const { type, error } = await client.invoke(request, deadlineMs)
      const why = error?.message || (error?.code ?? '')
      if (NO_COMMAND.test(why))
        throw new PluginError('CLIENT_NOT_STARTED', `the client's command cannot be started: ${why}`, {
          hint: 'Check its spelling and PATH.',
        })
      if (type === 'ok') return
      throw request.f === 'read' ? new ReadRefused(type, why) : new Error(`a write was answered with ${type}: ${why}`)
    } finally {
      // A client that does not close must not make a node that has answered look slow.
      await closeClient(client, deadlineMs / 4)
    }
  }
}
