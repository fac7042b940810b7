/** Fills etcd's log without changing its keys. A segment has 64 MB, which no flag changes and no workload would write within a run. */
import type { Connection } from './connection.ts'
import { TXN } from './messages.ts'

const BYTES = 2 ** 16
const EVERY_MS = 250

/** The transaction has no condition that could fail, so etcd logs its put and never applies it. */
const TRANSACTION = {
  compare: [],
  success: [],
  failure: [{ request_put: { key: Buffer.from('ballast'), value: Buffer.alloc(BYTES, 'b') } }],
}

/** Returns a function that sends ballast if some is due. Nobody waits for the answer, since it says nothing about the workload. */
export function ballastOf(connection: Connection): (deadlineMs: number) => void {
  let dueMs = 0
  return (deadlineMs) => {
    if (performance.now() < dueMs) return
    dueMs = performance.now() + EVERY_MS
    void connection.call(TXN, TRANSACTION, deadlineMs)
  }
}
