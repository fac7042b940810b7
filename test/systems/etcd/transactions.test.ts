import { describe, expect, it } from 'vitest'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { UNREADABLE } from '../../../harness/core/unreadable.ts'
import { ERROR_ROWS } from '../../../systems/etcd/outcomes.ts'
import { etcdRaftLog } from '../../../systems/etcd/wal/read-wal.ts'
import { all, client, DEADLINE_MS, etcd, useFakeEtcd } from './etcd-client.ts'
import type { Script } from './fake-etcd.ts'

useFakeEtcd()

const TIMED_OUT: Script = { type: 'error', code: 'UNAVAILABLE', details: 'etcdserver: request timed out' }

function statements(text: string) {
  return text.split(', ').map((each) => {
    const [f = '', key, value = 'null'] = each.split(' ')
    return [f, Number(key), JSON.parse(value)]
  })
}

const request = (text: string): ClientRequest => ({ f: 'transaction', value: statements(text) })
const ask = (text: string) => client().invoke(request(text), DEADLINE_MS)

/** Runs a transaction whose second request, the commit, is answered according to `script`. */
async function withCommit(text: string, script: Script) {
  const read = etcd.nextRequest()
  const answer = ask(text)
  await read
  etcd.script = script
  return answer
}

describe('an etcd transaction', () => {
  it.each([
    ['w 1 5', 'r 1, w 1 6, r 1, w 1 7, r 1, r 2', 'r 1 5, w 1 6, r 1 6, w 1 7, r 1 7, r 2'],
    ['append 1 5', 'append 1 6, r 1, append 1 7, r 1', 'append 1 6, r 1 [5,6], append 1 7, r 1 [5,6,7]'],
    ['inc 1 -5', 'r 1, inc 1 5, r 1', 'r 1 -5, inc 1 5, r 1 0'],
  ])('after "%s" runs the statements "%s" with a single put', async (before, asked, answered) => {
    const [, answer] = await all([request(before), request(asked)])
    expect(answer).toEqual({ type: 'ok', value: statements(answered) })
    expect(etcd.received.Txn.at(-1)?.success.filter((op) => 'request_put' in op)).toHaveLength(1)
  })

  it('fails and writes nothing if a key changed after it was read', async () => {
    await ask('append 2 5')
    const absent = { response_range: { kvs: [] } }
    etcd.script = { type: 'message', message: { succeeded: true, responses: [absent, absent] } }
    const answer = await withCommit('append 1 6, append 2 6', { type: 'answer' })
    expect(answer).toMatchObject({ type: 'fail', error: { code: 'COMPARE_FAILED' } })
    expect((await ask('r 1, r 2')).value).toEqual(statements('r 1, r 2 [5]'))
  })

  it.each([
    ['r 1', 'fail'],
    ['append 1 1', 'fail'],
    ['r 1, w 1 1', 'info'],
  ])('with the statements "%s" completes as %s if its first request times out', async (text, type) => {
    etcd.script = TIMED_OUT
    expect((await ask(text)).type).toBe(type)
    expect(etcd.received.Txn).toHaveLength(1)
  })

  it.each(ERROR_ROWS.filter(({ match }) => match === 'whole'))(
    'completes as $completion if its commit gets the error $text',
    async ({ code, text, completion }) => {
      expect((await withCommit('inc 1 1', { type: 'error', code, details: text })).type).toBe(completion)
    },
  )

  it('has an unknown outcome if the reply to its commit is empty', async () => {
    expect((await withCommit('inc 1 1', { type: 'message', message: {} })).type).toBe('info')
  })

  it('reads corrupt bytes as unreadable, and adds nothing to them', async () => {
    const kvs = [{ key: Buffer.from('t/1'), mod_revision: '9', value: Buffer.from('[1,"x"]') }]
    const message = { header: { revision: '9' }, succeeded: true, responses: [{ response_range: { kvs } }] }
    etcd.script = { type: 'message', message }
    expect(await ask('r 1')).toEqual({ type: 'ok', value: [['r', 1, UNREADABLE]] })
    expect(await ask('inc 1 1')).toMatchObject({ type: 'fail', error: { code: 'MALFORMED_ANSWER' } })
  })

  it('uses serializable reads under reads=serializable only if it writes nothing', async () => {
    const worker = client(etcd.target, 'serializable')
    for (const text of ['r 1', 'inc 1 1']) await worker.invoke(request(text), DEADLINE_MS)
    const ops = etcd.received.Txn.flatMap(({ success }) => success)
    expect(ops.flatMap((op) => ('request_range' in op ? [op.request_range.serializable] : []))).toEqual([true, false])
  })

  it('is identified in the Raft log by its last write, unless it contains a comparison', () => {
    const logged = ['w 1 5, w 1 6, r 2', 'r 1', 'append 1 5, w 2 1'].map((text) => etcdRaftLog.logged(request(text)))
    expect(logged).toEqual([{ key: 't/1', value: '6' }, undefined, undefined])
  })
})
