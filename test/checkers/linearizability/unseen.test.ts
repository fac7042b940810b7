import { check, integer, property } from 'fast-check'
import { checkOperations } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { modelNamed } from '../../../checkers/index.ts'
import { splitHistory } from '../../../checkers/linearizability/split-history.ts'
import { withoutUnseen } from '../../../checkers/linearizability/unseen.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Json } from '../../../harness/core/json.ts'
import { Random } from '../../../harness/core/random.ts'

const MODEL = modelNamed('versioned-register')
const BUDGET = { steps: 1_000_000, bytes: 1 << 28 }

type Call = { readonly f: string; readonly value: Json; readonly ok?: Json }

/**
 * Builds a history of sequential operations, each of which has its own process. Those without `ok` have an unknown
 * outcome.
 */
function keyHistory(calls: readonly Call[]) {
  const builder = new HistoryBuilder()
  calls.forEach(({ f, value, ok }, process) => {
    const common = { time: 0, process, f, key: 'k' }
    builder.add({ ...common, index: builder.length, type: 'invoke', value })
    builder.add({ ...common, index: builder.length, type: ok === undefined ? 'info' : 'ok', value: ok ?? value })
  })
  const split = splitHistory(builder.finish(), MODEL, new Set())
  if (split.type === 'problem' || split.keys[0] === undefined) throw new Error('not a history')
  return split.keys[0]
}

const left = (calls: readonly Call[]) =>
  withoutUnseen(keyHistory(calls), MODEL).operations.map(({ input }) => input.value)

describe('operations of unknown outcome', () => {
  it('are left out if nobody saw them, whether they are reads, writes or compare-and-sets', () => {
    expect(
      left([
        { f: 'write', value: 1, ok: [1, 1] },
        { f: 'write', value: 2 },
        { f: 'read', value: null },
        { f: 'cas', value: [1, 3] },
        { f: 'read', value: null, ok: [1, 1] },
      ]),
    ).toEqual([1, null])
  })

  it('are kept if their value was read, or was expected by another compare-and-set that is kept', () => {
    expect(
      left([
        { f: 'write', value: 1 },
        { f: 'write', value: 9 },
        { f: 'cas', value: [1, 2] },
        { f: 'cas', value: [2, 3] },
        { f: 'read', value: null, ok: [7, 3] },
      ]),
    ).toEqual([1, [1, 2], [2, 3], null])
  })

  it('are kept if a completed compare-and-set saw their value', () => {
    expect(
      left([
        { f: 'write', value: 1 },
        { f: 'cas', value: [1, 2], ok: { applied: true, revision: 5 } },
        { f: 'write', value: 4 },
        { f: 'cas', value: [7, 8], ok: { applied: false, seen: [6, 4] } },
      ]),
    ).toEqual([1, [1, 2], 4, [7, 8]])
  })

  it('can be left out when nobody saw them without changing the verdict of any random history', () => {
    const verdicts = new Set<string>()
    const sameVerdict = property(integer({ min: 0, max: 2 ** 31 }), (seed) => {
      const history = keyHistory(randomOperations(Random.stream(seed, 'unseen')))
      const whole = checkOperations(MODEL.model, history.operations, BUDGET).type
      const pruned = checkOperations(MODEL.model, withoutUnseen(history, MODEL).operations, BUDGET).type
      verdicts.add(whole)
      return whole === pruned
    })
    expect(check(sameVerdict, { numRuns: 3_000, seed: 1 }).failed).toBe(false)
    expect([...verdicts].sort()).toEqual(['linearizable', 'violation'])
  })
})

/** Draws operations with few values and revisions, so that some histories are linearizable and some are not. */
function randomOperations(random: Random): readonly Call[] {
  let written = 0
  return Array.from({ length: random.integer(2, 7) }, (): Call => {
    const seen = random.integer(0, Math.max(1, written))
    const version = seen === 0 ? [0, null] : [random.integer(seen, seen + 1), seen]
    const isOk = random.integer(0, 2) > 0
    const f = random.pick(['read', 'write', 'cas'])
    if (f === 'read') return { f, value: null, ...(isOk ? { ok: version } : {}) }
    written += 1
    if (f === 'write') return { f, value: written, ...(isOk ? { ok: [random.integer(1, written + 1), written] } : {}) }
    const applied = { applied: true, revision: random.integer(1, written + 1) }
    const ok = random.integer(0, 1) === 0 ? applied : { applied: false, seen: version }
    return { f, value: [Math.max(1, seen), written], ...(isOk ? { ok } : {}) }
  })
}
