import { describe, expect, it } from 'vitest'
import { recheck } from '../../../checkers/watch/recheck.ts'
import type { Json } from '../../../harness/core/json.ts'
import { parseRequest } from '../../../systems/raft-kv/machine/request.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { openStream } from '../../../systems/raft-kv/watch/streams.ts'
import { PLANTED_IN_WATCHES } from '../../support/planted-watches.ts'
import { watchScenario } from '../../support/sample-watches.ts'
import { play } from '../../support/simulate.ts'

describe('the deliberate bugs in raft-kv’s watches', () => {
  it('all have a test', () => {
    expect(Object.keys(PLANTED_IN_WATCHES)).toEqual(WATCH_BUGS.map(({ name }) => name))
  })

  it.each(Object.entries(PLANTED_IN_WATCHES))('include %s, which is detected as the anomaly %s', (bug, anomaly) => {
    // Only a lagging node installs a snapshot, so those bugs need a longer run than the others.
    const { results } = play(watchScenario(bug, bug.includes('snapshot') ? {} : { timeMs: 12_000 })).record
    expect(results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))).toContain(anomaly)
  })
})

describe('raft-kv’s watches without a bug', () => {
  it.each(['partition', 'power', 'packet', 'client-cut'])(
    'are valid under the fault %s, in a run that exercises every feature',
    (family) => {
      const { record, history } = play(watchScenario('none', { nemeses: [{ family }] }))
      const { verdict, results } = record
      expect(recheck(history)).toEqual([])
      const stats = results.find(({ checker }) => checker === 'watch')?.stats ?? {}
      expect(verdict).toBe('valid')
      expect(Object.keys(stats).filter((name) => stats[name] === 0)).toEqual(['brokenStreams', 'violations'])
    },
  )

  it('are valid with a single client', () => {
    expect(play(watchScenario('none', { concurrency: 1, nemeses: [] })).record.verdict).toBe('valid')
  })

  it('last longer with streams=long', () => {
    const scenario = watchScenario('none', { deadlineMs: 20_000 })
    const { record, history } = play({ ...scenario, settings: { ...scenario.settings, streams: 'long' } })
    expect(record.verdict).toBe('valid')
    expect(history.columns.value.some((value) => ((value as { ms?: number }).ms ?? 0) > 4_000)).toBe(true)
  })
})

it.each<Json>([
  null,
  'text',
  { writes: [['', 1]] },
  {
    writes: [
      ['k', 1],
      ['k', null],
    ],
  },
  { ms: 1, watches: [null] },
])('raft-kv rejects the malformed argument %j in requests to write watched keys, to compact and to watch', (value) => {
  expect(parseRequest({ f: 'change', value })).toBeUndefined()
  expect(parseRequest({ f: 'compact', value })).toBeUndefined()
  expect(openStream(1, value)).toBeUndefined()
})
