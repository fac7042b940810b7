import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { Json } from '../../../harness/core/json.ts'
import { withHolders } from '../../../harness/runtime/holders/with-holders.ts'

const LOCK = { token: 7, ttlMs: 30, handle: 'key' }
const WAIT = { timeout: 20_000 }
let nowMs = 0
let cluster: AsyncCluster

beforeEach(() => {
  nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
})
afterEach(async () => {
  await cluster.stop()
  vi.restoreAllMocks()
})

/**
 * Starts a fake lock service on one node. Only its first client gets `answer`, and later clients find the lock taken.
 */
function start(answer: (request: ClientRequest) => Json) {
  const requests: ClientRequest[] = []
  let clients = 0
  const open = () => {
    const isFirst = clients++ === 0
    const invoke = async (request: ClientRequest) => {
      requests.push(request)
      return { type: 'ok', value: isFirst ? answer(request) : { token: null } }
    }
    return { invoke, close: async () => {} }
  }
  cluster = withHolders({ open, ports: { perform: async () => {} }, stop: async () => {} } as unknown as AsyncCluster, [
    'n1',
  ])
  return requests
}

const ask = (f: string, value: Json = null, deadlineMs = 20_000) => cluster.open('n1').invoke({ f, value }, deadlineMs)
const fault = (what: 'kill' | 'power' | 'start' | 'pause' | 'resume') =>
  cluster.ports.perform({ port: 'process', do: what, nodes: ['n1'] })
const untilLeader = (leader: string | undefined) => expect.poll(() => cluster.leader?.(), WAIT).toBe(leader)

it('a lock holder counts its lease from when it sent the request', async () => {
  start(() => {
    nowMs = 20
    return LOCK
  })
  await sleep(0)
  expect(await ask('leads')).toMatchObject({ value: { token: 7, validMs: 10 } })
})

it('a paused lock holder does not renew its lease, and finishes its pending write when it resumes', async () => {
  const requests = start(() => LOCK)
  await expect.poll(() => requests.at(-1), WAIT).toEqual({ f: 'renew', value: 7 })
  await fault('pause')
  const { length } = requests
  expect(await ask('leads', null, 100)).toMatchObject({ type: 'info' })
  expect(requests).toHaveLength(length)
  const write = ask('act', 7)
  nowMs = 1_000
  await fault('resume')
  expect(await write).toEqual({ type: 'ok', value: 7 })
  expect(await ask('leads')).toMatchObject({ value: { token: null } })
  await ask('commit', { token: 7, value: 1 })
  expect(requests).toContainEqual({ f: 'commit', value: { token: 7, value: 1, handle: 'key' } })
})

it.each(['kill', 'power'] as const)('a lock holder dies at %s, and restarts without its old token', async (end) => {
  start(() => LOCK)
  await untilLeader('n1')
  await fault(end)
  expect(await ask('act', 7)).toMatchObject({ type: 'fail' })
  await fault('start')
  expect(await ask('act', 7)).toEqual({ type: 'ok', value: null })
})

it('a lock holder stops leading when a renewal is refused', async () => {
  let answer: Json = LOCK
  start(() => answer)
  await untilLeader('n1')
  answer = { token: null }
  await untilLeader(undefined)
})

it('a lock that is granted without a TTL ends the run with an error that quotes the answer', async () => {
  start(() => ({ token: 7 }))
  await sleep(0)
  await expect(ask('leads')).rejects.toThrow(`'campaign' returned {"token":7}`)
})

it('names the holder of the highest token as the leader, and passes the watch of its cluster on', async () => {
  const open = (node) => ({
    invoke: async () => ({ type: 'ok', value: { ...LOCK, token: node === 'n1' ? 7 : 8 } }),
    close: async () => {},
  })
  const watch = () => true
  cluster = withHolders({ open, watch, ports: {}, stop: async () => {} } as unknown as AsyncCluster, ['n1', 'n2'])
  await expect.poll(async () => (await ask('leads')).value.token, WAIT).toBe(7)
  await untilLeader('n2')
  expect(cluster.watch).toBe(watch)
})
