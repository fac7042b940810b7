/** Applies a log of commands to the state machine and to its reference model. */
import type { Json } from '../../../../harness/core/json.ts'
import { applyCommand, emptyMachine, type KvMachine } from '../../../../systems/raft-kv/machine/machine.ts'
import type { Result } from '../../../../systems/raft-kv/machine/result.ts'
import type { LoggedCommand } from './arbitraries.ts'
import { ReferenceStore } from './reference-store.ts'

const SESSIONS = 3
export const start = () => emptyMachine({ sessions: SESSIONS, events: 1000 })

export function outcomeOf(result: Result): Json {
  return result.type === 'ok' ? result.value : result.error.code
}

export function run(
  entries: readonly LoggedCommand[],
  machine = start(),
): { machine: KvMachine; results: readonly Json[] } {
  const results: Json[] = []
  for (const { command, session } of entries) {
    const applied = applyCommand(machine, machine.appliedIndex + 1, command, session)
    machine = applied.machine
    results.push(outcomeOf(applied.result))
  }
  return { machine, results }
}

export function runReference(entries: readonly LoggedCommand[]): {
  reference: ReferenceStore
  results: readonly Json[]
} {
  const reference = new ReferenceStore(SESSIONS)
  return { reference, results: entries.map(({ command, session }, i) => reference.apply(i + 1, command, session)) }
}
