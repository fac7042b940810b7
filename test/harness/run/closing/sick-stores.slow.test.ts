/** Runs every workload on stores that fall sick at a restart, and on correct stores that only look sick. */
import { describe, expect, it } from 'vitest'
import { isFinding } from '../../../../harness/core/doubts/doubt.ts'
import { WORKLOADS } from '../../../../harness/workloads/index.ts'
import { downFor, isAmong, readOnly } from '../../../support/sick-store/behaviours.ts'
import { MODELS } from '../../../support/sick-store/models.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'
import { STOPPAGES } from '../../../support/sick-store/stoppages.ts'

const NAMES = WORKLOADS.map(({ name }) => name)
/** These need a consumer group or a user's producer, which no simulated system has. */
const NOT_SIMULATED = ['exactly-once', 'producer-log', 'producer-queue']

const NOT_RECOVERED = { verdict: 'unknown', codes: expect.arrayContaining(['not-recovered']), hasFired: true }
const VALID = { verdict: 'valid', doubts: [], anomalies: [], hasFired: true }

it('every workload has a correct model in test/support/sick-store/models.ts', () => {
  expect(Object.keys(MODELS).sort()).toEqual(NAMES.toSorted())
})

it('every workload has a stoppage in test/support/sick-store/stoppages.ts', () => {
  expect(Object.keys(STOPPAGES).sort()).toEqual(NAMES.toSorted())
})

describe.each(NAMES)('the workload %s', (name) => {
  const run = NOT_SIMULATED.includes(name) ? onServers : inSimulator

  it('does not pass if the servers stay read-only', async () => {
    expect(await onServers(name, readOnly, { recoveryTime: '1s' })).toMatchObject(NOT_RECOVERED)
  })

  it.each(STOPPAGES[name])('does not pass if $what', async ({ behaviour, gives, options }) => {
    const { verdict, codes, anomalies, hasFired } = await onServers(name, behaviour, options)
    expect([verdict === 'valid', hasFired]).toEqual([false, true])
    expect([...codes, ...anomalies]).toContain(gives)
  })

  it('passes if the servers recover only after the last heal', async () => {
    expect(await onServers(name, downFor(1_000))).toMatchObject(VALID)
  })

  it('does not pass if one node stays read-only', async () => {
    // In an election only the leader writes, which is n1.
    const [sick, code] = name === 'leadership' ? ['n1', 'not-recovered'] : ['n2', 'degraded']
    const refuses = ({ node, isWrite }) => isWrite && node === sick
    const { verdict, doubts } = await run(name, { refuses }, { recoveryTime: '2s' })
    expect([verdict, ...doubts.filter(isFinding).map((doubt) => doubt.code)]).toEqual(['unknown', code])
  })

  it('passes if a fifth of the writes have always failed', async () => {
    const refuses = (call) => call.isWrite && isAmong(0.2, call)
    expect(await run(name, { fromMs: 0, refuses }, { recoveryTime: '60s' })).toMatchObject(VALID)
  })
})
