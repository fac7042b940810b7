import { Etcd3 } from 'etcd3'
import { cluster } from 'ordeal'
import { test } from 'vitest'

test('a node that is cut off serves no old flag', { timeout: 600_000 }, async (t) => {
  await using etcd = await cluster('etcd', { signal: t.signal })
  const follower = await etcd.choose('follower')
  const writer = new Etcd3({ hosts: etcd.endpoint(await etcd.leader()) })
  const reader = new Etcd3({ hosts: etcd.endpoint(follower) })
  const flag = etcd.register('flag', { timeout: '2s' })
  const put = (value) => writer.put('flag').value(value)
  // The mistake is serializable: true. The fix is false.
  const get = async () => (await reader.kv.range({ key: Buffer.from('flag'), serializable: true })).kvs[0]?.value
  await flag.write('off', put)
  await flag.read(get)
  await etcd.isolate(follower)
  await flag.write('on', put)
  await flag.read(get)
  await etcd.heal()
  while (!((await flag.write('off', put)) && (await flag.read(get)))) await etcd.wait('1s')
  await etcd.check({ within: '3s' }).finally(() => [writer.close(), reader.close()])
})
