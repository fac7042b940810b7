import { describe, expect, it } from 'vitest'
import type { ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import { UNREADABLE } from '../../../harness/core/unreadable.ts'
import { ERROR_ROWS } from '../../../systems/etcd/outcomes.ts'
import { all, client, DEADLINE_MS, etcd, lossyProxy, useFakeEtcd } from './etcd-client.ts'
import type { FakeEtcd } from './fake-etcd.ts'

useFakeEtcd()

const READ: ClientRequest = { f: 'read-list', key: 'x', value: null }
const add = (value: number): ClientRequest => ({ f: 'append', key: 'x', value })

/** Starts an append, lets its read succeed, and answers the following transaction according to `script`. */
async function whileAdding(script: FakeEtcd['script'], deadlineMs = DEADLINE_MS): Promise<Completion> {
  const worker = client()
  const read = etcd.nextRequest()
  const adding = worker.invoke(add(7), deadlineMs)
  await read
  etcd.script = script
  return adding
}

describe('a list in etcd', () => {
  it('is empty at revision 0 until the first append', async () => {
    expect(await all([READ])).toEqual([{ type: 'ok', value: [0, []] }])
  })

  it('grows with each append, which returns its revision', async () => {
    expect(await all([add(5), add(7), { ...add(9), key: 'y' }, READ])).toEqual([
      { type: 'ok', value: [2, 5] },
      { type: 'ok', value: [3, 7] },
      { type: 'ok', value: [4, 9] },
      { type: 'ok', value: [3, [5, 7]] },
    ])
  })

  it('is stored under a/ and read in the configured mode, but always linearizably before an append', async () => {
    const worker = client(etcd.target, 'serializable')
    await worker.invoke(add(5), DEADLINE_MS)
    await worker.invoke(READ, DEADLINE_MS)
    expect(etcd.received.Range.map(({ key, serializable }) => [`${key}`, serializable])).toEqual([
      ['a/x', false],
      ['a/x', true],
    ])
    expect(etcd.received.Txn.map(({ success }) => success.length)).toEqual([1])
  })

  it('rejects an append that another append overtook, and keeps only the other one', async () => {
    await all([add(6)])
    // The fake server answers the append's read with the list's earlier, empty state.
    etcd.script = { type: 'message', message: { kvs: [] } }
    expect(await whileAdding({ type: 'answer' })).toMatchObject({ type: 'fail', error: { code: 'COMPARE_FAILED' } })
    expect(await all([READ])).toEqual([{ type: 'ok', value: [2, [6]] }])
  })

  it('is unreadable if it holds a value that no client can have written', async () => {
    const kv = { key: Buffer.from('a/x'), mod_revision: '9', value: Buffer.from('gar') }
    etcd.script = { type: 'message', message: { kvs: [kv] } }
    expect(await all([READ, add(7)])).toMatchObject([
      { type: 'ok', value: [9, [UNREADABLE]] },
      { type: 'fail', value: 7, error: { code: 'MALFORMED_ANSWER' } },
    ])
    expect(etcd.received.Txn).toEqual([])
  })
})

describe('an append to an etcd list', () => {
  it('completes as fail if its initial read fails, because no write was sent', async () => {
    etcd.script = { type: 'error', code: 'UNAVAILABLE', details: 'etcdserver: request timed out' }
    expect(await all([add(7), READ])).toMatchObject([
      { type: 'fail', value: 7 },
      { type: 'fail', value: null },
    ])
    expect(etcd.received.Txn).toEqual([])
  })

  const rows = ERROR_ROWS.filter(({ code, match }) => code !== 'NO_ANSWER' && match === 'whole')
  it.each(rows)(
    'sends its write once and completes as $completion for $code "$text"',
    async ({ code, text, completion }) => {
      expect(await whileAdding({ type: 'error', code, details: text })).toMatchObject({ type: completion, value: 7 })
      expect(etcd.received.Txn).toHaveLength(1)
    },
  )

  it('has an unknown outcome if its write is not answered by the deadline', async () => {
    await all([READ])
    expect(await whileAdding({ type: 'silence' }, 300)).toMatchObject({ type: 'info', value: 7 })
    expect(etcd.received.Txn).toHaveLength(1)
  })

  it('has an unknown outcome if the reply to its write has no header', async () => {
    expect(await whileAdding({ type: 'message', message: {} })).toMatchObject({
      type: 'info',
      error: { code: 'MALFORMED_ANSWER' },
    })
  })

  it('completes as fail if the connection is lost during its initial read', async () => {
    const proxy = await lossyProxy()
    const worker = client(proxy.address)
    await worker.invoke(READ, DEADLINE_MS)
    proxy.hold('answers')
    const carriedOut = etcd.nextRequest()
    const lost = worker.invoke(add(7), DEADLINE_MS)
    await carriedOut
    proxy.cut()
    expect(await lost).toMatchObject({ type: 'fail', value: 7 })
    expect(etcd.received.Txn).toEqual([])
  })
})
