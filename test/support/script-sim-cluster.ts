/**
 * A fake simulated cluster of registers, for running scenario scripts without the simulator. n1 is the leader, a
 * request takes 2 ms and is committed at once, and each node's log uses the notation of raft-evidence.ts.
 */

import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { SimCluster } from '../../harness/contracts/cluster.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import type { TraceRecord } from '../../harness/core/raft/message.ts'
import { matchesPattern } from '../../harness/core/raft/message.ts'
import { modelPorts } from './model-ports.ts'
import { memberLog } from './raft-evidence.ts'

const REQUEST_NS = 2e6

type Happening = { readonly timeNs: number; readonly order: number; readonly happen: () => void }

export type ScriptSimCluster = SimCluster & {
  /** Schedules a function at this simulated time. */
  at(timeNs: number, happen: () => void): void
  /** Adds a record to the trace of messages. */
  say(record: TraceRecord): void
  /** Overrides the Raft status, such as the term and the leader, that each node reports. */
  stand(statuses: readonly NodeStatus[]): void
}

/** Creates the cluster. `answer` can alter each completion, or return undefined to make the request time out. */
export function scriptSimCluster(
  count: number,
  answer: (completion: Completion, request: ClientRequest) => Completion | undefined = (completion) => completion,
): ScriptSimCluster {
  const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  const ports = modelPorts(nodes)
  const queue: Happening[] = []
  const values = new Map<string, [number, number | null]>()
  const log: string[] = []
  const records: TraceRecord[] = []
  let statuses: readonly NodeStatus[] | undefined
  let nowNs = 0
  let order = 0
  const at = (timeNs: number, happen: () => void) => {
    queue.push({ timeNs: Math.max(timeNs, nowNs), order: order++, happen })
    queue.sort((a, b) => a.timeNs - b.timeNs || a.order - b.order)
  }
  const carryOut = ({ f, key = '', value }: ClientRequest): Completion => {
    if (f === 'write') {
      log.push(`E1:${log.length + 1}=${key}/${value}`)
      values.set(key, [log.length, Number(value)])
      return { type: 'ok', value: [log.length, Number(value)] }
    }
    return { type: 'ok', value: values.get(key) ?? [0, null] }
  }
  return {
    nodes,
    // Rules that drop or delay messages are accepted but have no effect, because these nodes exchange no messages.
    ports: {
      names: ['process', 'links', 'messages'],
      perform: (step) => (step.port === 'messages' ? undefined : ports.perform(step)),
      measure: (check) => (check.port === 'messages' ? { holds: true, detail: null } : ports.measure(check)),
    },
    versions: { register: 'simulated' },
    nowNs: () => nowNs,
    invoke(_, request, deadlineMs, done) {
      let isOpen = true
      const complete = (completion: Completion | undefined) => {
        if (!isOpen || completion === undefined) return
        isOpen = false
        done(completion)
      }
      const error = { code: 'deadline', message: 'no answer within the deadline' }
      at(nowNs + REQUEST_NS, () => complete(answer(carryOut(request), request)))
      at(nowNs + deadlineMs * 1e6, () => complete({ type: 'info', value: request.value, error }))
    },
    wakeAt: at,
    ready: () => true,
    status: () =>
      statuses ??
      nodes.map((node) => ({ node, leader: 'n1', term: 1, lastIndex: log.length, appliedIndex: log.length })),
    messages: {
      count: () => records.length,
      find(patterns, sinceN) {
        const found = patterns.map((pattern) =>
          records.find((record) => record.n >= sinceN && matchesPattern(pattern, record)),
        )
        return found.every((record) => record !== undefined) ? found : undefined
      },
      trace: () => ({ records, counts: {}, unknownFrames: 0, notKept: 0 }),
    },
    raftEvidence: (atRest) => ({
      members: nodes.map((node) => memberLog(node, [...log, `H1,${log.length}`].join(' '))),
      trace: { records, counts: {}, unknownFrames: 0, notKept: 0 },
      atRest,
    }),
    marks: () => new Map(),
    eventHash: () => '0000000000000000',
    advance() {
      const next = queue.shift()
      if (next === undefined) return false
      nowNs = next.timeNs
      next.happen()
      return true
    },
    at,
    say: (record) => records.push(record),
    stand: (given) => {
      statuses = given
    },
  }
}
