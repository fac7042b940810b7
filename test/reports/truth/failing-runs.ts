/** Makes failing runs of raft-kv with deliberate defects, together with an independent trace of each. */

import { compose } from '../../../checkers/compose.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { workloadFor } from '../../../harness/contracts/workload.ts'
import { beforeClosing } from '../../../harness/core/history/before-closing.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { partsOf, subjectOf } from '../../../harness/execute/campaign/campaign-parts.ts'
import { drawOptionsOf } from '../../../harness/execute/campaign/hunt-bug.ts'
import { mixedScenario } from '../../../harness/execute/elections/seeds.ts'
import { judge, withInside } from '../../../harness/run/judge/judge.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { repeatInSimulator } from '../../../harness/run/run-scenario.ts'
import { recordOf } from '../../../harness/simulator/campaign/case-record.ts'
import { drawCase } from '../../../harness/simulator/campaign/draw/draw-case.ts'
import { recordInside } from '../../../harness/simulator/campaign/record-inside.ts'
import { runCase } from '../../../harness/simulator/campaign/run-case.ts'
import { tryToStart } from '../../../harness/simulator/runtime/cluster.ts'
import { focusOfRecord } from '../../../harness/simulator/trace/focus-of-record.ts'
import { InsideRecorder } from '../../../harness/simulator/trace/inside-recorder.ts'
import { leadership } from '../../../harness/workloads/leadership/leadership.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { FIRST_FAILING_SEEDS } from '../../../systems/raft-kv/bugs/first-failing-seeds.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { watchScenario } from '../../support/sample-watches.ts'
import { play, SCENARIO } from '../../support/simulate.ts'
import { Trace } from './trace.ts'

/** Runs a seed as `ordeal bugs` does, or without a known defect with frequent snapshots. Returns undefined unless the run is invalid. */
export function campaignRun(bug, seed, system = raftKv) {
  const defect = DEFECTS.find(({ name }) => name === bug)
  const options = defect ? drawOptionsOf(defect) : { settings: { snapshots: '30' }, workload: 'register' }
  const planned = drawCase(seed, subjectOf('raft-kv'), options)
  const drawn = { ...planned, settings: { ...planned.settings, bug } }
  const [parts, trace] = [{ ...partsOf(planned), system }, new Trace()]
  const run = runCase(drawn, { ...parts, observe: trace })
  if (run.result.verdict !== 'invalid') return undefined
  const plain = recordOf(drawn, bug, run, { versions: {}, startedAt: '', replay: '' })
  const inside = recordInside(drawn, run, plain, parts)
  const record = inside === undefined ? plain : withInside(plain, inside)
  return {
    name: `campaign of ${bug}, seed ${seed}`,
    record,
    history: run.history,
    trace: trace.startAt(run.cluster.startUs),
  }
}

/** Returns the run at which `ordeal explore --bug NAME --until-failure` stops. */
export function firstFailingRun(bug) {
  for (let seed = FIRST_FAILING_SEEDS[bug] ?? 0; ; seed++) {
    const run = campaignRun(bug, seed)
    if (run !== undefined) return run
  }
}

/** Runs a scenario as `ordeal run --pace fixed` does. Returns undefined unless the run is invalid. */
export function scenarioRun(given) {
  const { nodes, settings, seed, workload, nemeses } = { ...SCENARIO, ...given }
  const observed = (observe) => {
    const cluster = tryToStart(raftKv, { nodes, settings, seed, keepTrace: false, observe })
    return { ...play(given, { cluster: () => cluster }), cluster }
  }
  const trace = new Trace()
  const { record, history, cluster } = observed(trace)
  if (record.verdict !== 'invalid') return undefined
  const recorder = new InsideRecorder(raftKv.raft, focusOfRecord(record, history, [], raftKv.raft), cluster.startUs)
  observed(recorder)
  return {
    name: `${workload} with ${settings.bug} under ${nemeses.map(({ family }) => family)}, seed ${seed}`,
    record: withInside(record, recorder.finish(cluster.nowNs())),
    history,
    trace: trace.startAt(cluster.startUs),
  }
}

