/** Counts how often the state machine takes each rare code path. The machine is pure, so paths are inferred from input and output. */
import type { KvCommand } from '../machine/command.ts'
import type { KvMachine } from '../machine/machine.ts'
import { type Result, SESSION_EXPIRED, STALE_SESSION } from '../machine/result.ts'
import { mark, type Turn } from './turn.ts'

/** `before` and `after` are the machine before and after the log entry of `command`. */
export function markMachine(turn: Turn, before: KvMachine, after: KvMachine, command: KvCommand, result: Result): void {
  if (after.sessions.forgottenAt !== before.sessions.forgottenAt) mark(turn, 'session expired')
  if (result === STALE_SESSION) mark(turn, 'command repeated after its result was discarded')
  if (result === SESSION_EXPIRED) mark(turn, 'command of an expired session refused')
  if (command.type !== 'acquire' && command.type !== 'release') return
  const held = before.store.locks.get(command.lock)
  if (held === undefined) return
  const isHolder = held.owner === command.owner
  if (result === SESSION_EXPIRED && isHolder) mark(turn, 'session expired under the holder of a lock')
  if (result.type !== 'ok' || after.store !== before.store) return
  if (command.type === 'acquire') {
    if (isHolder) mark(turn, 'lock acquired again by its holder')
  } else if (!isHolder) mark(turn, 'release by another owner refused')
  else if (held.fence !== command.fence) mark(turn, 'release with an old fence refused')
}
