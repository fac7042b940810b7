/** Checks the sentences of the monitors of Raft's properties against the trace of the nodes' states. */
import { claim } from './grammar.ts'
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

export const MONITOR_CLAIMS = [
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
    'the entry {entry} [is {command} on {node} and {command} on {node}][follows an entry of term {int} on {node} and one of term {int} on {node}] ' +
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
