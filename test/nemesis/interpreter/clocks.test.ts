import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { withClocksAt } from '../../../harness/core/plan/simulated-clocks.ts'
import { run } from '../../../harness/index.ts'
import { rehearse } from '../../../nemesis/interpreter/rehearse.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { family, NODES, staged } from './stage.ts'

const EPOCH_MS = Date.UTC(2026, 0, 1)
const clocks = () => [Date, Date.now, performance.now, process.hrtime]
const rehearsed = (steps) => rehearse([plan(steps)], { nodes: NODES, hasLeader: true, seed: 1, family })

describe('the clocks of a plan', () => {
  it('show simulated time in the rehearsals and in a simulated run, also in nested steps', async () => {
    const seen = new Set()
    const nemesis = plan(function* (t) {
      yield* t.repeat(1, function* () {
        const { timeNs } = yield* t.at('1s')
        const times = [
          Date.now() - EPOCH_MS,
          Date.parse(new Date().toISOString()) - EPOCH_MS,
          performance.now(),
          process.hrtime([1, 0]),
        ]
        seen.add(`${timeNs / 1e6}: ${times}`)
      })
    })
    await run({ system: 'raft-kv', nemesis, time: '2s', rate: 5, seed: 1, out: temporaryFolder() })
    expect([...seen]).toEqual(['1000: 1000,1000,1000,0,0'])
  })

  it('are those of the machine on a real cluster', async () => {
    let last = 0
    await staged(function* (t) {
      yield* t.wait('1s')
      last = Date.now()
    })
    // The staged cluster runs under fake timers that begin at 0.
    expect(last).toBe(1000)
  })

  it('are put back after an exception, and a kept reference then gives the real time', () => {
    const before = clocks()
    let kept = () => 0
    const throwing = function* (t) {
      yield* t.wait('1s')
      kept = Date.now
      throw new Error('mine')
    }
    expect(() => rehearsed(throwing)).toThrow('mine')
    for (const [i, clock] of clocks().entries()) expect(clock).toBe(before[i])
    expect(Math.abs(kept() - Date.now())).toBeLessThan(60_000)
  })

  it('stop a loop that waits for them without a step', () => {
    const spinning = function* (t) {
      while (performance.now() < 5);
      yield* t.wait('1s')
    }
    expect(() => rehearsed(spinning)).toThrow('simulated time passes only during a step')
  })

  it("leave given dates alone, and give the real time to ordeal's own code that the plan calls", () => {
    const [given, isDate, real] = withClocksAt(0, () => [
      new Date(5).getTime(),
      new Date() instanceof Date,
      withClocksAt(undefined, () => Date.now()),
    ])
    expect([given, isDate]).toEqual([5, true])
    expect(Math.abs(real - Date.now())).toBeLessThan(60_000)
  })
})
