import { createServer } from 'node:net'
import { describe, expect, it } from 'vitest'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { UNREADABLE } from '../../../harness/core/unreadable.ts'
import { ERROR_ROWS } from '../../../systems/etcd/outcomes.ts'
import { all, client, closeLater, DEADLINE_MS, etcd, lossyProxy, useFakeEtcd } from './etcd-client.ts'

useFakeEtcd()

const READ: ClientRequest = { f: 'read', key: 'x', value: null }
const WRITE: ClientRequest = { f: 'write', key: 'x', value: 7 }
const CAS: ClientRequest = { f: 'cas', key: 'x', value: [7, 8] }

describe('the etcd client', () => {
  it('reads a register that was never written as [0, null]', async () => {
    expect(await all([READ])).toEqual([{ type: 'ok', value: [0, null] }])
  })

  it('returns the revision of a write, and reads it back with the value', async () => {
    expect(await all([WRITE, { ...WRITE, key: 'y' }, READ])).toEqual([
      { type: 'ok', value: [2, 7] },
      { type: 'ok', value: [3, 7] },
      { type: 'ok', value: [2, 7] },
    ])
  })

  it('returns the new revision of a successful compare-and-set', async () => {
    expect(await all([WRITE, CAS, READ])).toEqual([
      { type: 'ok', value: [2, 7] },
      { type: 'ok', value: { applied: true, revision: 3 } },
      { type: 'ok', value: [3, 8] },
    ])
  })

  it('reports a refused compare-and-set as ok, with the value that it saw', async () => {
    expect(await all([CAS, { ...WRITE, value: 5 }, CAS])).toEqual([
      { type: 'ok', value: { applied: false, seen: [0, null] } },
      { type: 'ok', value: [2, 5] },
      { type: 'ok', value: { applied: false, seen: [2, 5] } },
    ])
  })

  it('stores its keys under r/, and reads linearizably unless set to serializable', async () => {
    await client().invoke(READ, DEADLINE_MS)
    await client(etcd.target, 'serializable').invoke(READ, DEADLINE_MS)
    expect(etcd.received.Range.map(({ key, serializable }) => [key.toString(), serializable])).toEqual([
      ['r/x', false],
      ['r/x', true],
    ])
  })

  it('never uses a serializable read inside a compare-and-set', async () => {
    await client(etcd.target, 'serializable').invoke(CAS, DEADLINE_MS)
    expect(etcd.received.Txn[0]?.failure).toMatchObject([{ request_range: { serializable: false } }])
  })

  it.each([
    ['9', 'gar', [9, UNREADABLE]],
    ['0', '7', [UNREADABLE, UNREADABLE]],
  ])('reports a key with the revision %s and the bytes %s as unreadable', async (mod_revision, text, value) => {
    etcd.script = message({ kvs: [{ key: Buffer.from('r/x'), mod_revision, value: Buffer.from(text) }] })
    expect(await all([READ])).toEqual([{ type: 'ok', value }])
  })

  it.each([
    ['without a header', {}],
    ['with a revision beyond 2^53', { header: { revision: '9007199254740993', member_id: '1', raft_term: '1' } }],
    ['with revision 0', { header: { revision: '0', member_id: '1', raft_term: '1' } }],
  ])('reports an unknown outcome for a write whose reply comes %s', async (_, answer) => {
    etcd.script = message(answer)
    expect(await all([WRITE])).toMatchObject([{ type: 'info', value: 7, error: { code: 'MALFORMED_ANSWER' } }])
  })

  it('throws for a function that it does not support', async () => {
    await expect(client().invoke({ f: 'enqueue', key: 'x', value: 1 }, DEADLINE_MS)).rejects.toThrow('functions')
  })
})

describe('the etcd client, when the server returns an error,', () => {
  const answered = ERROR_ROWS.filter(({ code }) => !['NO_ANSWER', 'NO_LOGIN'].includes(code)).map((row) => ({
    ...row,
    details: row.match === 'whole' ? row.text : `${row.text}${row.text === '' ? 'x' : ' x'}`,
  }))

  it.each(answered)('sends a write once and completes it as $completion for $code "$details"', async (row) => {
    etcd.script = { type: 'error', code: row.code, details: row.details }
    const completion = await client().invoke(WRITE, DEADLINE_MS)
    expect(completion).toEqual({ type: row.completion, value: 7, error: { code: row.code, message: row.details } })
    expect(etcd.received.Put).toHaveLength(1)
  })

  it('classifies a compare-and-set like a write, and a read always as fail', async () => {
    etcd.script = { type: 'error', code: 'UNAVAILABLE', details: 'etcdserver: leader changed' }
    expect(await all([CAS, READ])).toMatchObject([
      { type: 'info', value: [7, 8] },
      { type: 'fail', value: null },
    ])
    etcd.script = { type: 'error', code: 'UNKNOWN', details: 'etcdserver: too many requests' }
    expect(await all([CAS])).toMatchObject([{ type: 'fail' }])
  })
})

