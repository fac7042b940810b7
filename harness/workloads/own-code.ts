/** Describes the histories that `cluster()` records, so that they are checked as those of any workload are. */
import * as v from 'valibot'
import type { Workload } from '../contracts/workload.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import { ASK_BROKER, brokerAnswerSchema, COUNT_LEFT, leftCountSchema, rulesSchema as rules } from '../core/own-code.ts'
import { sequence } from '../generator/sequence.ts'

const text = v.string()
const message = v.union([text, v.tuple([text, text])])

const MESSAGES: OpSchema = {
  declare: { invoke: rules, ok: rules, keyed: true, outsideModel: true },
  produce: { invoke: message, ok: message, keyed: true, outsideModel: true },
  receive: { invoke: v.null(), ok: text, keyed: true, outsideModel: true },
  [ASK_BROKER]: { invoke: v.null(), ok: brokerAnswerSchema, keyed: true, outsideModel: true },
  [COUNT_LEFT]: { invoke: v.null(), ok: leftCountSchema, keyed: true, outsideModel: true },
  'read-all': { invoke: v.null(), ok: v.array(text), keyed: true, outsideModel: true },
}

const REGISTERS: OpSchema = {
  read: { invoke: v.null(), ok: v.nullable(text), keyed: true },
  write: { invoke: v.nullable(text), ok: v.nullable(text), keyed: true },
}

const LOCK: OpSchema = {
  leads: { invoke: v.null(), ok: v.object({ token: v.nullable(v.number()) }), keyed: true, outsideModel: true },
}

function recorded(name: string, schema: OpSchema, checkers: Workload['checkers']): Workload {
  const summary = 'the operations that a test of your own code has recorded'
  const nothing = () => sequence()
  return { name, summary, schema, checkers, model: 'register', generator: nothing, finalGenerator: nothing }
}

const ownMessages: Workload = recorded('own-messages', MESSAGES, ['delivery'])
const ownRegisters: Workload = recorded('own-registers', REGISTERS, ['linearizability'])
export const ownCode: Workload = recorded('own-code', { ...MESSAGES, ...REGISTERS }, ['delivery', 'linearizability'])
const ownLock = recorded('own-lock', LOCK, ['leadership'])

function withLock({ name, schema, checkers }: Workload): Workload {
  return recorded(`${name}-and-lock`, { ...schema, ...LOCK }, [...checkers, 'leadership'])
}

export const OWN_WORKLOADS: readonly Workload[] = [
  ownLock,
  ...[ownMessages, ownRegisters, ownCode].flatMap((each) => [each, withLock(each)]),
]

/** Returns the workload with the checkers for what a test has recorded. */
export function ownWorkload({
  messages,
  registers,
  lock,
}: Record<'messages' | 'registers' | 'lock', boolean>): Workload {
  const workload = messages === registers ? ownCode : messages ? ownMessages : ownRegisters
  if (!lock) return workload
  return messages || registers ? withLock(workload) : ownLock
}
