/** Checks the sentences of the monitors of Raft's properties against the trace of the nodes' states. */
import { claim, isSameSet } from './grammar.ts'
import { elections, having, statesOf } from './raft-claims.ts'
import { has } from './trace.ts'

const at = (run, node, time) => statesOf(run, node).filter((state) => time.is(state.time))
const sent = ({ trace }, node, time) =>
  trace.promises.filter((message) => message.from === node && time.is(message.time))
const ENDINGS = { 'been killed': 'kill', 'lost power': 'power', 'ended itself': 'exit' }
const HAVING = ' at {time}[, having {been killed|lost power|ended itself} at {time}]'
/** A sentence may blame a crash only for what the node lacked when it restarted. */
const hadEnded = (run, node, then, how, time) =>
  how === undefined ||
  (at(run, node, then).some(({ isRestart }) => isRestart) &&
    run.trace.lives.some((life) => life.node === node && life.how === ENDINGS[how] && time.is(life.time)))
const voted = (run, node, candidate, term, time) =>
  sent(run, node, time).some(
    ({ type, to, ...rest }) =>
      rest.term === term && (type === 'vote' ? node : type === 'vote-reply' && to) === candidate,
  )

const SHORT = 'of the voters {nodes} [none][only {nodes}]'
/** The node had these voters at the time, and `agrees` holds for exactly the named ones, who are no majority. */
const fallsShort = (run, node, time, voters, named = [], agrees) =>
  [run.trace.at(time.from).find((state) => state.node === node), ...at(run, node, time)].some((state) =>
    state?.voters.some((each) => isSameSet(each, voters)),
  ) &&
  2 * named.length <= voters.length &&
  isSameSet(voters.filter(agrees), named)
const arrived = ({ trace }, from, to, until) =>
  trace.arrivals.filter((each) => each.from === from && each.to === to && each.time <= until.to)
const granted = (run, type, voter, candidate, term, until) =>
  voter === candidate ||
  arrived(run, voter, candidate, until).some(
    ({ message }) => message.type === type && message.granted && message.term === term,
  )
const synced = ({ trace }, node, until, test) =>
  trace.syncs.some((each) => each.node === node && each.time <= until.to && test(each.record))
const REPLIES = ['heartbeat-reply', 'append-accepted', 'append-rejected']
const confirmed = (run, voter, leader, term, since, until) =>
  voter === leader
    ? elections(run, leader, term).length > 0
    : arrived(run, voter, leader, until).some(
        ({ message, time, delay }) => REPLIES.includes(message.type) && message.term === term && time - delay >= since,
      )
/** Returns the answers and read indexes that the node sent at this time. */
const releases = ({ trace }, node, time) => [
  ...trace.answers.filter((each) => each.node === node && time.is(each.time)),
  ...trace.sends.flatMap(({ from, message, time: then }) =>
    from === node && time.is(then) && message.type === 'read-index-reply' ? [message] : [],
  ),
]
const releasesOf = (run, node, began, leader, time) =>
  releases(run, leader, time).filter(({ request }) =>
    run.trace.requests.some((each) => each.request === request && each.node === node && began.is(each.time)),
  )
const latest = (run, node, time) => run.trace.at(time.to).find((state) => state.node === node)
const LEASE = '{node} released a read by a lease of term {int} at {time}, but '
const usedLease = (run, node, term, time) =>
  run.settings.reads === 'lease' && latest(run, node, time)?.term === term && releases(run, node, time).length > 0
const CHANGE = '{node} went from term {int} to {int} at {time} when '
const changed = (run, node, from, to, time) =>
  at(run, node, time).some((state) => state.before?.term === from && state.term === to)
const got = (run, from, to, time, type, isGranted) =>
  arrived(run, from, to, time).some(
    (each) => time.is(each.time) && each.message.type === type && each.message.granted === isGranted,
  )

