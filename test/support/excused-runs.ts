/**
 * Draws small runs of raft-kv, and compares their result under `known: stale-read` with the truth in the nodes' logs and states. The
 * Raft monitors are off, so the checkers know no more than on a real cluster.
 */
import { compose, overallVerdict, withHiddenAnomalies } from '../../checkers/compose.ts'
import { finalPhaseStart } from '../../checkers/stats.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { Random } from '../../harness/core/random.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { judgedRun } from '../../harness/suite/judged-run.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { BUGS } from '../../systems/raft-kv/bugs/index.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { play } from './simulate.ts'
import { staleStoreExplains } from './stale-store.ts'

const LOSING = ['ack-on-leader-write', 'vote-without-log-check', 'log-before-fsync', 'new-leader-drops-uncommitted']
/** With these defects, nothing but the age of a read can be wrong. */
const ONLY_STALE = ['none', 'leader-local-read', 'readindex-before-own-term-commit']
const REGISTER = workloadNamed('register')

function drawScenario(random, seed) {
  const drawn = Object.entries(raftKv.options).map(([name, { values }]) => [name, random.pick(values)])
  const bug = random.pick(random.pick([LOSING, LOSING.slice(0, 1), ONLY_STALE, BUGS.map(({ name }) => name)]))
  const reads = random.pick(['serializable', 'serializable', 'linearizable', 'lease'])
  return {
    seed,
    settings: { ...Object.fromEntries(drawn), elections: 'default', bug, reads },
    nodes: random.pick([3, 3, 5]),
    concurrency: random.pick([2, 6, 10, 10]),
    rate: random.pick([10, 25, 50]),
    timeMs: 10_000,
    nemeses: [
      {
        family: random.pick(['partition', 'partition', 'kill', 'pause', 'power']),
        target: random.pick(['leader', 'leader', undefined]),
      },
    ],
  }
}

/** Runs the scenario. `survives` says whether the last leader has a write in its log, or had it before a compaction, and has applied it. */
function observedRun(scenario) {
  const entries = new Map()
  const states = new Map()
  const step = (node, state) => {
    const { log } = state
    states.set(node, state)
    for (let index = log.lastIndex; index >= log.firstIndex && !entries.has(`${index} ${log.termAt(index)}`); index--)
      entries.set(`${index} ${log.termAt(index)}`, { entry: log.at(index), termBefore: log.termAt(index - 1) })
  }
  let run: ReturnType<typeof play>
  try {
    run = play(scenario, { observe: { step } })
  } catch (error) {
    // Some defects mix up answers or keep the cluster from starting, which ends the run with an error.
    if (['CLIENT_BREACH', 'SIM_NOT_READY'].includes(error.code)) return {}
    throw error
  }
  const leader = states.get(raftKv.leader(states))
  if (leader === undefined) return run
  const { log, machine } = leader
  const kept = [...log.entriesFrom(log.firstIndex)]
  for (let index = log.firstIndex - 1, term = log.termAt(index); entries.has(`${index} ${term}`); index--) {
    const { entry, termBefore } = entries.get(`${index} ${term}`)
    kept.unshift(entry)
    term = termBefore
  }
  const survives = ({ key, revision, written }) => {
    const command = kept.at(revision - 1 - log.lastIndex)?.command
    return (command?.to ?? command?.value) === written && machine.store.registers.get(key)?.revision >= revision
  }
  return { ...run, survives }
}

/** Returns the operations that may have taken effect. */
function callsIn(history) {
  return [...history.operations()].flatMap(({ invocation, completion, outcome }) => {
    if (outcome === 'fail') return []
    const { f, key, value: asked } = history.op(invocation)
    const answered = outcome === 'ok' && { completion, answer: history.op(completion).value }
    return { f, key, asked, invocation, completion: Infinity, ...answered }
  })
}

function acknowledgedBy({ f, key, asked, answer }) {
  if (answer?.applied) return { key, revision: answer.revision, written: asked[1] }
  return answer && f === 'write' ? { key, revision: answer[0], written: asked } : []
}

function historyOf(ops) {
  const builder = new HistoryBuilder()
  for (const op of ops) builder.add(op)
  return builder.finish()
}

const withoutRevision = (op) =>
  op.type === 'ok' ? { ...op, value: op.f === 'cas' ? op.value.applied : op.value[1] } : op

function judged(ops, facts) {
  const history = historyOf(ops)
  const checked = { results: compose(['linearizability', 'acknowledged-writes'], history, facts) }
  const { results } = withHiddenAnomalies(checked, facts, () => history)
  const verdict = overallVerdict(results)
  const found = { seed: 0, verdict, records: [{ verdict, results }], figures: {} }
  return judgedRun(found, { known: { 'stale-read': 'local reads' } }, () => ({ kind: '', cause: '', witness: '' }))
}

/** Judges each seed's history with and without its revisions. Returns how often each kind of run occurred, and the wrong results. */
export function compareWithTruth(seeds) {
  const counts = {}
  const wrong = []
  for (const seed of seeds) {
    const random = Random.stream(seed, 'excused')
    const { record, history, survives } = observedRun(drawScenario(random, seed))
    const note = (kind, isRight = true, { found } = {}) => {
      counts[kind] = (counts[kind] ?? 0) + 1
      if (!isRight) wrong.push(`seed ${seed}, ${record.scenario.settings.bug}, ${kind}: ${found}`)
    }
    if (survives === undefined || record.results.some(({ checker }) => checker === 'recovery')) {
      note('broken or not recovered')
      continue
    }
    const [calls, final] = [callsIn(history), finalPhaseStart(history)]
    const hasLoss = !calls.flatMap(acknowledgedBy).every(survives)
    for (const view of ['versioned', 'plain']) {
      const ops = view === 'plain' ? [...history.ops()].map(withoutRevision) : [...history.ops()]
      const facts = { ...runFacts(record.scenario, REGISTER), ...(view === 'plain' && { model: 'cas-register' }) }
      const run = judged(ops, facts)
      const hasPassed = run.status === 'passed'
      if (hasLoss) {
        if (!hasPassed) note(`${view}: loss that does not pass`)
        else note(`${view}: loss that no client can see`, staleStoreExplains(calls, final, view === 'versioned'), run)
        continue
      }
      if (run.verdict === 'invalid' && ONLY_STALE.includes(record.scenario.settings.bug))
        note(`${view}: only stale reads`, hasPassed, run)
      for (const from of [0, 0, 0, final, final, ops.length]) {
        const prefix = judged(ops.slice(0, random.integer(from, ops.length)), facts)
        note(`${view}: prefix without a loss`, !prefix.kinds.includes('lost-write'), prefix)
      }
    }
  }
  return { counts, wrong }
}
