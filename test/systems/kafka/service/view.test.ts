import { describe, expect, it } from 'vitest'
import { serviceView } from '../../../../systems/kafka/service/view.ts'

/** Every topic has one partition with three records. Each group lists its topics, with null where it has not committed. */
function service({
  groups = [],
  written = [],
  headers = {},
  unread = 0,
  lastGone = -1,
  isrNodes = [1],
  unseen = [],
  takesRequests = false,
}) {
  const topics = new Set(['orders', 'invoices', 'foreign', ...written, ...unseen])
  const all = [...topics].map((topic) => ({ topic, partitionIndex: 0, isrNodes, replicaNodes: [1] }))
  const committed = (group) =>
    Object.entries(group)
      .filter(([, offset]) => offset !== null)
      .map(([name, offset]) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: BigInt(offset) }] }))
  const cluster = {
    partitions: async () => all,
    agreedPartitions: async (choose) => all.filter(({ topic }) => choose(all).includes(topic)),
    firstOffsetSince: async () => 0,
    atCoordinator: async (_, id) => ({ groups: [{ topics: committed(groups[id]) }] }),
    read: async (_, from) => {
      const offsets = [0, 1, 2].slice(from)
      return { messages: offsets.map(() => ({ headers })), offsets, start: 0, next: 3, unread, lastGone }
    },
  }
  const traffic = {
    groups: new Map(groups.map((group, id) => [id, { topics: new Set(Object.keys(group)) }])),
    written: new Set(['invoices', ...written]),
  }
  return serviceView(cluster, traffic, takesRequests ? undefined : 'orders', ['invoices'])
}

const beside = (topic, offset, headers = {}) => ({
  groups: [{ orders: 3 }, offset === undefined ? {} : { [topic]: offset }],
  written: [topic],
  headers,
})
const DEAD = { 'kafka_dlt-original-topic': 'orders' }

describe('the leftovers of a Kafka service', () => {
  it.each([
    ['are all inputs if it has no group', {}, ['3 due'], 3],
    ["leave out its results and other services' topics", { groups: [{ orders: 3 }] }, [], 0],
    ['begin at the slowest group', { groups: [{ orders: 3 }, { orders: 1 }] }, ['2 due'], 2],
    ['wait for a group that has never committed', { groups: [{ orders: 3 }, { orders: null }] }, ['3 due'], 3],
    ['include retries, even with the headers of dead letters', beside('orders-retry', 2, DEAD), ['1 due'], 1],
    ['include dead letters that a handler has consumed', beside('orders.DLT', 3), ['3 dead'], 0],
    ['show dead letters by a name in camel case', beside('billingDeadLetters'), ['3 dead'], 0],
    ['show dead letters by their headers', beside('failed', undefined, DEAD), ['3 dead'], 0],
    [
      'include dead letters that another program has written',
      { groups: [{ orders: 3 }], unseen: ['orders.DLT'] },
      ['3 dead'],
      0,
    ],
    ['do not count the events of a service that takes requests', { takesRequests: true }, [], 0],
    ['do not take deadlines for dead letters', beside('deadlines'), ['3 other'], 0],
  ])('%s', async (_, state, expected, count) => {
    expect((await service(state).leftovers()).map(({ kind, messages }) => `${messages.length} ${kind}`)).toEqual(
      expected,
    )
    expect(await service(state).backlog()).toBe(count)
  })

  it('are unknown while an open transaction hides records', async () => {
    const hidden = service({ groups: [{ orders: 3 }], unread: 2 })
    await expect(hidden.leftovers()).rejects.toThrow('partition 0 of orders gives no record at offset 3')
    expect(await hidden.backlog()).toBe(2)
  })

  it.each([
    ['compaction has removed an input', { lastGone: 1 }, 'compaction has removed records'],
    ['a replica is behind', { isrNodes: [] }, 'not all replicas'],
  ])('are unknown if %s', (_, state, why) => expect(service(state).leftovers()).rejects.toThrow(why))
})
