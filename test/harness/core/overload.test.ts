import { expect, it } from 'vitest'
import { because, doubtsOf } from '../../../harness/core/doubts/doubt.ts'
import { withOverload } from '../../../harness/core/results/overload.ts'
import { undecided } from '../../../harness/core/verdict.ts'

const LOAD = 'its load was 20 on 2 processors'
const MINUTE = { columns: { time: [0, 60e9] } }

function codesOf(code, load, pausedNs = 0) {
  const conditions = { pauses: [{ fromNs: 0, toNs: pausedNs }] }
  const run = { results: [undecided('closing', because(code, 'it happened'))], conditions }
  return doubtsOf(withOverload(run, load, MINUTE)).map((doubt) => doubt.code)
}

it.each(['not-recovered', 'standstill', 'replica-behind'])('an overloaded machine casts doubt on %s', (code) => {
  expect([codesOf(code, LOAD), codesOf(code, undefined)]).toEqual([[code, 'busy-machine'], [code]])
})

it.each(['unexpected-exit', 'crash'])('an overloaded machine casts no doubt on %s', (code) => {
  expect(codesOf(code, LOAD)).toEqual([code])
})

it("a machine is overloaded at any load if ordeal's own process stood still for a tenth of the run", () => {
  expect(codesOf('degraded', undefined, 6e9)).toEqual(['degraded', 'busy-machine'])
  expect(codesOf('degraded', undefined, 5e9)).toEqual(['degraded'])
})
