/**
 * The final phase of the workload `topology`. A client of each node reads every name. The names that are not right on all nodes are read
 * again, in rounds, until the metadata has had its time.
 */
import { DONE, type Generator, type GeneratorEvent, type Worker } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import {
  lifeAfter,
  METADATA_DELAY_NS,
  type ObjectLife,
  type ObjectState,
  READ_OBJECT,
  wrongObject,
} from '../../core/topology.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { onWorkers } from '../../generator/route.ts'
import { followedBy, pending } from '../../generator/steps.ts'

const PAUSE_NS = 1e9
/** A node is not asked further in a round once this many reads in a row have failed, since each may take a whole deadline. */
const FAILURES_MAX = 10

type Lives = ReadonlyMap<string, ObjectLife>

type Round = {
  readonly lives: Lives
  readonly readers: number
  /** The last answer of each worker, for the names of this round. */
  readonly answers: ReadonlyMap<string, ReadonlyMap<Worker, ObjectState>>
  /** The metadata has had its time from here on. */
  readonly lateNs: number
  readonly beginsNs: number
  readonly reads: Generator | undefined
}

export function finalObjects(context: WorkloadContext, lives: Lives = new Map()): Generator {
  return {
    next(now) {
      const readers = Math.min(context.concurrency, context.nodes ?? Infinity)
      return beginRound({ lives, readers, lateNs: now.timeNs + METADATA_DELAY_NS + PAUSE_NS }, now.timeNs).next(now)
    },
    update({ type, f, key, value }) {
      if (type === 'invoke' || key === undefined || f === READ_OBJECT) return this
      return finalObjects(context, new Map(lives).set(key, lifeAfter(lives.get(key), { type, f, value })))
    },
  }
}

function beginRound(known: Pick<Round, 'lives' | 'readers' | 'lateNs'>, beginsNs: number): Generator {
  const reads = onWorkers((worker) => Number(worker) < known.readers, eachWorker(reading([...known.lives], 0, 0)))
  return inRound({ ...known, answers: new Map(), beginsNs, reads })
}

function inRound(round: Round): Generator {
  const { lives, readers, answers, lateNs, beginsNs, reads } = round
  return {
    next(now) {
      if (now.timeNs < beginsNs) return pending(this, beginsNs)
      const step = reads?.next(now) ?? DONE
      if (step.type !== 'done') return followedBy(step, inRound({ ...round, reads: step.next }))
      const open = [...lives].filter(([key, life]) => {
        const states = [...(answers.get(key)?.values() ?? [])]
        return states.length < readers || wrongObject(life, states) !== undefined
      })
      if (open.length === 0 || beginsNs >= lateNs) return DONE
      return beginRound({ lives: new Map(open), readers, lateNs }, now.timeNs + PAUSE_NS).next(now)
    },
    update(event) {
      const { type, f, key = '', worker, value } = event
      const known =
        type === 'ok' &&
        f === READ_OBJECT &&
        new Map(answers).set(key, new Map(answers.get(key)).set(worker, value as ObjectState))
      return inRound({ ...round, answers: known || answers, reads: reads?.update(event) })
    },
  }
}

function reading(
  names: readonly (readonly [string, ObjectLife])[],
  position: number,
  failures: number,
  reader?: Worker,
): Generator {
  return {
    next({ free: [worker] }) {
      const [key, life] = names[position] ?? []
      if (reader !== undefined) return pending(this, undefined)
      if (key === undefined || life === undefined || failures >= FAILURES_MAX) return DONE
      if (worker === undefined) return pending(this, undefined)
      const { kind, isOwned, keeps, former, contents } = life
      const value = { kind, ...(isOwned && { isOwned }), former, ...(keeps && { kept: contents }) }
      const op = { worker, f: READ_OBJECT, key, value }
      return { type: 'op', op, next: reading(names, position, failures, worker) }
    },
    update({ type, worker }: GeneratorEvent) {
      if (type === 'invoke' || worker !== reader) return this
      return reading(names, position + 1, type === 'ok' ? 0 : failures + 1)
    },
  }
}
