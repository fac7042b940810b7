/** Provides helpers that apply the log entries of client sessions in order and collect their results. */
import type { Json } from '../../../../harness/core/json.ts'
import type { CommandIdentity, KvCommand } from '../../../../systems/raft-kv/machine/command.ts'
import { applyCommand, emptyMachine, type KvMachine, readMachine } from '../../../../systems/raft-kv/machine/machine.ts'
import { MACHINE_RULES, type MachineRules } from '../../../../systems/raft-kv/machine/rules.ts'

export const append = (value: number): KvCommand => ({ type: 'append', key: 'k', value })
export const stamp = (id: string, serial: number, ackedBelow = 0, openedAt = 0): CommandIdentity => ({
  id,
  serial,
  ackedBelow,
  openedAt,
})
export const items = (machine: KvMachine): Json =>
  (readMachine(machine, { type: 'read-list', key: 'k' }) as Json[])[1] ?? null

/**
 * Applies each pair of a session and a value as a log entry that appends the value to a list, so that the list shows
 * which entries took effect.
 */
export function applySteps(
  steps: readonly (readonly [session: CommandIdentity, value: number])[],
  { sessions = 10, ...rules }: { readonly sessions?: number } & Partial<MachineRules> = {},
): { readonly machine: KvMachine; readonly results: readonly Json[] } {
  let machine = emptyMachine({ sessions, events: 10 })
  const results = steps.map(([session, value], i) => {
    const applied = applyCommand(machine, i + 1, append(value), session, { ...MACHINE_RULES, ...rules })
    machine = applied.machine
    return applied.result.type === 'ok' ? applied.result.value : applied.result.error.code
  })
  return { machine, results }
}