/** Runs a seed as `ordeal elections` does. Its trace has the packets and the stops of nodes, but none of their states. */
export function electionRun(system, bug, seed) {
  const scenario = mixedScenario(system, seed, bug)
  const { nodes, settings, nemeses } = scenario
  const trace = Object.assign(new Trace(), { step() {}, sent() {} })
  const cluster = tryToStart(systemNamed(system), { nodes, settings, seed, keepTrace: false, observe: trace })
  const [workload, builder] = [workloadFor(leadership, systemNamed(system)), new HistoryBuilder()]
  const families = nemeses.map(({ family }) => faultFamily(family))
  const parts = { scenario, system: systemNamed(system), workload, families, runtime: { kind: 'sim', hasLeader: true } }
  Array.from(repeatInSimulator(parts, cluster, (op) => builder.add(op)))
  const history = beforeClosing(builder.finish())
  const results = compose(workload.checkers, history, runFacts(scenario, workload))
  const record = judge(scenario, history, results, { versions: {}, startedAt: '', replay: '', leftOut: [] })
  return { name: `${system} with ${bug}, seed ${seed}`, record, history, trace: trace.startAt(cluster.startUs) }
}

export function scenario(bug, workload, fault, nodes, seed) {
  const [family, target] = fault.split(':')
  const settings = resolveSettings(raftKv.options, { bug, ...BUGS.find(({ name }) => name === bug).settings })
  return { settings, workload, nemeses: [{ family, ...(target && { target }) }], nodes, rate: 60, timeMs: 8_000, seed }
}

/** Standard cases have only registers and plain partitions. These scenarios add sets, and partitions of the other shapes. */
const SCENARIOS = [
  ['ack-on-leader-write', 'register', 'partition:leader', 3],
  ['ack-on-leader-write', 'set', 'one-way:leader', 3],
  ['ack-on-leader-write', 'register', 'halves:leader', 5],
  ['leader-local-read', 'register', 'partition:majority', 3],
  ['leader-local-read', 'set', 'minority-third:leader', 5],
  ['log-before-fsync', 'register', 'power:all', 3],
  ['log-before-fsync', 'set', 'power:all', 3],
  ['vote-without-log-check', 'register', 'majorities-ring', 5],
  ['apply-uncommitted', 'register', 'partition:leader', 3],
  ['no-conflict-truncation', 'register', 'partition:leader', 3],
  ['retry-applied-twice', 'set', 'packet', 3],
]

const STANDARD = BUGS.filter(({ standard }) => standard)

/**
 * The seed from which each defect's campaigns begin. A monitor finds some defects long before clients do, so these begin
 * with a seed in which the defect does harm, and whose report has more to say.
 */
export const TELLING_SEEDS = {
  ...Object.fromEntries(STANDARD.map(({ name }) => [name, FIRST_FAILING_SEEDS[name]])),
  'forget-vote-on-restart': 2,
  'log-before-fsync': 2,
  'readindex-before-own-term-commit': 458,
  'leader-local-read': 19,
  'lease-read-skew': 4442,
}

/** A defect of watches fails with nearly every seed, and would soon outnumber the others. */
const WATCH_ROUNDS = 5

/** Each source makes the run of a round, and nothing if that run does not fail. */
const SOURCES = [
  ...BUGS.map(
    ({ name }) =>
      (round) =>
        campaignRun(name, (TELLING_SEEDS[name] ?? FIRST_FAILING_SEEDS[name]) + round),
  ),
  ...WATCH_BUGS.map(
    ({ name }) =>
      (round) =>
        round === 0 && firstFailingRun(name),
  ),
  ...SCENARIOS.map((row) => (round) => scenarioRun(scenario(...row, round + 1))),
  ...WATCH_BUGS.map(
    ({ name }) =>
      (round) =>
        round < WATCH_ROUNDS &&
        scenarioRun(watchScenario(name, { seed: round + 1, timeMs: name.includes('snapshot') ? 15_000 : 6_000 })),
  ),
]

export const DEFECTS = [...BUGS, ...WATCH_BUGS]

/** Yields failing runs from all sources in turn, without end. */
export function* failingRuns() {
  for (let round = 0; ; round++) for (const source of SOURCES) yield* [source(round) || []].flat()
}
