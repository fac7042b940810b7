/** Sample runs of transactional workloads on the simulated store txn-kv. */
import { isolation } from '../../checkers/isolation/isolation.ts'
import { historyOf } from '../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { resolveSettings, type Settings } from '../../harness/contracts/options.ts'
import { optionsOfRun } from '../../harness/contracts/workload.ts'
import type { Scenario } from '../../harness/core/scenario.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { txnKv } from '../../systems/txn-kv/system.ts'
import type { SampleRun } from './sample-run.ts'
import { play } from './simulate.ts'

export function transactionRun(workload: string, given: Settings, more: Partial<Scenario> = {}): SampleRun {
  const settings = resolveSettings(optionsOfRun(txnKv, workloadNamed(workload)), given)
  return play({ system: 'txn-kv', nodes: 3, nemeses: [], rate: 1_000, timeMs: 1_500, workload, settings, ...more })
}

/** Builds a run with a cycle of `length` transactions, each of which misses the write of the next one. */
export function cycleRun(length: number): SampleRun {
  const { record } = transactionRun('rw-register', { check: 'serializable' }, { timeMs: 100 })
  const history = historyOf(
    Array.from({ length }, (_, process) => ({
      f: 'transaction',
      key: null,
      process,
      value: [
        ['r', (process + 1) % length, null],
        ['w', process, 1],
      ],
    })),
  )
  const result = isolation.check(history, runFacts(record.scenario, workloadNamed('rw-register')), DEFAULT_BUDGET)
  return { record: { ...record, verdict: 'invalid', results: [result] }, history }
}