const QUORUM_CLAIMS = [
  claim(
    `{node} committed the entry {entry} at {time}, but ${SHORT} had synced it`,
    (run, node, entry, time, voters, named) => {
      const isIt = ({ index, entry: one, base, entries }) =>
        (index === entry.index ? one : entries?.[entry.index - base.index - 1])?.term === entry.term
      return (
        at(run, node, time).some(
          (state) => state.commit >= entry.index && (has(state, entry) || has(state.before, entry)),
        ) && fallsShort(run, node, time, voters, named, (voter) => synced(run, voter, time, isIt))
      )
    },
  ),
  claim(
    `{node} became leader of term {int} at {time}, but ${SHORT} had {synced and |}given it a vote of that term`,
    (run, node, term, time, voters, named, andSynced) => {
      const isIt = (record) => record.term === term && record.vote === node
      const hasVoted = (voter) =>
        granted(run, 'vote', voter, node, term, time) && (andSynced === '' || synced(run, voter, time, isIt))
      return (
        elections(run, node, term).some((state) => time.is(state.time)) &&
        fallsShort(run, node, time, voters, named, hasVoted)
      )
    },
  ),
  claim(
    `a read reached {node} at {time}, and {node} released it at {time}, but ${SHORT} had confirmed since then that it led term {int}`,
    (run, node, began, leader, time, voters, named, term) =>
      releasesOf(run, node, began, leader, time).length > 0 &&
      latest(run, leader, time)?.term === term &&
      fallsShort(run, leader, time, voters, named, (voter) => confirmed(run, voter, leader, term, began.from, time)),
  ),
  claim(
    'a read reached {node} at {time}, when {node} had committed index {int}, ' +
      'but {node} {gave it the index|answered it from the state at index} {int} at {time}',
    (run, node, began, who, committed, leader, how, index, time) =>
      index < committed &&
      statesOf(run, who).some((state) => state.time <= began.to && state.commit >= committed) &&
      releasesOf(run, node, began, leader, time).some((release) =>
        how.startsWith('gave')
          ? release.index === index
          : [run.trace.at(time.from).find((state) => state.node === leader), ...at(run, leader, time)].some(
              (state) => state?.applied === index,
            ),
      ),
  ),
  claim(
    `${LEASE}{node} had become leader of term {int} at {time}`,
    (run, node, term, time, other, later, since) =>
      usedLease(run, node, term, time) &&
      later > term &&
      elections(run, other, later).some((state) => since.is(state.time) && state.time <= time.to),
  ),
  claim(
    `${LEASE}{node} had been told to take over at {time}`,
    (run, node, term, time, other, since) =>
      usedLease(run, node, term, time) &&
      run.trace.sends.some(
        ({ to, message, time: then }) =>
          to === other && message.type === 'timeout-now' && message.term === term && since.is(then) && then <= time.to,
      ),
  ),
  claim(
    `${LEASE}${SHORT} had confirmed that term within {time}, the longest safe lease`,
    (run, node, term, time, voters, named, span) =>
      usedLease(run, node, term, time) &&
      // The monitor allows a tenth of a millisecond for the rounding of clocks.
      fallsShort(run, node, time, voters, named, (voter) =>
        confirmed(run, voter, node, term, time.from - span.from - 1e-4, time),
      ),
  ),
  claim(
    '{node} voted for {node} in term {int} at {time}, but it had received a heartbeat of {node} at {time}, ' +
      'and leases rely on it not to vote for {time}',
    (run, node, candidate, term, time, leader, since, span) =>
      at(run, node, time).some((state) => state.term === term && state.vote === candidate) &&
      got(run, leader, node, since, 'heartbeat') &&
      span.is(run.settings.elections === 'slow' ? 3 : 1),
  ),
  claim(
    `${CHANGE}[it asked for pre-votes][{node} asked it for a pre-vote]`,
    (run, node, from, to, time, other) =>
      changed(run, node, from, to, time) &&
      (other === undefined
        ? run.trace.sends.some((each) => each.from === node && each.message.type === 'pre-vote' && time.is(each.time))
        : got(run, other, node, time, 'pre-vote')),
  ),
  claim(
    `${CHANGE}{node} refused it a pre-vote, but {node} had never reached that term`,
    (run, node, from, to, time, other, same) =>
      changed(run, node, from, to, time) &&
      other === same &&
      got(run, other, node, time, 'pre-vote-reply', false) &&
      statesOf(run, other).every((state) => state.time >= time.from || state.term < to),
  ),
  claim(
    `${CHANGE}{node} granted it a pre-vote, but [it started no election][${SHORT} had granted one for that term]`,
    (run, node, from, to, time, other, voters, named) =>
      changed(run, node, from, to, time) &&
      got(run, other, node, time, 'pre-vote-reply', true) &&
      (voters === undefined
        ? at(run, node, time).some((state) => state.term === to && state.vote !== node)
        : fallsShort(run, node, time, voters, named, (voter) => granted(run, 'pre-vote-reply', voter, node, to, time))),
  ),
]

