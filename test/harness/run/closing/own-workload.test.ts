/** A user's workload knows nothing of the closing phase. The main phase of these runs lasts 3 s, and a node is killed at 2 s. */
import { afterAll, describe, expect, it } from 'vitest'
import { CHECKERS } from '../../../../checkers/index.ts'
import { finalPhaseStart } from '../../../../checkers/stats.ts'
import { source } from '../../../../harness/generator/source.ts'
import { dropsWrites, readOnly } from '../../../support/sick-store/behaviours.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'

const END_MS = 3_000

/** Takes every operation after the mark of the final phase for a final read, which must show the last write. */
const lastWrite = {
  name: 'last-write',
  summary: 'the final reads show the last write',
  anomalies: { 'other-value': { meaning: 'a final read has another value' } },
  applies: () => true,
  check(history) {
    const answers = [...history.ops()].filter(({ type, key }) => type === 'ok' && key === 'k0')
    const written = answers.findLast(({ f }) => f === 'write').value
    const anomalies = answers
      .filter(({ index, value }) => index > finalPhaseStart(history) && value !== written)
      .map(({ index }) => ({ name: 'other-value', sentence: 'A final read has another value', ops: [index] }))
    return { checker: 'last-write', verdict: anomalies.length > 0 ? 'invalid' : 'valid', anomalies, stats: {} }
  },
}
CHECKERS.push(lastWrite)
afterAll(() => void CHECKERS.splice(CHECKERS.indexOf(lastWrite), 1))

const draw = (value) => ({
  request: value === 1 ? { f: 'read', key: 'k0', value: null } : { f: 'write', key: 'k0', value },
  state: value + 1,
})
const overwriting = { name: 'overwriting', generator: ({ random }) => source({ random, state: 1, draw }) }
const ownChecker = { checkers: ['last-write', 'stats'] }

/** The last writes go to a copy, which vanishes with the main phase. */
const rollsBack = { fromMs: END_MS - 200, dataFor: ({ nowMs, onset }) => nowMs < END_MS && onset.data }

describe.each([
  ['has no `closing`', { closing: undefined }],
  ['has its own checker', ownChecker],
  ['has its own checker and no `closing`', { ...ownChecker, closing: undefined }],
])('a workload that overwrites one key and %s', (_, fields) => {
  const options = { changes: { ...overwriting, ...fields } }

  describe.each([
    ['in the simulator', inSimulator],
    ['on servers', onServers],
  ])('%s', (_, run) => {
    it('hides no lost write', async () => {
      expect((await run('plain-register', rollsBack, options)).verdict).toBe('invalid')
    })

    it('is valid on a correct store', async () => {
      expect((await run('plain-register', {}, options)).verdict).toBe('valid')
    })

    it('still finds a store that takes no more writes', async () => {
      expect((await run('plain-register', readOnly, options)).codes).toContain('not-recovered')
    })
  })

  it('makes its final reads through new clients', async () => {
    function dataFor({ client, nowMs, onset }) {
      client.connectedMs ??= nowMs
      return client.connectedMs >= END_MS && onset.data
    }
    expect((await onServers('plain-register', { dataFor }, options)).verdict).toBe('invalid')
  })
})

it('in a workload with its own checker, the built-in ones also judge the resumed writes, if the final reads can run twice', () => {
  const changes = { ...overwriting, checkers: ['last-write', 'linearizability', 'stats'] }
  const { anomalies } = inSimulator('plain-register', { ...dropsWrites, fromMs: END_MS + 5 }, { changes })
  expect([...new Set(anomalies)]).toEqual(['lost-write'])
})
