/** Makes the workloads `log` and `queue` retire their logs and queues. The final phase reads all of them, so it finds a late loss of old data. */
import { DONE, type Generator, type Worker } from '../contracts/generator.ts'
import type { Workload } from '../contracts/workload.ts'
import { FIRST_PROBE } from '../core/probes.ts'
import { type Retirement, successorAt } from '../core/retirement.ts'
import { any } from '../generator/any.ts'
import { eachWorker } from '../generator/each-worker.ts'
import { mapAtTime } from '../generator/map.ts'
import { phases } from '../generator/phases.ts'
import { onWorkers } from '../generator/route.ts'
import { sequence } from '../generator/sequence.ts'
import { pending } from '../generator/steps.ts'
import { finalPolls } from './final-polls.ts'
import { log } from './log.ts'
import { keyName } from './numbered-keys.ts'
import { drainUntilEmpty } from './queue/drain-until-empty.ts'
import { queue } from './queue/queue.ts'

/** The workloads that can retire their queues, each with the final reads of some of them by one team of workers. */
export const FINAL_READS = new Map<Workload, (keys: readonly string[]) => Generator>([
  [log, (keys) => phases(eachWorker(closingSends(keys)), eachWorker(finalPolls(new Set(keys))))],
  [queue, (keys) => eachWorker(sequence(...keys.map(drainUntilEmpty)))],
])

/** Neither the main phase nor the probes send values this high. */
const FIRST_CLOSING = 2 * FIRST_PROBE
const WORKERS_MAX = 100_000

/**
 * Sends one more record to each of these logs that has acknowledged one. A log that has lost its tail looks like one whose readers lag,
 * until another record takes the place of a lost one, and the main phase sends none to a retired log.
 */
function closingSends(empty: readonly string[], due: readonly string[] = []): Generator {
  return {
    next({ free: [worker] }) {
      const [key, ...rest] = due
      if (key === undefined) return DONE
      if (worker === undefined) return pending(this, undefined)
      const value = FIRST_CLOSING + WORKERS_MAX * Number(key.slice(1)) + Number(worker)
      return { type: 'op', op: { worker, f: 'send', value, key }, next: closingSends(empty, rest) }
    },
    update({ type, f, key = '' }) {
      if (type !== 'ok' || f !== 'send' || !empty.includes(key)) return this
      return closingSends(empty.toSpliced(empty.indexOf(key), 1), [...due, key])
    },
  }
}

export function retiring(workload: Workload, retirement: Retirement | undefined): Workload {
  const finalReads = FINAL_READS.get(workload)
  if (retirement === undefined || finalReads === undefined) return workload
  const queues = Array.from({ length: retirement.atOnce * retirement.generations }, (_, number) => keyName(number))
  return {
    ...workload,
    queues,
    retirement,
    generator: (context) =>
      mapAtTime(
        (op, timeNs) => ({ ...op, key: successorAt(op.key as string, timeNs, retirement) }),
        workload.generator(context),
      ),
    // A team has one client of each node. The teams share the queues, because more readers would only repeat the same records.
    finalGenerator({ concurrency, nodes = concurrency }) {
      const teams = Math.max(1, Math.floor(concurrency / nodes))
      const readsOf = (team: number): Generator => {
        const isMember = (worker: Worker) => Math.floor(Number(worker) / nodes) === team
        return onWorkers(isMember, finalReads(queues.filter((_, number) => number % teams === team)))
      }
      return any(...Array.from({ length: teams }, (_, team) => readsOf(team)))
    },
  }
}
