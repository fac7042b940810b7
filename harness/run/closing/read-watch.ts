/**
 * Completes the final reads. Each key is read until enough nodes have answered, and all give the same answer. Nobody writes any more, so a
 * node that keeps another answer is not merely late, even if the system allows stale reads.
 */
import { crc32 } from 'node:zlib'
import type { Generator, OpRequest } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import type { ClientOp } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import { listed } from '../../core/listed.ts'
import { sequence } from '../../generator/sequence.ts'
import { sleep } from '../../generator/sleep.ts'
import { ANY_NODE, type RecoveryWatch } from './recovery-watch.ts'
import { type Stages, single } from './stages.ts'

const PAUSE_NS = 500_000_000
/** Fewer failures may be bad luck. */
const SILENT_AFTER = 5

/** Only a checksum of each node's answer is kept, because a long run has many large ones. */
type Reading = {
  readonly request: Omit<OpRequest, 'worker'>
  readonly answers: Map<string, { readonly worker: number; readonly checksum: number }>
}

export class ReadWatch {
  doubt: Doubt | undefined
  readonly #workload: Workload
  readonly #nodes: readonly string[]
  /** The number of final requests that each node has failed, or 0 once it has answered one. */
  readonly #failures = new Map<string, number>()
  readonly #readings = new Map<string, Reading>()

  /** Worker w calls `nodes[w]`. */
  constructor(workload: Workload, nodes: readonly string[]) {
    this.#workload = workload
    this.#nodes = nodes
  }

  /** The caller passes each completion of the final reads. */
  note({ type, f, key, value, node = ANY_NODE }: ClientOp, worker: number): void {
    const failures = this.#failures.get(node)
    this.#failures.set(node, type === 'ok' || failures === 0 ? 0 : (failures ?? 0) + 1)
    const read = this.#workload.closing?.compares
    if (type !== 'ok' || key === undefined || f !== read?.f) return
    const reading = this.#readings.get(key) ?? { request: { f, key, value: read.value ?? null }, answers: new Map() }
    reading.answers.set(node, { worker, checksum: checksumOf(read.part?.(value) ?? value) })
    this.#readings.set(key, reading)
  }

  /** Forgets the old clients' answers and failures, because new clients are about to read every key again. A doubt about the old ones is kept. */
  beginAgain(demand: number): void {
    this.doubt ??= this.silence(demand)
    this.#failures.clear()
    for (const { answers } of this.#readings.values()) answers.clear()
  }

  /** Returns true if this later read has another answer than all final reads of its key. */
  differs({ key = '', value }: ClientOp): boolean {
    const answers = [...(this.#readings.get(key)?.answers.values() ?? [])]
    const later = checksumOf(this.#workload.closing?.compares?.part?.(value) ?? value)
    return answers.length > 0 && answers.every(({ checksum }) => checksum !== later)
  }

  /** Waits for one key at a time, so that a frozen node adds only a few reads a second to the history. */
  *complete({ nodes, demand }: RecoveryWatch['readers'], recoveryNs: number): Stages {
    if (this.doubt !== undefined) return
    let waitedNs = 0
    for (const reading of this.#readings.values()) {
      const isDone = () => reading.answers.size >= Math.min(demand, nodes.length) && groupsOf(reading).length === 1
      if (isDone()) continue
      for (let nowNs = yield this.#ask(reading, nodes), before = ''; !isDone(); ) {
        if (waitedNs >= recoveryNs) {
          this.doubt = doubtAbout(reading, nodes, waitedNs)
          return
        }
        const answers = JSON.stringify([...reading.answers])
        if (answers === before) yield sleep(PAUSE_NS)
        // The leader may have changed, so further tries also ask the nodes that did not serve.
        const askedNs = yield this.#ask(reading, this.#nodes)
        ;[waitedNs, nowNs, before] = [waitedNs + askedNs - nowNs, askedNs, answers]
      }
    }
  }

  /** Reports the nodes that answered nothing, unless enough others did. That also covers the reads that cannot be repeated. */
  silence(demand: number): Doubt | undefined {
    const silent = [...this.#failures].flatMap(([node, failures]) => (failures >= SILENT_AFTER ? node : [])).sort()
    if (silent.length === 0 || this.#failures.size - silent.length >= demand || this.doubt) return undefined
    const code = [...this.#failures.values()].includes(0) ? 'degraded' : 'not-recovered'
    return because(code, `${listed(silent)} served none of the final reads`)
  }

  /** A consumer has a position, so the worker that last read the key continues. */
  #ask({ request, answers }: Reading, nodes: readonly string[]): Generator {
    const workers = nodes.map((node) => answers.get(node)?.worker ?? this.#nodes.indexOf(node))
    return sequence(...workers.map((worker) => single({ ...request, worker })))
  }
}

/** A node may list the elements of a set in any order. The order of a list is a matter for the checkers. */
function checksumOf(answer: Json): number {
  if (Array.isArray(answer)) return answer.reduce<number>((sum, each) => sum + checksumOf(each), 0)
  return answer === null ? 0 : crc32(JSON.stringify(answer))
}

/** Groups the nodes by their answers, with the smallest group first. */
function groupsOf({ answers }: Reading): readonly (readonly string[])[] {
  const groups = Map.groupBy([...answers.keys()].sort(), (node) => answers.get(node)?.checksum)
  return [...groups.values()].sort((a, b) => a.length - b.length)
}

function doubtAbout(reading: Reading, serving: readonly string[], waitedNs: number): Doubt {
  const [key, wait] = [`'${reading.request.key}'`, `a wait of ${Math.round(waitedNs / 1e9)} s`]
  const [odd = [], ...others] = groupsOf(reading)
  if (others.length > 0)
    return because(
      'replica-behind',
      `${listed(odd)} still differed from ${listed(others.flat())} on ${key} after ${wait}`,
    )
  const silent = serving.filter((node) => !reading.answers.has(node))
  return because('degraded', `${listed(silent)} answered no final read of ${key}, even after ${wait}`)
}
