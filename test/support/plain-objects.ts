/**
 * Runs the plain workloads against objects in memory. Each operation takes effect at the moment of its completion. Some
 * operations end with an unknown outcome, and about half of those take effect.
 */
import type { OpRequest } from '../../harness/contracts/generator.ts'
import type { Workload } from '../../harness/contracts/workload.ts'
import type { History } from '../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import type { Op } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import { Random } from '../../harness/core/random.ts'
import { phases } from '../../harness/generator/phases.ts'
import { clients } from '../../harness/generator/route.ts'
import { rate } from '../../harness/generator/stagger.ts'
import { timeLimit } from '../../harness/generator/time-limit.ts'
import { workersAndNemesis } from './generators.ts'
import { type Outcome, type Played, simulate } from './simulate-generator.ts'

const SECOND_NS = 1e9

/**
 * Applies an operation to the object of its key, and returns the answer. It returns undefined if the operation is
 * refused and has no effect.
 */
export type Apply = (op: OpRequest) => Json | undefined

export type Load = {
  readonly seconds: number
  readonly perSecond?: number
  readonly concurrency?: number
  /** One in this many operations ends with an unknown outcome. By default none does. */
  readonly crashes?: number
  readonly seed?: number
  readonly functions?: readonly string[]
}

const TIMEOUT_NS = 2 * SECOND_NS

export function playObjects(workload: Workload, apply: Apply, load: Load): readonly Played[] {
  const { seconds, perSecond = 1000, concurrency = 12, crashes, seed = 1, functions } = load
  const stream = (name: string) => Random.stream(seed, name)
  const [latencies, fates] = [stream('latency'), stream('fates')]
  const context = (name: string) => ({
    random: stream(name),
    concurrency,
    ...(functions === undefined ? {} : { functions }),
  })
  const paced = rate(stream('rate'), perSecond, workload.generator(context('workload')))
  const crashed = new Set<number>()
  const outcome = (op: OpRequest, n: number): Outcome => {
    const isCrashed = crashed.has(n)
    const answer = isCrashed && fates.integer(0, 1) === 0 ? undefined : apply(op)
    if (isCrashed) return { type: 'info', value: op.value }
    return answer === undefined ? { type: 'fail', value: op.value } : { type: 'ok', value: answer }
  }
  return simulate(
    phases(clients(timeLimit(seconds * SECOND_NS, paced)), clients(workload.finalGenerator(context('final')))),
    {
      workers: workersAndNemesis(concurrency),
      latencyNs: (_, n) => {
        if (crashes === undefined || fates.integer(1, crashes) > 1) return latencies.integer(1e6, 9e6)
        crashed.add(n)
        return TIMEOUT_NS
      },
      outcome,
    },
  ).operations
}

/** Turns simulated operations into a history. After an unknown outcome, the worker continues as a new process. */
export function historyOf(operations: readonly Played[], concurrency = 12): History {
  const incarnations = new Map<number, number>()
  const builder = new HistoryBuilder()
  const events = operations.flatMap((played, n) => [
    { at: played.atNs, n, played, type: 'invoke' as const },
    { at: played.completedNs, n, played, type: played.type },
  ])
  // A completion comes before an invocation with the same timestamp.
  events.sort((a, b) => a.at - b.at || Number(a.type === 'invoke') - Number(b.type === 'invoke') || a.n - b.n)
  for (const { at, played, type } of events) {
    const worker = played.worker as number
    const process = worker + (incarnations.get(worker) ?? 0) * concurrency
    const { f, key } = played
    const value = type === 'ok' ? played.result : played.value
    builder.add({
      index: builder.length,
      time: at,
      process,
      type,
      f,
      value,
      ...(key === undefined ? {} : { key }),
    } as Op)
    if (type === 'info') incarnations.set(worker, (incarnations.get(worker) ?? 0) + 1)
  }
  return builder.finish()
}

/** Applies each operation to a separate state for its key. */
export function keyed<State>(fresh: () => State, apply: (state: State, op: OpRequest) => Json | undefined): Apply {
  const states = new Map<string, State>()
  return (op) => {
    const key = op.key ?? ''
    const state = states.get(key) ?? fresh()
    states.set(key, state)
    return apply(state, op)
  }
}
