/** The main phase of these runs lasts 3 s. A node is killed at 2 s, and its restart at 2.4 s begins the store's behaviour. */
import { describe, expect, it } from 'vitest'
import { ClientPool } from '../../../../harness/command-client/client-pool.ts'
import { asRenewal } from '../../../../harness/command-client/renewal.ts'
import { onServers } from '../../../support/sick-store/runs.ts'

const END_MS = 3_000

/** Returns the time of the client's first request. */
function connectedMs({ client, nowMs }) {
  client.connectedMs ??= nowMs
  return client.connectedMs
}

/** From the restart on, a copy of the data serves every client that connects after the main phase. */
const deposed = { dataFor: (call) => connectedMs(call) > END_MS && call.onset.data }

describe('a store whose new clients reach another primary', () => {
  it.each([
    ['list', {}],
    ['register', {}],
    ['plain-set', { set: ['check=durability'] }],
    ['append', {}],
  ])('is invalid under %s with %j, and the result says so', async (workload, options) => {
    const { verdict, record } = await onServers(workload, deposed, options)
    const causes = record.results.flatMap(({ anomalies }) => anomalies.map(({ cause }) => cause))
    expect(verdict).toBe('invalid')
    expect(causes[0]).toMatch(/^Old and new clients seem to reach different primaries/)
  })

  it('is invalid for a queue, whose final reads cannot be repeated', async () => {
    const refuses = ({ f, nowMs }) => f === 'dequeue' && nowMs < END_MS
    expect((await onServers('at-least-once-queue', { ...deposed, refuses }, { set: ['quiet=2s'] })).verdict).toBe(
      'invalid',
    )
  })
})

it('new clients make the final reads of eventually, and so find effects that only the old ones see', async () => {
  const { verdict, anomalies } = await onServers('eventually', deposed, { set: ['quiet=2s'] })
  expect([verdict, anomalies]).toEqual(['invalid', expect.arrayContaining([expect.stringMatching(/lost|vanish/)])])
})

it.each([
  ['leadership', 'two-values-chosen'],
  ['topology', 'lost-object'],
])('new clients end a run of %s, and so find the changes that only the old ones see', async (workload, anomaly) => {
  expect((await onServers(workload, deposed)).anomalies).toContain(anomaly)
})

it.each(['lease', 'watch', 'leadership', 'pubsub'])(
  'a correct store is valid under %s, which new clients end',
  async (workload) => {
    let newestMs = 0
    function refuses(call) {
      newestMs = Math.max(newestMs, connectedMs(call))
      return false
    }
    const { verdict } = await onServers(workload, { fromMs: 0, refuses }, { nemesis: 'none' })
    expect([verdict, newestMs >= END_MS]).toEqual(['valid', true])
  },
)

it('a loss that old and new clients both see is not blamed on two primaries', async () => {
  const { verdict, record } = await onServers('list', { dataFor: ({ nowMs, onset }) => nowMs > END_MS && onset.data })
  expect(verdict).toBe('invalid')
  expect(JSON.stringify(record.results)).not.toContain('primaries')
})

it('a store that serves only its old connections is not valid', async () => {
  const { verdict, codes } = await onServers('list', { refuses: (call) => connectedMs(call) > END_MS })
  expect([verdict, codes]).toEqual(['unknown', expect.arrayContaining(['no-final-read'])])
})

it('a correct store is valid although its new clients take longer to start than a request may', async () => {
  let latestMs = 0
  const behaviour = {
    fromMs: 0,
    delayMs: ({ client }) => (client.connectedMs === undefined && latestMs > END_MS ? 5_000 : 0),
    refuses(call) {
      latestMs = Math.max(call.nowMs, connectedMs(call))
      return false
    },
  }
  const { verdict, history } = await onServers('list', behaviour)
  const ops = [...history.ops()]
  expect([verdict, ops.filter(({ type, process }) => type === 'info' && process !== 'nemesis')]).toEqual(['valid', []])
  expect(ops.at(-1).time).toBeGreaterThan(8e9)
})

it('a client program for the final reads is a new process, and no spare that may have connected long ago', async () => {
  const [pool, closed] = [new ClientPool(), []]
  let started = 0
  const start = () => {
    const number = ++started
    return { invoke: async () => ({ type: 'ok', value: number }), close: async () => void closed.push(number) }
  }
  pool.open(start)
  const renewed = asRenewal(() => pool.open(start))
  expect([(await renewed.invoke({}, 1)).value, closed, started]).toEqual([3, [2], 3])
})
