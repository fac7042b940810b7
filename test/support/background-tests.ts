/**
 * The gate runs these slow tests at a low priority beside the real clusters, where they may get a twentieth of a core for a
 * minute. So a file belongs here only if it just computes: it waits for no server, and neither it nor the code that it tests
 * has a limit in real time, as shrinking does. A timeout of its own must be at least BACKGROUND_TIMEOUT_MS.
 */
export const BACKGROUND_TESTS: readonly string[] = [
  'checkers/{isolation-streamed-edn,parts}',
  'checkers/{isolation-ts,log,pubsub,raft,total-queue}/**/*',
  'checkers/porcupine-ts/{battery,deciders,explain,planted,shipped,wing-gong-lowe}',
  'checkers/porcupine-ts/{formats,models,online}/*',
  'conformance/*',
  'harness/simulator/campaign/*',
  'harness/cli/{baseline,declared,elections,failovers,guarantees-errors,heavy-load,inside}',
  'harness/cli/{nemesis-all,one-verdict,own-anomalies,plan-meaning,plan-tutorial,plugin-families}',
  'harness/cli/{same-verdict,search-limits,stored-kinds}',
  'harness/cli/check-{excerpts,foreign-transactions,kafka,page,reads-once,stored-tests,transactions}',
  'harness/contracts/plan',
  'harness/execute/{recheck,try-risks}',
  'harness/execute/guarantees/{run-forms,simulated-attempts}',
  'harness/generator/*',
  'harness/run/{written-plan,store/earlier-records,attempt/closing-reads,attempt/stall}',
  'harness/scenario/scenario-options',
  'harness/suite/{error-after-stall,hidden-losses,one-name}',
  'harness/workloads/*',
  'nemesis/**/*',
  'reports/{raft-diagnosis,truth/truth,html/page,html/timeline}',
  'systems/{elections,raft-kv,txn-kv,etcd/wal,kafka/scenarios}/*',
].map((pattern) => `test/${pattern}.slow.test.ts`)

export const BACKGROUND_TIMEOUT_MS = 900_000
