/**
 * Describes commands as writes, so that a client's request can be found in a node's log as evidence. As with etcd, a
 * prefix gives the kind of key: `r/` for a register, `a/` for a list and `l/` for a lock.
 */

import type { ClientRequest } from '../../../harness/contracts/client.ts'
import type { LoggedWrite, LogRequest } from '../../../harness/core/raft/log.ts'
import { WATCHED_KEYS } from './changes.ts'
import type { KvCommand } from './command.ts'
import { parseRequest } from './request.ts'

/**
 * Returns the write that a request makes, or a transaction's first write. Returns undefined if the request writes
 * nothing or is malformed.
 */
export function logged(request: ClientRequest): LoggedWrite | undefined {
  const asked = parseRequest(request)
  return asked?.type === 'command' ? logRequestOf(asked.command).writes[0] : undefined
}

/**
 * Describes a command by its writes. Releasing a lock counts as a delete. Lock commands and commands with a comparison
 * are conditional.
 */
export function logRequestOf(command: KvCommand): LogRequest {
  const kind = command.type
  switch (kind) {
    case 'no-op':
    case 'compact':
      return { kind, writes: [], conditional: false }
    case 'write':
      return { kind, writes: [register(command.key, command.value)], conditional: false }
    case 'append':
      return { kind, writes: [item(command.key, command.value)], conditional: false }
    case 'cas':
      return { kind, writes: [register(command.key, command.to)], conditional: true }
    case 'acquire':
      return { kind, writes: [{ key: `l/${command.lock}`, value: command.owner }], conditional: true }
    case 'release':
      return { kind, writes: [{ key: `l/${command.lock}`, value: null }], conditional: true }
    case 'change': {
      // Deletes are left out, since only a unique value identifies a request.
      const writes = command.writes.flatMap(([key, value]) =>
        value === null ? [] : register(WATCHED_KEYS + key, value),
      )
      return { kind, writes, conditional: false }
    }
    case 'txn': {
      const writes: LoggedWrite[] = []
      for (const [f, key, value] of command.ops) {
        if (f === 'w') writes.push(register(key, value))
        else if (f === 'append') writes.push(item(key, value))
      }
      return { kind, writes, conditional: command.compares.length > 0 }
    }
  }
}

function register(key: string, value: number): LoggedWrite {
  return { key: `r/${key}`, value: `${value}` }
}

function item(key: string, value: number): LoggedWrite {
  return { key: `a/${key}`, value: `${value}` }
}
