/**
 * Shows simulated time to the code of a plan or a script. That code never waits, so the global clocks are replaced only while it
 * runs from one step to the next, and nothing else can run meanwhile.
 */
import { EPOCH_US } from '../faults/wall-skew.ts'
import { planMistake } from './mistake.ts'

/** Simulated time stands still between two steps, so a loop that waits for a clock would never end. It is stopped after this many readings. */
const READINGS_MAX = 1_000_000

/** The time that the replaced clocks show. Without one they show the real time, because a plan may have kept a reference to them. */
let shownNs: number | undefined
let readings = 0

/** Calls `code` with the clocks at this time since the start of the run. If `timeNs` is undefined, `code` sees the real clocks. */
export function withClocksAt<Result>(timeNs: number | undefined, code: () => Result): Result {
  const outerNs = shownNs
  const restorers = timeNs !== undefined && outerNs === undefined ? replaceClocks() : []
  shownNs = timeNs
  try {
    return code()
  } finally {
    shownNs = outerNs
    for (const restore of restorers) restore()
  }
}

function replaceClocks(): readonly (() => void)[] {
  const RealDate = Date
  const { hrtime } = process
  const now = clock(Date.now, (timeNs) => Math.floor(EPOCH_US / 1e3 + timeNs / 1e6))
  const SimulatedDate = new Proxy(RealDate, {
    construct: (_, given, target) => Reflect.construct(RealDate, given.length === 0 ? [now()] : given, target),
    apply: () => new RealDate(now()).toString(),
  })
  const bigint = clock(hrtime.bigint, (timeNs) => BigInt(Math.round(timeNs)))
  const pair = ([seconds, ns]: readonly [number, number] = [0, 0]): readonly number[] => {
    const passedNs = bigint() - BigInt(seconds) * 1_000_000_000n - BigInt(ns)
    return [Number(passedNs / 1_000_000_000n), Number(passedNs % 1_000_000_000n)]
  }
  const elapsedMs = clock(performance.now.bind(performance), (timeNs) => timeNs / 1e6)
  readings = 0
  return [
    replace(RealDate, 'now', now),
    replace(globalThis, 'Date', SimulatedDate),
    replace(performance, 'now', elapsedMs),
    replace(process, 'hrtime', Object.assign(pair, { bigint })),
  ]
}

function clock<Reading>(real: () => Reading, simulated: (timeNs: number) => Reading): () => Reading {
  return () => {
    if (shownNs === undefined) return real()
    readings += 1
    if (readings > READINGS_MAX)
      throw planMistake(
        undefined,
        'a loop keeps reading the clock, but simulated time passes only during a step',
        "Wait with a step, such as `yield* t.wait('1s')`.",
      )
    return simulated(shownNs)
  }
}

/** Returns a function that puts the property back as it was, which may be a test's fake timer. */
function replace(owner: object, name: string, value: unknown): () => void {
  const before = Object.getOwnPropertyDescriptor(owner, name)
  Reflect.defineProperty(owner, name, { value, configurable: true, writable: true })
  return () =>
    before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before)
}
