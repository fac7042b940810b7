import { describe, expect, it } from 'vitest'
import { parseAttemptSpec } from '../../../../harness/core/results/attempt-schema.ts'
import { prepareAgain, prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { SCENARIOS } from '../../../../systems/scenarios.ts'

const again = (spec) => prepareAgain(parseAttemptSpec(JSON.parse(JSON.stringify(spec)))).spec

describe('a stored attempt that is planned again', () => {
  it.each([
    { system: 'raft-kv', set: ['pre-vote=off'] },
    { system: 'etcd', image: 'mine:dev', nodeMemory: '512MB' },
    { system: 'etcd', version: '3.4.23', sameImage: [`etcd:3@sha256:${'a'.repeat(64)}`] },
    { system: 'rabbitmq' },
    { system: 'kafka' },
  ])('keeps every choice of each guarantee on $system', (options) => {
    const plans = prepareAttempts([], options, 7).map(({ spec }) => ({ ...spec, attempt: 2 }))
    expect(plans.map(again)).toEqual(plans)
  })

  it('keeps every choice of the scenarios that are about one system', () => {
    const plans = SCENARIOS.flatMap(({ name, systems }) =>
      systems ? prepareAttempts([name], { system: systems[0] }, 7) : [],
    ).map(({ spec }) => spec)
    expect(plans).not.toEqual([])
    expect(plans.map(again)).toEqual(plans)
  })

  it('is refused if an edit has made a field or a setting invalid', () => {
    const [{ spec }] = prepareAttempts([], { system: 'raft-kv' }, 7)
    expect(() => again({ ...spec, attempt: 0 })).toThrow(expect.objectContaining({ code: 'SCENARIO_FORMAT' }))
    expect(() => again({ ...spec, settings: { reads: 'fast' } })).toThrow(
      expect.objectContaining({ code: 'SETTING_VALUE' }),
    )
  })
})
