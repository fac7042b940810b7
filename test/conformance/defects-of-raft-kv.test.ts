/** Tests that deliberate defects of raft-kv show up as the expected anomaly within a few seeds. */
import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { Target } from '../../harness/core/faults/fault.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { play } from '../support/simulate.ts'

const SEEDS = [4, 5, 6, 7]

type Defect = {
  readonly bug: string
  readonly workload: string
  readonly nemesis: { readonly family: string; readonly target?: Target }
  readonly settings?: { readonly [name: string]: string }
  /** A seed that is known to show the defect. The search tries it first. */
  readonly seed?: number
}

/** Returns the names of the anomalies that the checker finds with the first seed for which it finds any. */
function foundBy(checker: string, defect: Defect): readonly string[] {
  const { bug, workload, nemesis, settings = {} } = defect
  for (const seed of new Set([defect.seed ?? [], SEEDS].flat())) {
    const { record } = play({
      settings: resolveSettings(raftKv.options, { bug, ...settings }),
      nemeses: [nemesis],
      nodes: 3,
      rate: 200,
      timeMs: 15_000,
      workload,
      seed,
    })
    const result = record.results.find((each) => each.checker === checker)
    if (result !== undefined && result.anomalies.length > 0) return result.anomalies.map(({ name }) => name)
  }
  return []
}

describe('a deliberate defect of raft-kv', () => {
  it.each<readonly [anomaly: string, checker: string, Defect]>([
    [
      'lost-element',
      'set-full',
      { bug: 'ack-on-leader-write', workload: 'set', nemesis: { family: 'partition', target: 'leader' } },
    ],
    ['lost-element', 'set-full', { bug: 'log-before-fsync', workload: 'set', nemesis: { family: 'power' } }],
    ['duplicate-element', 'set-full', { bug: 'retry-applied-twice', workload: 'set', nemesis: { family: 'packet' } }],
    [
      'stale-read',
      'set-full',
      {
        bug: 'leader-local-read',
        workload: 'set',
        nemesis: { family: 'partition', target: 'leader' },
        settings: { 'check-quorum': 'off' },
      },
    ],
    [
      'lost-write',
      'acknowledged-writes',
      { bug: 'log-before-fsync', workload: 'register', nemesis: { family: 'power' }, seed: 7 },
    ],
  ])('is reported as %s by the checker %s: %j', (anomaly, checker, defect) => {
    expect(foundBy(checker, defect)).toContain(anomaly)
  })

  it.each(['set', 'register'])(
    'is not reported for correct raft-kv with the workload %s under the same faults',
    (workload) => {
      const families = ['partition', 'power', 'packet'].map((family) => ({ family }))
      const { record } = play({ nemeses: families, nodes: 3, rate: 200, timeMs: 15_000, workload, seed: 4 })
      expect(record.results.flatMap(({ anomalies }) => anomalies)).toEqual([])
    },
  )
})
