/** Sums up the results of a campaign, case by case in the order of the seeds. Each case costs O(1). */

import { doubtsOf } from '../../core/doubts/doubt.ts'
import { type CampaignRecord, FAILING_MAX, type FailingSeed } from '../../core/results/campaign-record.ts'
import { anomaliesOf, type CaseResult } from '../../core/results/case-result.ts'
import type { OpCounts } from '../../core/results/record.ts'
import { mergeVerdicts, type Verdict } from '../../core/verdict.ts'
import { EventHash } from '../runtime/event-hash.ts'

export type CampaignStart = Pick<CampaignRecord, 'system' | 'settings' | 'standard' | 'firstSeed'> & {
  /**
   * The names of the rare code paths that the simulated system counts (coverage marks). They are listed so that one
   * that was never hit appears with 0.
   */
  readonly marks: readonly string[]
}

export type Explored = { readonly seed: number; readonly workload: string; readonly result: CaseResult }

export class Tally {
  readonly #start: CampaignStart
  readonly #verdicts: { [verdict in Verdict]: number } = { valid: 0, invalid: 0, unknown: 0 }
  readonly #failing: FailingSeed[] = []
  readonly #operations = new Map<string, { ok: number; fail: number; info: number }>()
  readonly #workloads = new Map<string, number>()
  readonly #faults = new Map<string, number>()
  readonly #marks: Map<string, number>
  readonly #markedCases: Map<string, number>
  readonly #hash = new EventHash()
  #seeds = 0
  #simulatedNs = 0
  #events = 0

  constructor(start: CampaignStart) {
    this.#start = start
    this.#marks = new Map(start.marks.map((mark) => [mark, 0]))
    this.#markedCases = new Map(this.#marks)
  }

  /** `folder` is the folder in which the run was stored, if it was. */
  add({ seed, workload, result }: Explored, folder?: string, cause?: FailingSeed['cause']): void {
    this.#seeds += 1
    addAll(this.#workloads, { [workload]: 1 })
    this.#verdicts[result.verdict] += 1
    this.#simulatedNs += result.simulatedNs
    this.#events += result.events
    this.#hash.text(result.eventHash)
    addAll(this.#marks, result.marks)
    for (const mark of Object.keys(result.marks)) addAll(this.#markedCases, { [mark]: 1 })
    addAll(this.#faults, result.faults)
    for (const [f, counts] of Object.entries(result.operations)) this.#addOperations(f, counts)
    if (result.verdict !== 'valid' && this.#failing.length < FAILING_MAX)
      this.#failing.push({
        ...failingSeed(seed, result),
        workload,
        ...(folder === undefined ? {} : { folder }),
        ...(cause && { cause }),
      })
  }

  get record(): CampaignRecord {
    const { system, settings, standard, firstSeed } = this.#start
    const seen = (['valid', 'invalid', 'unknown'] as const).filter((verdict) => this.#verdicts[verdict] > 0)
    return {
      system,
      settings,
      ...(standard && { standard }),
      firstSeed,
      seeds: this.#seeds,
      verdict: mergeVerdicts(seen),
      verdicts: { ...this.#verdicts },
      failing: [...this.#failing],
      simulatedNs: this.#simulatedNs,
      events: this.#events,
      workloads: sorted(this.#workloads),
      operations: sorted(this.#operations),
      faults: sorted(this.#faults),
      marks: sorted(this.#marks),
      markedCases: sorted(this.#markedCases),
      hash: this.#hash.digits,
    }
  }

  #addOperations(f: string, { ok, fail, info }: OpCounts): void {
    const sum = this.#operations.get(f) ?? { ok: 0, fail: 0, info: 0 }
    this.#operations.set(f, { ok: sum.ok + ok, fail: sum.fail + fail, info: sum.info + info })
  }
}

function failingSeed(seed: number, result: CaseResult): Omit<FailingSeed, 'workload'> {
  const { verdict, results } = result
  const anomaly = anomaliesOf(result)[0]
  if (anomaly !== undefined) return { seed, verdict, anomaly }
  const unknown = results.find((row) => row.verdict === 'unknown')
  return {
    seed,
    verdict,
    reason: `${unknown?.checker ?? 'checkers'}: ${unknown?.reason ?? 'nothing was judged'}`,
    doubts: doubtsOf(result),
  }
}

function addAll(sums: Map<string, number>, counts: { readonly [name: string]: number }): void {
  for (const [name, count] of Object.entries(counts)) sums.set(name, (sums.get(name) ?? 0) + count)
}

function sorted<Value>(map: ReadonlyMap<string, Value>): { readonly [name: string]: Value } {
  return Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)))
}