describe('the etcd client on a lossy network', () => {
  it('sends a write once, and reports an unknown outcome if the reply is lost with the connection', async () => {
    const proxy = await lossyProxy()
    const worker = client(proxy.address)
    expect(await worker.invoke({ ...WRITE, value: 6 }, DEADLINE_MS)).toMatchObject({ type: 'ok' })
    proxy.hold('answers')
    const carriedOut = etcd.nextRequest()
    const lost = worker.invoke(WRITE, DEADLINE_MS)
    await carriedOut
    proxy.cut()
    expect(await lost).toMatchObject({ type: 'info', value: 7, error: { code: 'UNAVAILABLE' } })
    expect(await worker.invoke(READ, DEADLINE_MS)).toEqual({ type: 'ok', value: [3, 7] })
    expect(etcd.received.Put).toHaveLength(2)
  })

  it('reports a read as failed if its reply is lost', async () => {
    const proxy = await lossyProxy()
    const worker = client(proxy.address)
    await worker.invoke(READ, DEADLINE_MS)
    proxy.hold('answers')
    const carriedOut = etcd.nextRequest()
    const lost = worker.invoke(READ, DEADLINE_MS)
    await carriedOut
    proxy.cut()
    expect(await lost).toMatchObject({ type: 'fail', value: null })
  })

  it('reports an unknown outcome at the deadline if a write is dropped on an open connection', async () => {
    const proxy = await lossyProxy()
    const worker = client(proxy.address)
    await worker.invoke(WRITE, DEADLINE_MS)
    proxy.hold('both')
    expect(await worker.invoke(WRITE, 200)).toMatchObject({ type: 'info', error: { code: 'DEADLINE_EXCEEDED' } })
    expect(etcd.received.Put).toHaveLength(1)
  })

  it('reports an unknown outcome for a write that the server received but never answered', async () => {
    const worker = client()
    await worker.invoke(READ, DEADLINE_MS)
    etcd.script = { type: 'silence' }
    expect(await worker.invoke(WRITE, 200)).toMatchObject({ type: 'info', value: 7 })
    expect(etcd.received.Put).toHaveLength(1)
  })

  it('reports a write as failed if the connection was refused', async () => {
    const port = await refusingPort()
    const completion = await client(`127.0.0.1:${port}`).invoke(WRITE, DEADLINE_MS)
    expect(completion).toMatchObject({ type: 'fail', value: 7, error: { code: 'UNAVAILABLE' } })
    expect(completion.error?.message).toMatch(/^No connection established/)
  })

  it('reports a write as failed if no connection was established by the deadline', async () => {
    // This server accepts connections but never speaks HTTP/2, so the gRPC channel keeps connecting, as it would to a
    // dead address.
    const mute = createServer(() => {})
    await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve))
    closeLater(() => {
      mute.close()
    })
    const address = mute.address()
    const port = typeof address === 'object' && address !== null ? address.port : 0
    const completion = await client(`127.0.0.1:${port}`).invoke(WRITE, 200)
    expect(completion).toMatchObject({ type: 'fail', error: { code: 'DEADLINE_EXCEEDED' } })
    expect(completion.error?.message).toContain('Waiting for LB pick')
  })

  it('reconnects by itself after the connection was cut', async () => {
    const proxy = await lossyProxy()
    const worker = client(proxy.address)
    await worker.invoke(WRITE, DEADLINE_MS)
    proxy.cut()
    let completion = await worker.invoke(READ, DEADLINE_MS)
    while (completion.type !== 'ok') completion = await worker.invoke(READ, DEADLINE_MS)
    expect(completion.value).toEqual([2, 7])
    expect(proxy.accepted()).toBe(2)
  })

  it('ends its pending operations when it is closed', async () => {
    const worker = client()
    etcd.script = { type: 'silence' }
    const carriedOut = etcd.nextRequest()
    const pending = worker.invoke(WRITE, DEADLINE_MS)
    await carriedOut
    await worker.close()
    expect(await pending).toMatchObject({ type: 'info', error: { code: 'CANCELLED' } })
  })
})

function message(answer: object) {
  return { type: 'message', message: answer } as const
}

/** Returns a loopback port on which nothing listens, by opening and closing one. */
async function refusingPort(): Promise<number> {
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  await new Promise<void>((resolve) => server.close(() => resolve()))
  if (address === null || typeof address === 'string') throw new Error('no port')
  return address.port
}
