/** Tests the declaration of a workload's queues before a run begins, against a cluster that only records its calls. */
import { describe, expect, it, vi } from 'vitest'
import { declareAhead } from '../../../harness/execute/declare-ahead.ts'
import { pubsub, SUBSCRIPTIONS } from '../../../harness/workloads/pubsub/pubsub.ts'

const calls = vi.hoisted(() => [])
vi.mock('../../../harness/contracts/until.ts', () => ({ sleep: async (timeMs) => calls.push(`wait ${timeMs}`) }))

async function callsOf(system, workload, refused = '') {
  calls.length = 0
  const cluster = {
    nodes: ['n1', 'n2'],
    leader: async () => void calls.push('leader'),
    open: (node) => ({
      async invoke({ f, key }) {
        calls.push(`${f} ${key} at ${node}`)
        return key === refused ? { type: 'fail', error: { message: 'refused' } } : { type: 'ok', value: null }
      },
      close: async () => calls.push('close'),
    }),
  }
  const onMessage = (line) => calls.push(line)
  await declareAhead(cluster, system, workload, { signal: new AbortController().signal, onMessage })
  return calls
}

describe('a broker that stores a new queue late', () => {
  const BROKER = { storesQueuesWithinMs: 7 }

  it('gets the queues through its nodes in turn, while its elections are followed, and then the time to store them', async () => {
    expect((await callsOf(BROKER, { queues: ['a', 'b', 'c'] })).join(', ')).toBe(
      'leader, declare a at n1, close, declare b at n2, close, declare c at n1, close, wait 7',
    )
  })

  it('is still tested if it refuses a queue, with a note', async () => {
    expect((await callsOf(BROKER, { queues: ['a', 'b'] }, 'a')).slice(2)).toEqual([
      "note: the queue 'a' could not be declared before the run: refused",
      'close',
      'declare b at n2',
      'close',
      'wait 7',
    ])
  })

  it('also gets the queues that pubsub binds in the middle of a run', async () => {
    const declared = (await callsOf(BROKER, pubsub)).flatMap((call) => /^declare (\w+)/.exec(call)?.[1] ?? [])
    expect(declared).toEqual([...new Set(SUBSCRIPTIONS.map(({ queue }) => queue))])
  })
})

it.each([
  ['another system', {}, { queues: ['a'] }],
  ['a workload without queues', { storesQueuesWithinMs: 7 }, {}],
])('%s begins at once', async (_, system, workload) => {
  expect(await callsOf(system, workload)).toEqual([])
})
