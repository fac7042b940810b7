/** Tests what Consul's client sends, and how it reports the replies that only a disturbed cluster gives. */
import { describe, expect, it } from 'vitest'
import type { Json } from '../../../harness/core/json.ts'
import { consul } from '../../../systems/consul/system.ts'
import { type Reply, scripted } from './server.ts'

const PATH = '/v1/kv/ordeal/keys/k'
const holds = (ModifyIndex: number, value: Json): Reply => [200, [{ ModifyIndex, Value: btoa(JSON.stringify(value)) }]]
const committed = (...indexes: number[]): Reply => [
  200,
  { Results: indexes.map((ModifyIndex) => ({ KV: { ModifyIndex } })) },
]
const ROLLED_BACK: Reply = [409, { Errors: [{ What: 'index is stale' }] }]

async function invoke(f: string, value: Json, replies: Reply[], reads = 'stale') {
  const { node, requests } = await scripted('n1', ...replies)
  const client = consul.open(node, { reads })
  const completion = await client.invoke({ f, value, key: 'k' }, 30_000)
  await client.close()
  return { completion, requests, urls: requests.map(({ url }) => url) }
}

describe('Consul’s client', () => {
  it.each([
    ['consistent', '?consistent', false],
    ['default', '', true],
    ['stale', '?stale', true],
  ])('reads registers and lists with reads=%s', async (reads, query, mayBeOld) => {
    expect(await invoke('read', null, [holds(7, 1)], reads)).toMatchObject({
      completion: { value: [7, 1] },
      urls: [PATH + query],
    })
    expect(await invoke('read-list', null, [[404, '']], reads)).toMatchObject({
      completion: { value: [0, []] },
      urls: [PATH + query],
    })
    expect(consul.readsMayBeOld?.({ reads })).toBe(mayBeOld)
  })

  it('reports the index that the key has after a write, not the one that Consul reports for a skipped write', async () => {
    const { completion, requests } = await invoke('write', 1, [committed(9, 7)])
    expect(requests[0]?.body).toMatchObject([{ KV: { Verb: 'set' } }, { KV: { Verb: 'get' } }])
    expect(completion).toEqual({ type: 'ok', value: [7, 1] })
  })

  it('compares by the index of a consistent read, and reads again if another client came first', async () => {
    const { completion, requests, urls } = await invoke('cas', [1, 2], [holds(7, 1), ROLLED_BACK, holds(8, 3)])
    expect(urls).toEqual([`${PATH}?consistent`, '/v1/txn', `${PATH}?consistent`])
    expect(requests[1]?.body).toMatchObject([{ KV: { Verb: 'cas', Index: 7, Value: btoa('2') } }, {}])
    expect(completion).toEqual({ type: 'ok', value: { applied: false, seen: [8, 3] } })
  })

  it.each<[string, string, Json, Reply[], string]>([
    ['a cas whose first read is lost', 'cas', [1, 2], [], 'fail'],
    ['a cas whose transaction is lost', 'cas', [1, 2], [holds(7, 1)], 'info'],
    ['a cas whose read after a rollback is lost', 'cas', [1, 2], [holds(7, 1), ROLLED_BACK], 'fail'],
    ['an append that is rolled back', 'append', 2, [holds(7, [1]), ROLLED_BACK], 'fail'],
    ['an append that is committed without a result', 'append', 2, [holds(7, [1]), committed()], 'info'],
  ])('reports the outcome of %s', async (_, f, value, replies, type) => {
    expect((await invoke(f, value, replies)).completion.type).toBe(type)
  })

  it.each([
    ['No cluster leader', 'fail'],
    ['rpc error making call: No cluster leader', 'fail'],
    ['rpc error getting client: failed to get conn: dial tcp: connection refused', 'fail'],
    ['rpc error making call: EOF', 'info'],
    ['rpc error making call: leadership lost while committing log', 'info'],
    ['raft is already shutdown', 'info'],
  ])('sends a write once, and reports "%s" as %s', async (message, type) => {
    expect(await invoke('write', 1, [[500, message]])).toMatchObject({ completion: { type }, urls: ['/v1/txn'] })
  })
})
