/**
 * The operations of directed scenarios: those of the register workload, and a few more such as a local read. Their
 * history is checked like that of the register workload.
 */

import type { DirectedScenario } from '../contracts/script.ts'
import type { System } from '../contracts/system.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import { workloadOn } from './index.ts'
import { REGISTER_SCHEMA } from './register-schema.ts'

const { read, write } = REGISTER_SCHEMA

/**
 * | f                 | invoke | ok                                                                     |
 * |-------------------|--------|------------------------------------------------------------------------|
 * | read-local        | null   | like read, but from the node's own state; may be stale, is not checked |
 * | write-after-range | value  | like write, in a transaction that also reads a compacted revision      |
 * | slow-write        | value  | like write, in a transaction that also compares many other keys        |
 */
export const DIRECTED_SCHEMA = {
  ...REGISTER_SCHEMA,
  'read-local': { ...read, outsideModel: true },
  'write-after-range': write,
  'slow-write': write,
} satisfies OpSchema

/** Returns the op schema of a directed scenario, and the checkers and model for its history. */
export function directedObject(
  { workload: name, schema, object }: DirectedScenario,
  system: Pick<System, 'plainValues'>,
): {
  readonly schema: OpSchema
  readonly checkers: readonly string[]
  readonly model: string
} {
  const { schema: base, model } =
    name === undefined ? { schema: DIRECTED_SCHEMA, model: 'versioned-register' } : workloadOn(system, name)
  const checkers = object?.checkers ?? ['linearizability']
  return { schema: { ...base, ...schema }, checkers, model: model ?? 'versioned-register' }
}
