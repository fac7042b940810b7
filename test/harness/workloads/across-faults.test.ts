import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'

/** Runs a workload before, during and after a fault under which every operation fails. */
function outage(name, outcomes = ['ok', 'fail', 'ok']) {
  let changes = 0
  const context = { random: Random.stream(1, name), concurrency: 12, faultChanges: () => changes }
  let generator = workloadNamed(name).generator(context)
  return outcomes.map((type, stretch) => {
    changes = stretch
    return Array.from({ length: 1_500 }, () => {
      const { op, next } = generator.next({ timeNs: 0, free: [0], workers: [0] })
      generator = next.update({ ...op, type: 'invoke' })
      if (type !== undefined) generator = generator.update({ ...op, type })
      return op
    })
  })
}

const written = (ops) => new Set(ops.flatMap(({ f, key }) => (f === 'read' ? [] : key)))

describe.each(['register', 'plain-register', 'counter', 'plain-set', 'list'])('%s across faults', (name) => {
  const [before, during, after] = outage(name)

  it('soon reads every key from before a fault, before it writes that key again', () => {
    const first = [...written(before)].map((key) => after.slice(0, 150).find((op) => op.key === key)?.f)
    expect(new Set(first)).toEqual(new Set(['read']))
  })

  it('goes on writing half of the keys that were in use, and leaves the others as they are', () => {
    expect(written(before).intersection(written(after)).size).toBe(3)
  })

  it('keeps its usual share of writes right after a fault, until a few writes have completed', () => {
    const [, unanswered] = outage(name, ['ok', undefined])
    const writes = (ops) => ops.filter(({ f }) => f !== 'read').length
    expect(writes(unanswered)).toBeGreaterThan(0.7 * writes(before))
  })

  it('reads the key of its first write after a fault before it writes that key again', () => {
    const first = after.findIndex(({ f }) => f !== 'read')
    const later = (ops, from) => ops.slice(from + 1).find(({ key }) => key === ops[from].key)
    expect(later(after, first).f).toBe('read')
  })

  it('tries to write during an outage, but uses up no keys', () => {
    expect(written(during).size).toBe(3)
  })
})

describe('a queue across faults', () => {
  it('outlives an outage, and is never asked to read', () => {
    const [, during, after] = outage('plain-queue')
    expect(written(during).size).toBe(6)
    expect(after.filter(({ f }) => f === 'read')).toEqual([])
  })
})
