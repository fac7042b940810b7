/**
 * The passes that shrink a case, with the largest savings first. A pass either offers a few alternative cases, or
 * removes chunks from a list: first halves, then quarters, down to single items (ddmin; Zeller & Hildebrandt, TSE
 * 2002).
 */
import type { Settings } from '../../../contracts/options.ts'
import type { Case } from '../../../core/case.ts'
import { TRANSACTION } from '../../../core/history/op.ts'
import {
  cutAt,
  earlier,
  extentNs,
  onNodes,
  rounded,
  withChains,
  without,
  withoutIdleWorkers,
  withoutWorker,
} from './edits.ts'

export type Pass =
  | { readonly name: string; size(planned: Case): number; without(planned: Case, at: number, count: number): Case }
  /** The alternatives come in order of preference, and each differs from the given case. */
  | { readonly name: string; alternatives(planned: Case): Iterable<Case> }

/** The number of seeds to try for each smaller cluster size. Another seed may reproduce the anomaly on fewer nodes. */
const SEEDS_TRIED = 12
/**
 * The numbers of operations that shrinking tries to cut a case down to: first 12, which can be read at a glance, and
 * then 36.
 */
const OPERATIONS_FEW = [12, 36]
const WORLDS_TRIED = 200
const MS = 1_000_000

/** `defaults` holds the system's default settings. The settings named in `fixed` are never reset to them. */
export function passes(defaults: Settings, fixed: readonly string[], nodesMin: number): readonly Pass[] {
  return [
    { name: 'time', alternatives: shorter },
    { name: 'endings', alternatives: lessEnding },
    {
      name: 'faults',
      size: ({ faults }) => faults.length,
      without: (planned, at, count) => ({ ...planned, faults: without(planned.faults, at, count) }),
    },
    {
      name: 'aimed faults',
      size: ({ aimed = [] }) => aimed.length,
      without: (planned, at, count) => withChains(planned, without(planned.aimed ?? [], at, count)),
    },
    { name: 'strikes', alternatives: simplerChains },
    {
      name: 'operations',
      size: ({ operations }) => operations.length,
      without: (planned, at, count) => ({ ...planned, operations: without(planned.operations, at, count) }),
    },
    { name: 'operations in other worlds', alternatives: fewOperations },
    { name: 'clients', alternatives: fewerClients },
    { name: 'nodes', alternatives: (planned) => fewerNodes(planned, nodesMin) },
    { name: 'settings', alternatives: (planned) => plainer(planned, defaults, fixed) },
    { name: 'registers', alternatives: fewerRegisters },
    { name: 'statements', alternatives: fewerStatements },
    { name: 'lengths of faults', alternatives: shorterFaults },
    { name: 'gaps', alternatives: withoutGaps },
    { name: 'round times', alternatives: rounder },
  ]
}

function* shorter(planned: Case): Generator<Case> {
  const extent = extentNs(planned)
  if (extent < planned.timeNs) yield { ...planned, timeNs: extent }
  for (const eighths of [4, 6, 7]) {
    const timeNs = Math.floor((extent * eighths) / 8)
    if (timeNs > 0 && timeNs < planned.timeNs) yield cutAt(planned, timeNs)
  }
}

function* lessEnding(planned: Case): Generator<Case> {
  if (planned.core.length > 0 && planned.finalReads) yield { ...planned, core: [], finalReads: false }
  if (planned.core.length > 0) yield { ...planned, core: [] }
  if (planned.finalReads) yield { ...planned, finalReads: false }
}

/**
 * Tries only the last or the first few operations, with many seeds. Each operation shifts the random latencies of
 * messages and syncs. If the anomaly depends on those, removing any single operation hides it, but another seed may
 * bring it back.
 */
function* fewOperations(planned: Case): Generator<Case> {
  const { operations } = planned
  for (const few of OPERATIONS_FEW) {
    if (operations.length <= few) return
    const parts = [operations.slice(-few), operations.slice(0, few)]
    for (let seed = 0; seed < WORLDS_TRIED; seed++)
      for (const fewer of parts) if (seed !== planned.seed) yield { ...planned, operations: fewer, seed }
  }
}

