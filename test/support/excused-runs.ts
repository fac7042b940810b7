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
  let committedAtFinal = 0
  const recorder = (op) => {
    if (op.value?.phase === 'final')
      committedAtFinal = Math.max(...[...states.values()].map(({ commitIndex }) => commitIndex))
    return [op]
  }
  const step = (node, state) => {
    const { log } = state
    states.set(node, state)
    for (let index = log.lastIndex; index >= log.firstIndex && !entries.has(`${index} ${log.termAt(index)}`); index--)
      entries.set(`${index} ${log.termAt(index)}`, { entry: log.at(index), termBefore: log.termAt(index - 1) })
  }
  let run: ReturnType<typeof play>
  try {
    run = play(scenario, { observe: { step }, recorder })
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
  return { ...run, survives, committedAtFinal }
}

function answersIn(history) {
  return [...history.operations()].flatMap(({ invocation, completion, outcome }) => {
    if (outcome !== 'ok') return []
    const [{ f, key, value: asked }, { value }] = [history.op(invocation), history.op(completion)]
    const [revision, seen] = value.applied ? [value.revision, asked[0]] : (value.seen ?? value)
    const written = f === 'write' ? asked : value.applied ? asked[1] : undefined
    return { f, key, invocation, completion, revision, seen, written }
  })
}

/** Returns which answers show a lost write in a way that no stale read can: those with revisions, and those with plain values. */
function visibility(write, answers, final) {
  const ofKey = answers.filter(({ key }) => key === write.key)
  const later = ofKey.filter(({ invocation }) => invocation > write.completion)
  const isOlder = ({ seen }) =>
    seen === null || ofKey.some(({ written, completion }) => written === seen && completion < write.invocation)
  const finalReads = later.filter(({ invocation }) => invocation > final)
  const isMissedAtEnd = (misses) => finalReads.length > 0 && finalReads.every(misses)
  const changes = later.filter(({ written }) => written !== undefined)
  const plain = isMissedAtEnd(isOlder) || changes.some((each) => each.f === 'cas' && isOlder(each))
  const isBehind = ({ revision }) => revision < write.revision
  const isRival = ({ revision, written, seen }) => revision === write.revision && (written ?? seen) !== write.written
  return {
    plain,
    versioned:
      plain ||
      isMissedAtEnd(isBehind) ||
      later.some((each) => each.f !== 'read' && isBehind(each)) ||
      ofKey.some(isRival),
    isMissed: later.some(isBehind),
  }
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
  const { results } = withHiddenAnomalies(checked, { ...facts, hasOneLog: true }, () => history)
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
    const { record, history, survives, committedAtFinal } = observedRun(drawScenario(random, seed))
    const note = (kind, isRight = true, { found } = {}) => {
      counts[kind] = (counts[kind] ?? 0) + 1
      if (!isRight) wrong.push(`seed ${seed}, ${record.scenario.settings.bug}, ${kind}: ${found}`)
    }
    if (survives === undefined || record.results.some(({ checker }) => checker === 'recovery')) {
      note('broken or not recovered')
      continue
    }
    const [answers, final] = [answersIn(history), finalPhaseStart(history)]
    const lost = answers
      .filter((each) => each.written !== undefined && !survives(each))
      .map((each) => visibility(each, answers, final))
    for (const view of ['versioned', 'plain']) {
      const ops = view === 'plain' ? [...history.ops()].map(withoutRevision) : [...history.ops()]
      const facts = { ...runFacts(record.scenario, REGISTER), ...(view === 'plain' && { model: 'cas-register' }) }
      const run = judged(ops, facts)
      const hasPassed = run.status === 'passed'
      if (lost.some((each) => each[view])) note(`${view}: visible loss`, !hasPassed, run)
      else if (lost.length > 0)
        note(
          `${view}: overwritten loss${hasPassed ? ' that passes' : ''}${lost.some(({ isMissed }) => isMissed) ? ', missed by a read' : ''}`,
        )
      if (lost.length > 0) continue
      if (run.verdict === 'invalid' && ONLY_STALE.includes(record.scenario.settings.bug))
        note(`${view}: only stale reads`, hasPassed, run)
      for (const from of [0, 0, 0, final, final, ops.length]) {
        const prefix = judged(ops.slice(0, random.integer(from, ops.length)), facts)
        const isCalledLost = prefix.kinds.includes('lost-write')
        // Clients cannot tell an acknowledged write that is committed only after the final reads from a lost one.
        const isLate = from >= final && answers.some(({ written, revision }) => written && revision > committedAtFinal)
        if (isLate && isCalledLost) note(`${view}: late commit called a loss`)
        else note(`${view}: prefix without a loss`, !isCalledLost, prefix)
      }
    }
  }
  return { counts, wrong }
}
