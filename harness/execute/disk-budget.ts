/**
 * Compares the size of a run with the free disk and memory. The estimate before the start only warns, because clients often stay far
 * below `--rate`. During the run the real size counts, and the main phase ends while there is still room for a verdict.
 */
import { existsSync, statfsSync } from 'node:fs'
import { totalmem } from 'node:os'
import { dirname, resolve } from 'node:path'
import { bytes as sizeText } from '../../reports/disk-sentences.ts'
import type { Budget } from '../contracts/checker.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import { defaultsOfLength } from '../contracts/options.ts'
import type { WorkloadCost } from '../contracts/workload.ts'
import { formatBytes, LIMIT_OPTIONS, limitsInForce } from '../core/node-limits.ts'
import { EVENTS_MAX } from '../core/raft/evidence.ts'
import type { Cut } from '../run/drive/early-end.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import { LONG_BYTES } from '../run/store/reader.ts'
import { heapAlive, heapLimit, heapUsed, largerHeap } from '../runtime/host/heap.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'

/** The size of a history. `bytes` does not include the final reads. */
type Size = { readonly bytes: number; readonly operations: number; readonly timeMs: number }
type Run = Pick<PreparedRun, 'scenario' | 'system' | 'workload'>
type Needs = { readonly disk: number; readonly heap: number; readonly memory: number }
type Shortage = { readonly what: string; readonly remedy: string; readonly isOfMemory?: true }

const USUAL_COST = { bytesPerOperation: 400, finalShare: 0.02, checkFactor: 6, simulatorFactor: 5, retiresKeys: false }
/** A history keeps these bytes for each operation, however long it is. Most of them lie outside the heap. */
const COLUMN_BYTES = { inHeap: 10, outside: 45 }
const HEAP_PER_LOG_EVENT = 500
/** With its defaults for long runs, such as snapshots, a simulated system keeps only this share of its usual memory. */
const BOUNDED_SHARE = 0.1
/** The code of the checkers and of the page is loaded only after the run. */
const HEAP_OF_CODE = 12e6
/** V8 gives up a little below its limit. */
const USABLE = 0.9
/** V8 also gives up if several slow collections in a row leave the heap fuller than this. */
const USABLE_FOR_LONG = 0.8
/** The rest of a node's log is kept for the healing and the final reads. */
const USABLE_OF_LOG = 0.9
const SEARCH_SHARE = 0.05
const LOOK_EVERY_BYTES = 2 ** 16
/** A suggested length is this share of the longest that seems to fit. */
const MARGIN = 0.7
const NOTED_BYTES = 1e9

export class DiskBudget {
  readonly #run: Run
  readonly #out: string
  readonly #cost: Required<WorkloadCost>
  readonly #heapLimit = heapLimit()
  readonly #memory = Math.min(totalmem(), process.constrainedMemory() || Infinity)
  /** The forecast of the longest run, if this one has the defaults of long runs. Its growth does not predict that of a shorter one. */
  #simulatedMs = Infinity
  #searchBytes = Infinity
  /** The heap in use at the start, if the growth since then is a simulated cluster that is gone before the check. */
  #baseBytes = Infinity
  #lookAtBytes = 0
  #collectAtBytes = 0
  #loggedBytes: AsyncCluster['loggedBytes']

  constructor(run: Run, out: string) {
    this.#run = run
    this.#out = out
    this.#cost = { ...USUAL_COST, ...run.workload.cost }
  }

  /** Returns false if the run alone may need more memory than there is. */
  fitsMemory(): boolean {
    return this.#shortage(this.#needsAfter(this.#run.scenario.timeMs, 0), Infinity) === undefined
  }

