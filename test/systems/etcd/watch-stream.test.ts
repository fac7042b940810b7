import { expect, it } from 'vitest'
import type { StreamRequest } from '../../../harness/core/watch.ts'
import { client, DEADLINE_MS, etcd, useFakeEtcd } from './etcd-client.ts'

useFakeEtcd()

const kv = (revision: number, value = '') => ({
  key: Buffer.from('w/k'),
  mod_revision: revision,
  value: Buffer.from(value),
})
const stream = (value: Omit<StreamRequest, 'ms'>) =>
  client().invoke({ f: 'watch-stream', value: { ...value, ms: DEADLINE_MS } }, DEADLINE_MS)

it('a watch stream sends its options, and records fragments, deletes and unexpected values as received', async () => {
  etcd.watched = [
    { watch_id: 1, fragment: true, events: [{ kv: kv(5, '7   '), prev_kv: kv(2, 'junk') }] },
    { watch_id: 1, events: [{ type: 'DELETE', kv: kv(4) }] },
    { watch_id: 1, canceled: true, compact_revision: 9 },
  ]
  const { value } = await stream({
    watches: [{ key: 'k', prefix: true, start: 3, only: 'put', previous: true, fragments: true, progress: true }],
    until: 5,
  })
  const messages = [
    { events: [[5, 'k', 7, [2, 'junk']]], more: true },
    { events: [[4, 'k', null, null]] },
    { compacted: 9 },
  ]
  expect(value).toEqual({ watches: [{ created: 1, messages }] })
  expect(etcd.received.Watch[0]?.create_request).toMatchObject({
    range_end: Buffer.from('w/l'),
    start_revision: '3',
    filters: ['NODELETE'],
    prev_kv: true,
    fragment: true,
    progress_notify: true,
  })
})

it('a watch stream requests progress once all watches exist, and records the reply for each watch', async () => {
  const { value } = await stream({
    watches: [
      { key: 'a', start: 0 },
      { key: 'b', start: 0, createAfterMs: 50 },
    ],
    until: 1,
    progressEveryMs: DEADLINE_MS,
  })
  const watched = { created: 1, messages: [{ sent: 'progress' }, { progress: 1 }] }
  expect(value).toEqual({ watches: [watched, watched] })
})

it('a watch stream cancels a watch after the given time', async () => {
  const { value } = await stream({ watches: [{ key: 'a', start: 0, cancelAfterMs: 1 }] })
  expect(value).toEqual({ watches: [{ created: 1, messages: [{ sent: 'cancel' }, { canceled: '' }] }] })
})

it('a watch stream that breaks keeps what it received, and fails only if no watch was created', async () => {
  const request = { watches: [{ key: 'a', start: 0 }], progressEveryMs: 5 }
  const open = stream(request)
  await expect.poll(() => etcd.received.Watch.length, { timeout: DEADLINE_MS }).toBeGreaterThan(1)
  etcd.script = { type: 'error', code: 'UNAVAILABLE', details: 'gone' }
  expect(await open).toMatchObject({ type: 'ok', value: { broken: 'UNAVAILABLE: gone', watches: [{ created: 1 }] } })
  expect(await stream(request)).toMatchObject({ type: 'fail', error: { code: 'UNAVAILABLE' } })
})