export const VOTERS = '{nodes}[ jointly with {nodes}]'
export const isSameVoters = (sets, ...named) =>
  named.every((voters, i) => (voters === undefined ? sets[i] === undefined : isSameSet(sets[i] ?? [], voters)))
/** Returns the voters of the last configuration up to `index`. Earlier logs, of any node, stand in for a snapshot. */
function loggedVoters(run, { log }, index = log.lastIndex) {
  for (let i = index; i > log.snapshot.index; i--) {
    const { voters, outgoing } = log.commandAt(i).configuration ?? {}
    if (voters !== undefined) return [voters, outgoing]
  }
  const { snapshot } = log
  if (snapshot.index === 0) return run.trace.states[0].voters
  const holder = run.trace.states.find((state) => state.log.snapshot.index < snapshot.index && has(state, snapshot))
  return loggedVoters(run, holder, snapshot.index)
}

const MEMBERSHIP_CLAIMS = [
  claim(
    `{node} counted the voters ${VOTERS} at {time}, but its log has ${VOTERS}`,
    (run, node, a, b, time, ...logged) =>
      at(run, node, time).some(
        (state) =>
          isSameVoters(state.voters, a, b) &&
          isSameVoters(loggedVoters(run, state), ...logged) &&
          !isSameVoters(state.voters, ...logged),
      ),
  ),
  claim(
    `{node} changed the voters to ${VOTERS} at {time}, before it had committed [an entry of its term {int}][${VOTERS}]`,
    (run, node, a, b, time, term, ...previous) =>
      at(run, node, time).some((state) => {
        const { role, log, commit } = state
        const isNew = (index) =>
          index > state.before.log.lastIndex && isSameVoters(loggedVoters(run, state, index), a, b)
        const index = Array.from({ length: log.lastIndex - commit }, (_, i) => commit + 1 + i).find(isNew)
        if (role !== 'leader' || index === undefined) return false
        if (term !== undefined) return state.term === term && log.termAt(commit) !== term
        return (
          isSameVoters(loggedVoters(run, state, index - 1), ...previous) &&
          !isSameVoters(loggedVoters(run, state, commit), ...previous)
        )
      }),
  ),
]