function* fewerClients(planned: Case): Generator<Case> {
  const busy = withoutIdleWorkers(planned)
  if (busy.clients.length < planned.clients.length) yield busy
  for (let worker = planned.clients.length - 1; worker > 0; worker--) {
    for (let heir = 0; heir < worker; heir++) yield withoutWorker(planned, worker, heir)
  }
}

function* fewerNodes(planned: Case, nodesMin: number): Generator<Case> {
  for (let nodes = nodesMin; nodes < planned.nodes; nodes++) {
    const smaller = onNodes(planned, nodes)
    yield smaller
    for (let seed = 0; seed < SEEDS_TRIED; seed++) if (seed !== planned.seed) yield { ...smaller, seed }
  }
}

function* plainer(planned: Case, defaults: Settings, fixed: readonly string[]): Generator<Case> {
  for (const group of Object.keys(planned.world)) {
    const { [group]: _, ...world } = planned.world
    yield { ...planned, world }
  }
  for (const [name, value] of Object.entries(defaults)) {
    if (fixed.includes(name) || (planned.settings[name] ?? value) === value) continue
    yield { ...planned, settings: { ...planned.settings, [name]: value } }
  }
}

/**
 * Yields simpler cases that each differ in one operation: it uses the same register as the first operation, or it is a
 * write instead of a compare-and-set.
 */
function* fewerRegisters(planned: Case): Generator<Case> {
  const first = planned.operations[0]?.key
  for (const [at, operation] of planned.operations.entries()) {
    const { f, value, key } = operation
    if (first !== undefined && key !== first)
      yield { ...planned, operations: planned.operations.with(at, { ...operation, key: first }) }
    if (f === 'cas' && Array.isArray(value))
      yield {
        ...planned,
        operations: planned.operations.with(at, { ...operation, f: 'write', value: value[1] ?? null }),
      }
  }
}

/** Yields test cases in which one event-triggered fault is removed from its sequence, or lasts half as long. */
function* simplerChains(planned: Case): Generator<Case> {
  const { aimed = [] } = planned
  for (const [i, chain] of aimed.entries()) {
    const { strikes } = chain
    const replaced = (simpler: typeof strikes) => withChains(planned, aimed.with(i, { ...chain, strikes: simpler }))
    for (const [at, strike] of strikes.entries()) {
      if (strikes.length > 1) yield replaced(without(strikes, at, 1))
      const forNs = Math.floor(strike.forNs / 2 / MS) * MS
      if (forNs > 0) yield replaced(strikes.with(at, { ...strike, forNs }))
    }
  }
}

/** Yields cases in which one transaction lacks one of its statements. */
function* fewerStatements(planned: Case): Generator<Case> {
  for (const [at, operation] of planned.operations.entries()) {
    const { f, value } = operation
    if (f !== TRANSACTION || !Array.isArray(value) || value.length === 1) continue
    for (const statement of value.keys())
      yield {
        ...planned,
        operations: planned.operations.with(at, { ...operation, value: without(value, statement, 1) }),
      }
  }
}

function* shorterFaults(planned: Case): Generator<Case> {
  for (const [at, fault] of planned.faults.entries()) {
    for (const quarters of [1, 2, 3]) {
      const durationNs = Math.floor((fault.durationNs * quarters) / 4 / MS) * MS
      if (durationNs < fault.durationNs) yield { ...planned, faults: planned.faults.with(at, { ...fault, durationNs }) }
    }
  }
}

/**
 * Yields shorter cases in which the idle time before one operation or fault is removed or halved, so that everything
 * after it begins earlier.
 */
function* withoutGaps(planned: Case): Generator<Case> {
  const times = [...planned.operations, ...planned.faults, ...(planned.aimed ?? [])]
    .map(({ atNs }) => atNs)
    .sort((a, b) => a - b)
  let beforeNs = 0
  for (const atNs of new Set(times)) {
    const gapNs = atNs - beforeNs
    if (gapNs > 0) yield earlier(planned, atNs, gapNs)
    if (gapNs > 2 * MS) yield earlier(planned, atNs, Math.floor(gapNs / 2 / MS) * MS)
    beforeNs = atNs
  }
}

function* rounder(planned: Case): Generator<Case> {
  for (const unitNs of [100 * MS, 10 * MS, MS]) {
    const round = rounded(planned, unitNs)
    if (JSON.stringify(round) !== JSON.stringify(planned)) yield round
    else return
  }
}