  /** Returns a warning if the run may not fit, and a note if it is merely large. */
  forecast(): readonly string[] {
    const { timeMs, rate } = this.#run.scenario
    const needsAfter = this.#needsAfter.bind(this)
    const free = freeBytes(this.#out)
    const heap = this.#shortage(needsAfter(timeMs, heapUsed()), free) === undefined ? heapUsed() : heapAlive()
    if (this.#run.system.runtime === 'sim' && this.#run.scenario.plans === undefined) this.#baseBytes = heap
    const needs = needsAfter(timeMs, heap)
    const amounts = `${sizeText(needs.disk)} of disk and ${sizeText(needs.memory)} of memory`
    const estimate = `at ${rate} operations a second, this run may need ${amounts}`
    const shortage = this.#shortage(needs, free)
    if (shortage === undefined) return needs.disk > NOTED_BYTES ? [`note: ${estimate}`] : []
    // A shorter run may need more memory than a longer one, so the suggested length must fit as well.
    const fits = (ms: number) => this.#shortage(needsAfter(ms, heap), free) === undefined
    let fitsMs = timeMs
    while (fitsMs >= 1 && !(fits(fitsMs) && fits(MARGIN * fitsMs))) fitsMs *= 0.95
    if (fitsMs >= 1 && this.#isBounded((rate * timeMs) / 1000)) this.#simulatedMs = fitsMs
    const lower = Math.floor((MARGIN * rate * fitsMs) / timeMs)
    const fitting = fitsMs < 1 ? [] : [timeOption(fitsMs), ...(lower < 1 ? [] : [`--rate ${lower}`])]
    return [
      `warning: ${estimate}, but ${shortage.what}. If it runs short, it ends early, and is unknown at best. ` +
        `Use ${[...fitting, shortage.remedy].join(', or ')}`,
    ]
  }

  /** From now on, the real size of the servers' logs counts too. */
  watchLogs({ loggedBytes }: AsyncCluster): void {
    this.#loggedBytes = loggedBytes
  }

  /** Says why the main phase must end at this size, if it must. It is cheap enough to be called for every op. */
  cutAt(size: Size): Cut | undefined {
    if (size.bytes < this.#lookAtBytes) return undefined
    this.#lookAtBytes = size.bytes + LOOK_EVERY_BYTES
    const free = freeBytes(this.#out)
    let shortage = this.#shortage(this.#needs(size, 0), free) ?? this.#fullLog(size)
    // The heap may be full of garbage. Collecting it stalls the clients, so that is done only as the history grows.
    if (!shortage && size.bytes >= this.#collectAtBytes && this.#shortage(this.#needs(size, heapUsed()), free)) {
      this.#collectAtBytes = 1.03 * size.bytes
      shortage = this.#shortage(this.#needs(size, heapAlive()), free)
    }
    if (shortage === undefined) return undefined
    if (shortage.isOfMemory) this.#searchBytes = SEARCH_SHARE * this.#heapLimit
    const remedies = [
      ...(size.bytes < LOOK_EVERY_BYTES ? [] : [timeOption(Math.min(size.timeMs, this.#simulatedMs))]),
      shortage.remedy,
    ]
    return { shortage: shortage.what, advice: `Use ${remedies.join(', or ')}` }
  }

  /** A run that has filled its memory has little left for the searches of its checkers. */
  limited(budget: Budget): Budget {
    return { ...budget, bytes: Math.min(budget.bytes, Math.ceil(this.#searchBytes)) }
  }

  /** The copies of the nodes' Raft logs can be three times as large as the history, until the nodes compact them. */
  holdsRaftLogs(bytes: number): boolean {
    return freeBytes(this.#out) > bytes + Math.min(2 * bytes, 500e6) + reportBytes(bytes)
  }

  /** A log that reaches its limit would end the run without a verdict. One that seems to last to the end is left alone. */
  #fullLog({ timeMs }: Size): Shortage | undefined {
    const { scenario } = this.#run
    const { logBytes } = limitsInForce(scenario.limits)
    const share = Math.max(0, ...(this.#loggedBytes?.() ?? [])) / logBytes
    if (share <= Math.max(USABLE_OF_LOG, timeMs / scenario.timeMs)) return undefined
    return {
      what: `the log of a node has almost reached its limit of ${formatBytes(logBytes)}`,
      remedy: `a larger ${LIMIT_OPTIONS.logBytes}`,
    }
  }

  #needsAfter(timeMs: number, heap: number): Needs {
    const operations = (this.#run.scenario.rate * timeMs) / 1000
    const size = { timeMs, operations, bytes: operations * this.#cost.bytesPerOperation }
    const needs = this.#needs(size, heap + this.#simulatorFactor(operations) * size.bytes)
    return { ...needs, disk: needs.disk + size.bytes }
  }

  #simulatorFactor(operations: number): number {
    if (this.#run.system.runtime !== 'sim') return 0
    return this.#cost.simulatorFactor * (this.#isBounded(operations) ? BOUNDED_SHARE : 1)
  }

  #isBounded(operations: number): boolean {
    const { system, scenario } = this.#run
    const bounds = system.runtime === 'sim' ? Object.entries(defaultsOfLength(system.options, operations)) : []
    return bounds.length > 0 && bounds.every(([name, value]) => scenario.settings[name] === value)
  }

  /** Returns what the final reads, the check and the reports need. `heap` is in use before them. */
  #needs({ bytes, operations, timeMs }: Size, heap: number): Needs {
    const { scenario, system, workload } = this.#run
    const { finalShare, checkFactor, retiresKeys } = this.#cost
    const { retirement } = workload
    const isReal = system.runtime !== 'sim'
    const readers = retirement || (scenario.inFlight ?? 1) > 1 ? scenario.nodes : scenario.concurrency
    const final = bytes * finalShare * readers
    const partShare = retirement ? Math.min(1, retirement.afterMs / Math.max(1, timeMs)) : retiresKeys ? 0 : 1
    const share = factsOfRun(this.#run).asksOnlyDurability ? 1 : partShare
    const held = Math.max(Math.min(bytes + final, LONG_BYTES), share * (bytes + final))
    const events = isReal && system.raftLog ? Math.min(EVENTS_MAX, operations * scenario.nodes) : 0
    const checks = HEAP_OF_CODE + checkFactor * held + HEAP_PER_LOG_EVENT * events + COLUMN_BYTES.inHeap * operations
    const logged = this.#loggedBytes?.().reduce((sum, each) => sum + each, 0) ?? 0
    const serverLogs = isReal ? Math.max(logged, Math.min(bytes, 200e6)) : 0
    const whileRunning = (heap * (1 + final / Math.max(1, bytes))) / USABLE_FOR_LONG
    const peak = Math.max(whileRunning, (Math.min(heap, this.#baseBytes) + checks) / USABLE)
    return {
      disk: final + serverLogs + reportBytes(bytes),
      heap: peak,
      memory: peak + COLUMN_BYTES.outside * operations,
    }
  }

  #shortage({ disk, heap, memory }: Needs, free: number): Shortage | undefined {
    if (disk > free) return { what: `only ${sizeText(free)} of disk are free`, remedy: 'another disk with --out' }
    if (memory > this.#memory)
      return {
        what: `this machine has ${sizeText(this.#memory)} of memory`,
        remedy: 'a larger machine',
        isOfMemory: true,
      }
    if (heap <= this.#heapLimit) return undefined
    return { what: `Node's heap is limited to ${sizeText(this.#heapLimit)}`, remedy: largerHeap(), isOfMemory: true }
  }
}

/** The page is bounded, whereas the record and the plan grow with the number of faults. */
function reportBytes(historyBytes: number): number {
  return 400e3 + Math.min(0.3 * historyBytes, 8e6 + 0.005 * historyBytes)
}

/** The folder need not exist yet. A file system that reports no size, as some in user space do, counts as endless. */
export function freeBytes(folder: string): number {
  if (!existsSync(folder)) return freeBytes(dirname(resolve(folder)))
  try {
    const { blocks, bavail, bfree, bsize } = statfsSync(folder)
    return blocks === 0 ? Infinity : (process.getuid?.() === 0 ? bfree : bavail) * bsize
  } catch {
    return Infinity
  }
}

function timeOption(longestMs: number): string {
  const ms = MARGIN * longestMs
  const [unit, unitMs] = UNITS.find(([, each]) => ms >= 5 * each) ?? ['ms', 1]
  return `--time ${Math.max(1, Math.floor(ms / unitMs))}${unit}`
}

const UNITS = [
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const
