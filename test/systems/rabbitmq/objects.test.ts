import { describe, expect, it } from 'vitest'
import { DURABLE_KINDS } from '../../../systems/rabbitmq/topology/durable-objects.ts'

/** The queue confirms each message, and its gets return these contents. */
function readQueue(gets) {
  const channel = {
    checkQueue: async () => {},
    on() {},
    off() {},
    publish: (...args) => args.at(-1)(),
    get: async () => gets.shift() ?? false,
  }
  return DURABLE_KINDS.queue.read({ channel, name: 'k1', settings: {} }, [])
}

describe("the final read of one of RabbitMQ's queues", () => {
  it('waits for its own message, which another reader may hold', async () => {
    expect(await readQueue([{ content: '7' }, false, { content: '0' }])).toEqual({ exists: true, contents: [7] })
  })

  it('fails if the queue drops that message', async () => {
    await expect(readQueue([])).rejects.toThrow('confirmed a message, but did not deliver it')
  })
})
