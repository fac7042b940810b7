import { describe, expect, it } from 'vitest'
import { awaitMembers } from '../../../../nemesis/scenarios/outside/joined.ts'
import { JOINED } from '../../../../nemesis/scenarios/outside/markers.ts'
import { Store } from '../../../../nemesis/scenarios/outside/store.ts'
import { answering, attempt, SURVIVES } from './attempts.ts'

const EMPTY = { type: 'ok', value: [0, null] }
const FAILED = { type: 'fail', value: null, error: { code: 'refused', message: 'busy' } }

/** Runs the wait alone, and returns the number of its reads of the first write. `change` may replace their answers. */
function readsOf(change, { files, ...options } = {}) {
  let [reads, isOver] = [0, false]
  function* script(context) {
    yield* awaitMembers(new Store(context))
    isOver = true
  }
  const changing = answering((answer, { f, key }) =>
    !isOver && f === 'read' && key === 'joined' ? (change(++reads) ?? answer) : answer,
  )
  const disguise = (real) => ({ ...changing(real), ...files?.(real) })
  attempt(`${SURVIVES}:holders-crash`, { scenario: { script, facts: undefined }, disguise, ...options })
  expect(isOver).toBe(true)
  return reads
}

describe('reading the first write back', () => {
  it('ends with an error of the set-up if no member ever shows it', () => {
    expect(() => readsOf(() => EMPTY)).toThrow(expect.objectContaining({ code: 'CLIENT_DOES_NOT_WORK', exitCode: 2 }))
  })

  it.each([false, true])('quotes the answer if no read ever succeeds, with weak reads: %s', (weakReads) => {
    expect(() => readsOf(() => FAILED, { weakReads })).toThrow(
      /no read returned it for 15 s, and the last one failed \(n\d: busy\)/,
    )
  })

  it.each([
    ['is correct', 1, () => undefined, {}],
    ['fails its reads at first', 5, (nth) => (nth < 5 ? FAILED : undefined), {}],
    ['fails at the writer, while the others lag', 2, (nth) => (nth === 1 ? FAILED : EMPTY), {}],
    ['shows it late', 7, (nth) => (nth < 7 ? EMPTY : undefined), {}],
    ['shows it at another member', 2, (nth) => (nth === 2 ? { type: 'ok', value: [1, JOINED] } : EMPTY), {}],
    ['has weak reads', 1, () => EMPTY, { weakReads: true }],
  ])('lets a store pass that %s, after %i reads', (_, reads, change, options) => {
    expect(readsOf(change, options)).toBe(reads)
  })
})

it('gives a node the recovery time to join', () => {
  const files = (real) => ({
    findValues: (values, nodes) => real.findValues(values, real.nowNs() < 70e9 ? ['n1'] : nodes),
  })
  const within = (recoveryTime) => () => readsOf((nth) => (nth > 1 ? EMPTY : undefined), { files, recoveryTime })
  expect(within('20s')).toThrow('probably never joined')
  expect(within('80s')).not.toThrow()
})
