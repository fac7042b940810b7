import { describe, expect, it } from 'vitest'
import { withMissedFirst } from '../../../nemesis/schedule/missed-first.ts'

const planned = (id, type, atNs, durationNs) => ({
  id,
  atNs,
  durationNs,
  fault: { type, target: 'one', parameters: {} },
})
const DRAWN = [planned(0, 'kill', 100, 200), planned(1, 'power', 500, 300), planned(2, 'members', 550, 150)]

describe('a rotation that puts missed families first', () => {
  it('begins with the missed family alone, and compresses the other faults into the time', () => {
    const rows = withMissedFirst(DRAWN, ['members'], 1000).map(({ id, fault, atNs, durationNs, awaitsRecoveryNs }) => [
      id,
      fault.type,
      atNs,
      durationNs,
      awaitsRecoveryNs !== undefined,
    ])
    expect(rows).toEqual([
      [0, 'members', 100, 150, false],
      [1, 'kill', 325, 150, true],
      [2, 'power', 625, 225, true],
    ])
  })

  it('does not exist if the missed families need more than half of the run', () => {
    expect(withMissedFirst(DRAWN, ['members', 'power'], 1000)).toBeUndefined()
  })
})
