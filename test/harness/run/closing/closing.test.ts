/** The main phase of these runs lasts 3 s. A node is killed at 2 s, and its restart at 2.4 s begins the store's behaviour. */
import { describe, expect, it } from 'vitest'
import { isProbe, isProbeKey } from '../../../../harness/core/probes.ts'
import { source } from '../../../../harness/generator/source.ts'
import { downFor, dropsWrites, isAmong, readOnly } from '../../../support/sick-store/behaviours.ts'
import { Data } from '../../../support/sick-store/data.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'

const END_MS = 3_000
const DURABILITY = { set: ['check=durability'] }
const VALID = { verdict: 'valid', doubts: [], anomalies: [], hasFired: true }

function unknown(code, sentence) {
  return { verdict: 'unknown', hasFired: true, doubts: [{ code, sentence: expect.stringMatching(sentence) }] }
}

describe.each([
  ['in the simulator', inSimulator],
  ['on servers', onServers],
])('the closing phase %s', (_, run) => {
  it('lets followers refuse writes, even if another node leads at the end', async () => {
    const refuses = ({ isWrite, node, nowMs }) => isWrite && node !== (nowMs < 2_200 ? 'n1' : 'n3')
    expect(await run('list', { fromMs: 0, refuses })).toMatchObject(VALID)
  })

  it('counts one writer if the leader changed before the first fault', async () => {
    const refuses = ({ isWrite, node, nowMs }) => isWrite && node !== (nowMs < 1_500 ? 'n1' : 'n3')
    expect(await run('list', { fromMs: 0, refuses })).toMatchObject(VALID)
  })

  it('does not take a node that broke before the first fault for a deposed leader', async () => {
    const refuses = ({ isWrite, node }) => isWrite && node === 'n2'
    expect(await run('list', { fromMs: 500, refuses })).toMatchObject(unknown('degraded', /^n2 took no write/))
  })

  it('accepts a system that comes back just before the recovery time ends', async () => {
    const refuses = ({ isWrite, nowMs }) => isWrite && nowMs < END_MS + 7_000
    expect(await run('list', { refuses }, { recoveryTime: '8s' })).toMatchObject(VALID)
  })

  it('does not let closing writes make up for a main phase without any', async () => {
    const refuses = ({ isWrite, nowMs }) => isWrite && nowMs < END_MS
    expect(await run('list', { fromMs: 0, refuses }, { killAtMs: 0 })).toMatchObject(unknown('no-success', /last heal/))
  })

  it('does not take reads for writes, and quotes the last error', async () => {
    const outcome = await run('bank', readOnly)
    expect(outcome).toMatchObject(unknown('not-recovered', /^n1, n2 and n3 took no write in the 4.\d s after the last/))
    expect(outcome.doubts[0].lastError).toBe('the store refuses')
  })

  it('demands each kind of request', async () => {
    const outcome = await run('register', { refuses: ({ f }) => f === 'cas' })
    expect(outcome).toMatchObject(unknown('not-recovered', /^n1, n2 and n3 served no 'cas'/))
  })

  it('demands that failures are about as rare as at first', async () => {
    const outcome = await run('set', { refuses: (call) => call.isWrite && isAmong(0.4, call) })
    expect(outcome).toMatchObject(unknown('degraded', /'append' requests still failed .* with 0 of \d+ at first$/))
  })

  it('continues with the later steps if the system is only degraded', async () => {
    const { codes, record } = await run('list', { refuses: ({ isWrite, node }) => isWrite && node === 'n2' })
    expect([codes, record.notChecked.filter((note) => /Too few|positions/.test(note))]).toEqual([
      ['degraded'],
      [expect.stringContaining("the replicas' positions")],
    ])
  })

  it('reports a kind that nobody serves before one that fewer nodes serve', async () => {
    for (const stopped of ['write', 'cas']) {
      const refuses = ({ f, node, isWrite }) => f === stopped || (isWrite && node === 'n2')
      expect((await run('register', { refuses })).codes).toEqual(['not-recovered'])
    }
  })

  it('does not take a pause at the end of the recovery time for a stoppage', async () => {
    const pauses = (nowMs) => nowMs > END_MS && (nowMs - END_MS) % 2_000 > 200
    const refuses = ({ isWrite, node, nowMs }) => isWrite && (node === 'n2' || pauses(nowMs))
    // Old keys get only a few tries in so short a time, so this workload writes none again.
    const changes = { closing: {} }
    for (const recoveryTime of ['3s', '3500ms', '5s', '5500ms'])
      expect((await run('set', { refuses }, { changes, recoveryTime })).codes).toEqual(['degraded'])
  })

  it('demands a write and a read if nothing preceded the first fault', async () => {
    const runWith = (behaviour) => run('list', { ...behaviour, fromMs: 2_500 }, { killAtMs: 0 })
    expect(await runWith(downFor(1_000))).toMatchObject(VALID)
    expect(await runWith(readOnly)).toMatchObject(unknown('not-recovered', /took no write/))
    expect((await runWith({ refuses: ({ isWrite }) => !isWrite })).codes).toContain('not-recovered')
  })

  it('notices a node that breaks without a fault', async () => {
    const refuses = ({ isWrite, node }) => isWrite && node === 'n2'
    const outcome = await run('list', { fromMs: 4_000, refuses }, { nemesis: 'none', time: '8s' })
    expect(outcome).toMatchObject(unknown('degraded', /^n2 took no write for .* with no fault in force$/))
  })

  it('waits for as long as --recovery-time says', async () => {
    const refuses = ({ isWrite, nowMs }) => isWrite && nowMs < END_MS + 3_000
    const within = (recoveryTime) => run('list', { refuses }, { recoveryTime })
    expect(await within('2s')).toMatchObject(unknown('not-recovered', /took no write/))
    expect(await within('6s')).toMatchObject(VALID)
  })

  it('does not take the successes of probes for those of the workload', async () => {
    const refuses = ({ key }) => !isProbeKey(key)
    const { doubts, record, history } = await run('list', { fromMs: 1_000, refuses }, { fields: { probes: true } })
    expect([...history.ops()].some(({ type, process }) => type === 'ok' && isProbe(process))).toBe(true)
    expect(doubts.map(({ sentence }) => sentence)).toContainEqual(
      expect.stringMatching(/^n1, n2 and n3 took no write in the .* after the last fault$/),
    )
    expect(record.effort.okUnderFaults).toBe(0)
  })

  it('drains a full queue before it demands a write', async () => {
    const refuses = ({ isWrite, data, key }) => isWrite && data.list(key).length >= 50
    const draw = (value) => ({ request: { f: 'enqueue', key: 'k0', value }, state: value + 1 })
    const changes = { generator: ({ random }) => source({ random, state: 1, draw }) }
    const options = { changes, killAtMs: 500, rate: '25', recoveryTime: '20s' }
    expect(await run('at-least-once-queue', { fromMs: 0, refuses }, options)).toMatchObject(VALID)
  })

  describe('where reads may be stale', () => {
    const frozenFor = (ms) => ({
      dataFor: ({ f, node, nowMs, onset }) => f === 'read' && node === 'n2' && nowMs < onset.nowMs + ms && onset.data,
    })

    it('names a node that never catches up', async () => {
      const outcome = await run('plain-register', frozenFor(Infinity), DURABILITY)
      expect(outcome).toMatchObject(unknown('replica-behind', /^n2 still differed from n1 and n3/))
    })

    it('waits for a node that is late', async () => {
      const options = { ...DURABILITY, recoveryTime: '20s' }
      expect(await run('plain-register', frozenFor(10_000), options)).toMatchObject(VALID)
    })
  })

  describe('hides no loss by its writes', () => {
    const draw = (value) => ({ request: { f: 'write', key: 'k0', value }, state: value + 1 })
    const overwriting = { name: 'overwriting', generator: ({ random }) => source({ random, state: 1, draw }) }
    /** The last writes go to a copy, which vanishes with the main phase. A slow node then prolongs the closing writes. */
    const rollsBack = {
      fromMs: END_MS - 100,
      dataFor: ({ nowMs, onset }) => nowMs < END_MS && onset.data,
      refuses: ({ node, nowMs }) => node === 'n3' && nowMs > END_MS && nowMs < END_MS + 1_500,
    }

    it.each([
      ['with check=durability', 'plain-register', { set: ['check=durability', 'quiet=2s'] }, 'lost-write'],
      ['in transactions at a weak level', 'rw-register', { set: ['check=read-committed', 'quiet=2s'] }, 'lost-write'],
      ["in a user's workload that overwrites one key", 'plain-register', { changes: overwriting }, 'stale-read'],
    ])('%s', async (_, workload, options, anomaly) => {
      const { verdict, anomalies } = await run(workload, rollsBack, options)
      expect([verdict, ...new Set(anomalies)]).toEqual(['invalid', anomaly])
    })
  })

  it('finds that acknowledged writes are dropped after the last heal', async () => {
    const { verdict, anomalies } = await run('set', { ...dropsWrites, fromMs: END_MS + 5 })
    expect([verdict, ...new Set(anomalies)]).toEqual(['invalid', 'lost-element'])
  })
})

it('the final reads do not wait for a node that has not come back, and still ask the others', async () => {
  const cluster = { ready: () => Promise.reject(new Error('n2 has crashed')) }
  const { codes, history } = await onServers('pubsub', { refuses: ({ node }) => node === 'n2' }, { cluster })
  const drains = [...history.ops()].filter(({ f }) => f === 'drain')
  expect(codes).toContain('not-recovered')
  expect(new Set(drains.filter(({ type }) => type === 'ok').map(({ node }) => node))).toEqual(new Set(['n1', 'n3']))
  expect(drains.at(-1).time - drains.findLast(({ type }) => type === 'ok').time).toBeLessThan(15e9)
})

it('the final reads give the other nodes their recovery time, and so find a loss beside a crash', async () => {
  const cluster = { ready: () => Promise.reject(new Error('n2 has crashed')) }
  const empty = new Data()
  const behaviour = { refuses: ({ nowMs }) => nowMs < 25_000, dataFor: () => empty }
  const { anomalies } = await onServers('queue', behaviour, { cluster, recoveryTime: '60s' })
  expect(anomalies).toContain('lost')
})
