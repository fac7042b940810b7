import { describe, expect, it } from 'vitest'
import { backlog, leftovers } from '../../../../systems/kafka/service/leftovers.ts'

/** Every topic has one partition with three records. Each group lists its topics, with null where it has not committed. */
function service({ groups = [], written = [], headers = {}, unread = 0 }) {
  const topics = new Set(['orders', 'invoices', 'foreign', ...written])
  const committed = (group) =>
    Object.entries(group)
      .filter(([, offset]) => offset !== null)
      .map(([name, offset]) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: BigInt(offset) }] }))
  const cluster = {
    partitions: async () => [...topics].map((topic) => ({ topic, partitionIndex: 0 })),
    atCoordinator: async (_, id) => ({ groups: [{ topics: committed(groups[id]) }] }),
    read: async (_, from) => ({ messages: Array(3 - from).fill({ headers }), unread }),
  }
  const traffic = {
    groups: new Map(groups.map((group, id) => [id, { topics: new Set(Object.keys(group)) }])),
    written: new Set(['invoices', ...written]),
  }
  return { cluster, traffic, from: 'orders', to: 'invoices' }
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
    ['do not take deadlines for dead letters', beside('deadlines'), ['3 other'], 0],
  ])('%s', async (_, state, expected, count) => {
    expect((await leftovers(service(state))).map(({ kind, messages }) => `${messages.length} ${kind}`)).toEqual(
      expected,
    )
    expect(await backlog(service(state))).toBe(count)
  })

  it('are unknown while an open transaction hides records', async () => {
    const hidden = service({ groups: [{ orders: 3 }], unread: 2 })
    await expect(leftovers(hidden)).rejects.toThrow('the topic orders cannot be read to its end yet')
    expect(await backlog(hidden)).toBe(2)
  })
})
