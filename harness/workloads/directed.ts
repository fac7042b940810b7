/**
 * What clients of directed scenarios may do: the register's functions, and a read that one node answers by itself. What
 * they saw is judged as the register workload is.
 */
import type { DirectedScenario } from '../contracts/script.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import { workloadNamed } from './index.ts'
import { REGISTER_SCHEMA } from './register-schema.ts'

const { read, write } = REGISTER_SCHEMA

/**
 * | f                 | invoke | ok                                                                     |
 * |-------------------|--------|------------------------------------------------------------------------|
 * | read-local        | null   | as read, from the node's own state: may be old, so no model judges it  |
 * | write-after-range | value  | as write, in one transaction with a read of a revision that is gone    |
 * | slow-write        | value  | as write, in one transaction with comparisons of many other keys       |
 */
export const DIRECTED_SCHEMA = {
  ...REGISTER_SCHEMA,
  'read-local': { ...read, outsideModel: true },
  'write-after-range': write,
  'slow-write': write,
} satisfies OpSchema

/** The shapes of a scenario's operations, and what judges what its clients saw. */
export function directedObject({ workload: name, schema, object }: DirectedScenario): {
  readonly schema: OpSchema
  readonly checkers: readonly string[]
  readonly model: string
} {
  const { schema: base, model } =
    name === undefined ? { schema: DIRECTED_SCHEMA, model: 'versioned-register' } : workloadNamed(name)
  const checkers = object?.checkers ?? ['linearizability']
  return { schema: { ...base, ...schema }, checkers, model: model ?? 'versioned-register' }
}
