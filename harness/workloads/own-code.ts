/** Describes the histories that `cluster()` records, so that they are checked as those of any workload are. */
import * as v from 'valibot'
import type { Workload } from '../contracts/workload.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { OWN_WORKLOADS } from '../core/own-code.ts'
import { sequence } from '../generator/sequence.ts'

const text = v.string()
const message = v.union([text, v.tuple([text, text])])
const rules = v.object({ consumer: v.boolean(), duplicates: v.boolean(), ordered: v.boolean() })

const MESSAGES: OpSchema = {
  declare: { invoke: rules, ok: rules, keyed: true, outsideModel: true },
  produce: { invoke: message, ok: message, keyed: true, outsideModel: true },
  receive: { invoke: v.null(), ok: text, keyed: true, outsideModel: true },
  'read-all': { invoke: v.null(), ok: v.array(text), keyed: true, outsideModel: true },
}

const REGISTERS: OpSchema = {
  read: { invoke: v.null(), ok: v.nullable(text), keyed: true },
  write: { invoke: v.nullable(text), ok: v.nullable(text), keyed: true },
}

function recorded(name: (typeof OWN_WORKLOADS)[number], schema: OpSchema, checkers: Workload['checkers']): Workload {
  const summary = 'the operations that a test of your own code has recorded'
  const nothing = () => sequence()
  return { name, summary, schema, checkers, model: 'register', generator: nothing, finalGenerator: nothing }
}

export const ownMessages: Workload = recorded('own-messages', MESSAGES, ['delivery'])
export const ownRegisters: Workload = recorded('own-registers', REGISTERS, ['linearizability'])
export const ownCode: Workload = recorded('own-code', { ...MESSAGES, ...REGISTERS }, ['delivery', 'linearizability'])