export const MONITOR_CLAIMS = [
  ...QUORUM_CLAIMS,
  ...MEMBERSHIP_CLAIMS,
  claim(
    '{node} led term {int} (since {time}) without the entry {entry}, which {node} had committed in term {int} (at {time}): ' +
      'its log [ends at index {int}][has one of term {int} there]',
    (run, node, term, since, entry, who, inTerm, time, last, instead) =>
      at(run, who, time).some((state) => state.term === inTerm && state.commit >= entry.index && has(state, entry)) &&
      elections(run, node, term).some(
        (state) =>
          since.is(state.time) &&
          !has(state, entry) &&
          (last === undefined ? state.log.termAt(entry.index) === instead : state.log.lastIndex === last),
      ),
  ),
  claim(
    `{node} voted for {node} in term {int} at {time} and came back [without that vote][with one for {node}]${HAVING}`,
    (run, node, candidate, term, time, other, then, ...ending) =>
      voted(run, node, candidate, term, time) &&
      at(run, node, then).some((state) => state.isRestart && state.term === term && state.vote === other) &&
      hadEnded(run, node, then, ...ending),
  ),
  claim(
    '{node} voted in term {int} for {node} at {time} and for {node} at {time}',
    (run, node, term, one, first, other, second) =>
      one !== other && voted(run, node, one, term, first) && voted(run, node, other, term, second),
  ),
  claim(
    '{node} and {node} both led term {int}: {node} since {time}, {node} at {time}',
    (run, a, b, term, sameA, since, sameB, time) =>
      [a !== b, a === sameA, b === sameB].every(Boolean) &&
      elections(run, a, term).some((state) => since.is(state.time)) &&
      elections(run, b, term).some((state) => state.time <= time.to),
  ),
  claim(
    `{node} acknowledged the entry {entry} in term {int} at {time}; in term {int} its log [ends at {int}][has {entry}]${HAVING}`,
    (run, node, entry, inTerm, time, term, last, instead, then, ...ending) =>
      sent(run, node, time).some(
        (message) => message.type === 'append-reply' && message.term === inTerm && message.index >= entry.index,
      ) &&
      having(run, node, 'appended', entry, time.to).length > 0 &&
      at(run, node, then).some(
        (state) =>
          state.term === term && !has(state, entry) && (instead ? has(state, instead) : state.log.lastIndex === last),
      ) &&
      hadEnded(run, node, then, ...ending),
  ),
  claim(
    '{node} acknowledged index {int} in term {int} at {time}, but its log ends at {int}',
    (run, node, index, term, time, last) => {
      const isShort = run.trace.at(time.to).some((state) => state.node === node && state.log.lastIndex === last)
      return (
        last < index &&
        isShort &&
        sent(run, node, time).some((message) => message.term === term && message.index === index)
      )
    },
  ),
  claim(
    '{node} had committed {entry}, and its log [now ends at {int}][now has {entry}] (term {int}, at {time})',
    (run, node, entry, last, instead, term, time) =>
      at(run, node, time).some(
        (state) =>
          state.term === term &&
          state.before.commit >= entry.index &&
          has(state.before, entry) &&
          !has(state, entry) &&
          (instead ? has(state, instead) : state.log.lastIndex === last),
      ),
  ),
  claim('{node} voted for {node} in term {int}, and at {time} for {node}', (run, node, one, term, time, other) =>
    at(run, node, time).some(
      ({ before, ...now }) => before.term === term && now.term === term && before.vote === one && now.vote === other,
    ),
  ),
  claim(
    'the {commit|applied} index of {node} went back from {int} to {int} at {time}',
    (run, kind, node, from, to, time) =>
      at(run, node, time).some((state) => to < from && state.before[kind] === from && state[kind] === to),
  ),
  claim(
    `{node} spoke in term {int} at {time} and came back in term {int}${HAVING}`,
    (run, node, term, time, lower, then, ...ending) =>
      run.trace.terms.some((each) => each.node === node && each.term === term && each.time <= time.to) &&
      at(run, node, then).some((state) => state.isRestart && state.term === lower && lower < term) &&
      hadEnded(run, node, then, ...ending),
  ),
  claim('the commit index of {node} is {int} at {time}, but its log ends at {int}', (run, node, commit, time, last) =>
    at(run, node, time).some((state) => state.commit === commit && state.log.lastIndex === last && last < commit),
  ),
  claim('{node} applied {entry} at {time}, but its commit index is {int}', (run, node, entry, time, commit) =>
    at(run, node, time).some((state) => state.applied >= entry.index && has(state, entry) && state.commit === commit),
  ),
  claim(
    'at index {int} {node} applied {entry} (at {time}), {node} {entry} (at {time})',
    (run, index, a, one, first, b, other, second) =>
      [one.index, other.index].every((each) => each === index) &&
      at(run, a, first).some((state) => state.applied >= index && has(state, one)) &&
      at(run, b, second).some((state) => state.applied >= index && has(state, other) && !has(state, one)),
  ),
  claim(
    'having applied up to index {int}, {node} (at {time}) and {node} (at {time}) are in different states',
    (run, index, a, first, b, second) =>
      at(run, a, first).some(
        (one) =>
          one.applied === index &&
          at(run, b, second).some((other) => other.applied === index && other.digest !== one.digest),
      ),
  ),
  claim(
    '[the entry ]{entry} [is {command} on {node} and {command} on {node}][follows an entry of term {int} on {node} and one of term {int} on {node}] ' +
      '(since {time} and {time})',
    (run, entry, one, a, other, b, oneTerm, c, otherTerm, d, first, second) => {
      const holds = (node, time, command, termBefore) =>
        at(run, node, time).some(
          (state) =>
            has(state, { ...entry, command }) &&
            (termBefore === undefined || state.log.termAt(entry.index - 1) === termBefore),
        )
      return holds(a ?? c, first, one, oneTerm) && holds(b ?? d, second, other, otherTerm)
    },
  ),
]
