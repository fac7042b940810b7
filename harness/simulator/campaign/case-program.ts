/**
 * Turns a case into a program for the conductor, with four phases:
 *
 *   main      The planned operations and faults run.
 *   liveness  Faults are healed, and nodes outside the core are cut off. Each client of the core writes and reads.
 *   recovery  All faults are healed, and the run waits for the system to recover.
 *   final     Every key that was used is read.
 */
import { nemesisGenerator } from '../../../nemesis/schedule/nemesis-generator.ts'
import type { Program } from '../../conductor/protocol.ts'
import { DONE, type Generator, type Worker } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Case, PlannedOperation } from '../../core/case.ts'
import type { Fault, PlannedFault } from '../../core/faults/fault.ts'
import { nodeNames } from '../../core/node-names.ts'
import { clients, onWorkers } from '../../generator/route.ts'
import { sequence } from '../../generator/sequence.ts'
import { nemesisOp } from '../../run/drive/phases.ts'
import { campaignLoad, REGISTER } from './campaign-loads.ts'
import { coreOperations } from './core-operations.ts'
import { MainPhase } from './main-phase.ts'
import { plannedOperations } from './planned-operations.ts'
import { contextOf, turnsOf } from './turns.ts'

/**
 * Returns the partition that cuts off the nodes outside the core (the majority that is tested for liveness). Returns
 * undefined if the core is empty or contains all nodes.
 */
export function isolation({
  nodes,
  core,
  faults,
}: Case): { readonly planned: PlannedFault; readonly hit: readonly string[] } | undefined {
  const hit = core.length === 0 ? [] : nodeNames(nodes).filter((node) => !core.includes(node))
  if (hit.length === 0) return undefined
  const id = (faults.at(-1)?.id ?? -1) + 1
  const fault: Fault = { type: 'partition', target: 'minority', parameters: { direction: 'both' } }
  return { planned: { id, atNs: 0, durationNs: 0, fault }, hit }
}

/** Event-triggered (aimed) faults are not driven by a generator, so this idle one keeps the main phase open for them. */
const IDLE: Generator = { next: () => ({ type: 'pending', next: IDLE }), update: () => IDLE }

/**
 * `livenessNs` is the time within which the healed majority must serve its clients. `isMember` is asked in the final
 * phase, in which a node outside the cluster cannot be expected to catch up.
 */
export function caseProgram(
  planned: Case,
  workload: Workload,
  livenessNs: number,
  isMember: (node: string) => boolean,
): Program {
  const { operations, faults, timeNs } = planned
  const concurrency = planned.clients.length
  const isRegister = workload.name === REGISTER
  const load = isRegister ? plannedOperations(operations, concurrency) : turnsOf(planned, workload)
  // Clients of removed members skip the final phase, except the first client, because a generator needs at least one worker.
  const takesPart = (worker: Worker) => worker === 0 || isMember(planned.clients[worker as number] as string)
  const final = isRegister
    ? finalReads(concurrency)
    : onWorkers(takesPart, workload.finalGenerator(contextOf(planned, 'final')))
  const scheduled = planned.aimed === undefined ? nemesisGenerator(faults) : sequence(nemesisGenerator(faults), IDLE)
  const main = new MainPhase(scheduled, load, timeNs)
  const program: Program['phases'] = [
    { phase: 'main', generator: main },
    ...(planned.core.length === 0 ? [] : [{ phase: 'liveness' as const, generator: liveness(planned, livenessNs) }]),
    ...(planned.finalReads
      ? [
          {
            phase: 'recovery' as const,
            generator: ignoreUpdates(sequence(nemesisOp('heal-all'), nemesisOp('recover'))),
          },
          { phase: 'final' as const, generator: clients(final) },
        ]
      : []),
  ]
  return { phases: program, schema: workload.schema, concurrency, nodes: planned.clients }
}

function liveness(planned: Case, livenessNs: number): Generator {
  const cut = isolation(planned)
  const workers = planned.clients.flatMap((node, worker) => (planned.core.includes(node) ? [worker] : []))
  const { probe } = campaignLoad(planned.workload)
  const core = coreOperations({ workers, probe, ...probed(planned), timeNs: livenessNs })
  return ignoreUpdates(
    sequence(
      nemesisOp('heal-all'),
      ...(cut === undefined ? [] : [nemesisOp('apply', cut.planned.id)]),
      clients(core),
      nemesisOp('recover'),
    ),
  )
}

/** A value higher than any that a workload writes in one test case. */
const BEYOND_GENERATED = 1_000_000

/** Returns the key that the liveness test writes to, and a first value to write that the main phase does not use. */
function probed({ workload, operations }: Case): { readonly key: number; readonly firstValue: number } {
  if (workload !== REGISTER) return { key: 0, firstValue: BEYOND_GENERATED }
  const used = operations.map(({ key }) => Number(key?.slice(1) ?? -1))
  const written = operations.flatMap(({ value }) => value).filter((value) => typeof value === 'number')
  return { key: Math.max(-1, ...used) + 1, firstValue: Math.max(0, ...written) + 1 }
}

/**
 * Wraps a generator so that it receives no events until the first call of `next`. That saves updating `inner`
 * throughout the main phase.
 */
function ignoreUpdates(inner: Generator): Generator {
  return {
    next: (context) => inner.next(context),
    update() {
      return this
    },
  }
}

const READERS = 2

/**
 * The final reads of a case. The generator collects the keys of all events since the start of the run, and then has
 * each key read by two clients in rotation. State hashes, not reads, show whether all nodes agree. A failed read is not
 * retried, because all faults are healed by then.
 */
function finalReads(workers: number, touched: ReadonlySet<string> = new Set()): Generator {
  return {
    next(context) {
      const keys = [...touched]
      const reads = keys.flatMap((key, i) =>
        Array.from({ length: Math.min(READERS, workers) }, (_, reader): PlannedOperation => {
          return { atNs: 0, worker: (READERS * i + reader) % workers, f: 'read', key, value: null }
        }),
      )
      return reads.length === 0 ? DONE : plannedOperations(reads, workers).next(context)
    },
    update({ key }) {
      return key === undefined || touched.has(key) ? this : finalReads(workers, new Set([...touched, key]))
    },
  }
}
