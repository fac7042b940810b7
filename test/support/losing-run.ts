/** A small run of a set that loses three of its five elements: two that were added during a kill, and one that was added after it. */
import { compose } from '../../checkers/compose.ts'
import { recordOf } from './sample-run.ts'
import { MS, timedHistory } from './timed-requests.ts'

export function killOf(node, fromMs, toMs) {
  const phases = { planned: fromMs * MS, applied: fromMs * MS, verified: fromMs * MS, healed: toMs * MS }
  return { fault: fromMs, type: 'kill', target: 'one', nodes: [node], phases, detail: null }
}

export function losingRun(faults = [killOf('n3', 10_000, 35_000)]) {
  const history = timedHistory([
    [5000, 500, 'ok', { f: 'append', value: 1 }],
    // What counts is the time of the acknowledgement, and not that of the call.
    [9000, 3000, 'ok', { f: 'append', value: 2 }],
    [20_000, 500, 'ok', { f: 'append', value: 3 }],
    [25_000, 500, 'ok', { f: 'append', value: 4 }],
    [27_000, 500, 'fail', { f: 'append', value: 6 }],
    [34_000, 3000, 'ok', { f: 'append', value: 5 }],
    [61_000, 500, 'ok', { f: 'read-list', value: [2, [1, 3]] }],
  ])
  const facts = { schema: { append: {}, 'read-list': {} }, requestedFaults: [], expectsFinalPhase: true }
  const results = compose(['set-full'], history, facts)
  return { history, record: recordOf({ history }, { verdict: 'invalid', results, faults }) }
}
