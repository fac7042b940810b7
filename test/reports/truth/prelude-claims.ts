/** Checks the sentences about what came just before a violation, and about how a cluster ended, against the trace. */
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { claim } from './grammar.ts'
import { isSameVoters, VOTERS } from './monitor-claims.ts'
import { having, statesOf } from './raft-claims.ts'

const stepsAt = ({ trace, violation }, node, time) =>
  trace.steps.filter((step) => step.node === node && time.is(step.time) && step.time <= violation)
const finalState = (run, node) => statesOf(run, node).at(-1)
const messageOf = ({ node, event }) =>
  event.type === 'message' ? raftKv.raft.describe(event.from, node, event.message) : {}
const EVENTS = {
  'a timer': 'timer',
  'a request': 'request',
  'the end of a sync': 'synced',
  'a failed sync': 'sync-failed',
}

/** Claims a step of a node. `fits` gets the step and the parts of `handled`. */
function step(handled, fits) {
  const pattern =
    'At {time} {node}, a {word} in term {int}{ that had committed no entry of that term|}, ' +
    `handled ${handled}[, and removed its entries from index {int} on]`
  return claim(pattern, (run, time, node, role, term, isNew, ...parts) => {
    const from = parts.pop()
    const isChanged = ({ before, after }, index) => before.log.termAt(index) !== after.log.termAt(index)
    return stepsAt(run, node, time).some(
      (each) =>
        each.before.role === role &&
        each.before.term === term &&
        (isNew === '' || each.after.log.termAt(each.after.commit) < term) &&
        (from === undefined ||
          (from <= each.before.log.lastIndex &&
            isChanged(each, from) &&
            (from - 1 <= each.after.log.snapshot.index || !isChanged(each, from - 1)))) &&
        fits(run, each, ...parts),
    )
  })
}

const STEP_CLAIMS = [
  step(`{${Object.keys(EVENTS).join('|')}}`, (_, { event }, what) => event.type === EVENTS[what]),
  step(
    "{the|a refusing} message '{word}'[ of term {int}][ with {int} {entry|entries} after][ up to][ {entry}][ for index {int}]" +
      '[ with the commit index {int}] from {node}{, which had granted it one before|}',
    ({ trace }, found, how, type, term = 0, count, _, last, index, commit, from, again) => {
      const said = { type, term, from, commit, reject: how !== 'the', index: last?.index ?? index, logTerm: last?.term }
      const isIt = (each) =>
        each.node === found.node &&
        Object.entries(said).every(([name, value]) => value === undefined || messageOf(each)[name] === value)
      return (
        isIt(found) &&
        messageOf(found).entries.length === (count ?? 0) &&
        (again === '' || trace.steps.find(isIt) !== found)
      )
    },
  ),
  claim('A sync failed on {node} at {time}', (run, node, time) =>
    stepsAt(run, node, time).some(({ event }) => event.type === 'sync-failed'),
  ),
  claim(
    '{node} restarted at {time}[ from its snapshot up to index {int}]{, with a torn or damaged record on its disk|}',
    (run, node, time, index = 0, torn) =>
      stepsAt(run, node, time).some(
        ({ event, after }) =>
          event.type === 'start' &&
          after.log.snapshot.index === index &&
          [...event.disk.values()].flat().every(({ whole }) => whole) === (torn === ''),
      ),
  ),
  claim('{node} installed a snapshot up to {entry} at {time}', (run, node, { index, term }, time) =>
    stepsAt(run, node, time).some(
      ({ event, after: { log } }) =>
        event.message?.type === 'install-snapshot' && log.snapshot.index === index && log.snapshot.term === term,
    ),
  ),
  claim(
    'The last reply to a heartbeat had reached {node} at {time}; {node} had sent it at {time}',
    ({ trace }, node, time, from, sent) =>
      trace.arrivals.some(
        (each) =>
          each.message.type === 'heartbeat-reply' &&
          each.to === node &&
          each.from === from &&
          time.is(each.time) &&
          sent.is(each.time - each.delay),
      ),
  ),
  claim(`Until then {node} had the voters ${VOTERS}[, without {nodes}]`, (run, node, one, other, outsiders = []) =>
    statesOf(run, node).some(
      ({ time, voters }) =>
        time <= run.violation &&
        isSameVoters(voters, one, other) &&
        !voters.flat().some((voter) => outsiders.includes(voter)),
    ),
  ),
  claim('The acknowledged write was committed as {entry}', (run, entry) =>
    run.nodes.some(
      (node) =>
        having(run, node, 'appended', entry).length > 0 &&
        statesOf(run, node).some(({ commit }) => commit >= entry.index),
    ),
  ),
]

const areFinal = (run, digests) =>
  [...digests.matchAll(/(n\d+): revision (\d+), (\w+)/g)].every(
    ([, node, applied, digest]) =>
      finalState(run, node).applied === Number(applied) && finalState(run, node).digest.toString(16) === digest,
  )

const END_CLAIMS = [
  claim(
    `At the end {nodes} ({word} in term {int}[, voters ${VOTERS}]) had {int} entries, {int} of them committed`,
    (run, nodes, role, term, one, other, last, commit) =>
      nodes
        .map((node) => finalState(run, node))
        .every(
          (state) =>
            state?.role === role &&
            state.term === term &&
            state.log.lastIndex === last &&
            state.commit === commit &&
            (one === undefined || isSameVoters(state.voters, one, other)),
        ),
  ),
  claim(
    'The last snapshot for {node} was sent by {node} at {time}, up to index {int}',
    ({ trace }, node, from, time, index) => {
      const last = trace.sends.findLast(({ to, message }) => to === node && message.type === 'install-snapshot')
      return last?.from === from && time.is(last.time) && last.message.snapshot.index === index
    },
  ),
  claim(
    '{node} and {node} differ at revision {int} ({text})',
    (run, a, b, revision, digests) =>
      areFinal(run, digests) &&
      finalState(run, a).digest !== finalState(run, b).digest &&
      [a, b].every((node) => finalState(run, node).applied === revision),
  ),
  claim('{nodes} were healed at {time}: none of them led within {time}', (run, nodes, time, span) =>
    run.trace.at(time.to + span.to).every(({ node, role }) => !nodes.includes(node) || role !== 'leader'),
  ),
  claim(
    '{nodes} were healed at {time}: no {write|read} of {text} succeeded within {time}',
    ({ operations }, _, time, kind, clients, span) =>
      clients
        .match(/n\d+/g)
        .every(
          (node) =>
            !operations.some(
              (op) =>
                op.node === node &&
                op.outcome === 'ok' &&
                op.start > time.to &&
                op.end < time.from + span.from &&
                op.f.startsWith('read') === (kind === 'read'),
            ),
        ),
  ),
  claim(
    'raft-kv on {int} nodes did not become ready within {int} s',
    ({ nodes, trace }, count, seconds) =>
      nodes.length === count && trace.states[0].time <= -seconds && trace.at(0).some(({ commit }) => commit === 0),
  ),
  claim(
    "{node} threw an error while it handled the message '{word}' from {node}, at {time}: {text}",
    ({ trace }, node, type, from, time, error) =>
      trace.lives.some((life) => life.node === node && time.is(life.time) && life.reason === error) &&
      trace.arrivals.some(
        (each) =>
          each.to === node && each.from === from && time.is(each.time) && raftKv.raft.typeOf(each.message) === type,
      ),
  ),
]

export const PRELUDE_CLAIMS = [
  // This sentence is about the report, and claims nothing about the run.
  claim('No cause is known, only what came before', () => true),
  ...STEP_CLAIMS,
  ...END_CLAIMS,
]
