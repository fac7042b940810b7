/** Faults wait for writes, and the load keeps reads flowing. So what counts as a write steers a run, and shapes its history. */
import type { OutageRules } from './outage.ts'
import { type OpCall, outageKindOf, TAKES } from './requests.ts'

export type Steering = Pick<OutageRules, 'functions'>

/** Returns true for a read that takes no message. A node that is cut off may answer it from its own state. */
export function isPlainRead(call: OpCall, steering: Steering): boolean {
  return outageKindOf(call, steering) === 'read' && !TAKES.test(call.f)
}
