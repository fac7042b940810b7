import { expect, it } from 'vitest'
import { changeOf, streamOf } from '../../../../checkers/watch/declared.ts'
import { historyOf } from '../../../../harness/conformance/declared-samples.ts'
import type { SampleOperation } from '../../../../harness/contracts/checker.ts'
import type { DirectedScenario } from '../../../../harness/contracts/script.ts'
import { concludeFacts } from '../../../../harness/core/fact.ts'
import type { WatchEvent, WatchMessage } from '../../../../harness/core/watch.ts'
import { watchAcrossSnapshot } from '../../../../systems/etcd/scenarios/watch/across-snapshot.ts'
import { watchOnBlockedStream } from '../../../../systems/etcd/scenarios/watch/blocked-stream.ts'
import {
  watchAfterCompactionCrash,
  watchCompactedDelete,
} from '../../../../systems/etcd/scenarios/watch/compacted-delete.ts'
import { watchProgressRequest } from '../../../../systems/etcd/scenarios/watch/progress-request.ts'

const FIRST: WatchEvent = [3, 'a', 1, null]
const LAST: WatchEvent = [4, 'b', 2, null]
const BOTH = { events: [FIRST, LAST] }

function factsOf(scenario: DirectedScenario, watch: SampleOperation) {
  const history = historyOf([changeOf(FIRST), changeOf(LAST), watch])
  const notes = { roles: {}, numbers: { applied: 4, last: 4 }, operations: { watch: 4 }, moments: [] }
  return scenario.facts(notes, { history, raft: { members: [], atRest: false }, logged: () => undefined }, '')
}

it.each<[string, WatchMessage[]]>([
  ['held', [{ sent: 'progress' }, BOTH]],
  ['violated', [{ sent: 'progress' }, { progress: 4 }]],
  ['undecided', [{ sent: 'progress' }, { events: [FIRST] }]],
  ['not reached', [BOTH, { sent: 'progress' }]],
])('watch-progress-request has the outcome %s after the messages %j', (outcome, messages) => {
  expect(concludeFacts(factsOf(watchProgressRequest, streamOf({}, ...messages)))).toBe(outcome)
})

it.each([watchAcrossSnapshot, watchOnBlockedStream, watchCompactedDelete, watchAfterCompactionCrash])(
  'an ordinary watch does not prove that the situation of $name was reached',
  (scenario) => {
    const proved = factsOf(scenario, streamOf({}, BOTH)).filter(({ status }) => status === 'proved')
    expect(proved.map(({ name }) => name)).toEqual(['watch-guarantees'])
  },
)
