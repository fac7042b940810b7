/** Checks the counts and the leftovers of a service, with a broker in memory. test/containers/runtime/topic-views.ts has a real one. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { bindings, exchanges, queuesWithPolicies, queueTotals } from '../../../systems/rabbitmq/management.ts'
import { Usage } from '../../../systems/rabbitmq/service/usage.ts'
import { serviceView } from '../../../systems/rabbitmq/service/view.ts'

/** Each classic queue has `ready` bodies, and `held` messages that a consumer has not acknowledged. The service consumes 'in'. */
function broker(queues, used = []) {
  const reports = Object.entries(queues).map(([name, { ready = '', held = 0, ...more }]) => {
    return { name, type: 'classic', messages: ready.length + held, ...more }
  })
  const answers = new Map([
    [queuesWithPolicies, reports],
    [queueTotals, reports],
    [bindings, []],
    [exchanges, []],
  ])
  const open = new Set()
  const checkQueue = async (name) => ({ messageCount: 0, consumerCount: queues[name].consumers ?? 0 })
  function connection({ name }) {
    const { ready = '', connectMs = 0, refuses } = queues[name]
    const bodies = [...ready]
    const get = async () => bodies.length > 0 && { content: Buffer.from(bodies.shift()), properties: {} }
    async function channel() {
      await new Promise((resolve) => setTimeout(resolve, connectMs))
      if (refuses) throw new Error('connection refused')
      open.add(name)
      return { channel: { get }, lost: new Promise(() => {}) }
    }
    return { channel, close: async () => open.delete(name) }
  }
  const nodes = {
    ask: async (query) => answers.get(query),
    use: (work) => work({ channel: { checkQueue } }),
    connection,
    host: '127.0.0.1',
  }
  const usage = new Usage({ kind: 'queue', name: 'in' }, [], async () => true)
  for (const name of used) usage.use('queue', name)
  return { ...serviceView(nodes, usage), open }
}

const deadLettersTo = (queue) => ({ 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': queue })

describe("the view of a service's queues", () => {
  beforeEach(
    () =>
      void vi
        .useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
        .setTimerTickMode('nextTimerAsync'),
  )
  afterEach(() => vi.useRealTimers())

  it("has its inputs and dead letters, but not another consumer's queue, and gives all back", async () => {
    const queues = {
      in: { ready: 'ab', arguments: deadLettersTo('bin') },
      bin: { ready: 'c' },
      audit: { ready: 'd', consumers: 1 },
    }
    const { backlog, leftovers, open } = broker(queues, ['audit'])
    expect(await backlog()).toBe(2)
    const found = (await leftovers()).map(
      ({ place, kind, messages }) => `${place} ${kind} ${messages.map(({ body }) => body)}`,
    )
    expect(found).toEqual(['the queue in due a,b', 'the queue bin dead c'])
    expect(open).toEqual(new Set())
  })

  it('counts an input that is not acknowledged, and proves no loss meanwhile', async () => {
    const { backlog, leftovers, open } = broker({ in: { ready: 'a', held: 1 } })
    expect(await backlog()).toBe(2)
    await expect(leftovers()).rejects.toThrow('consumers still hold or await 1 message')
    expect(open).toEqual(new Set())
  })

  it('leaves every queue if one of them cannot be read', async () => {
    const { leftovers, open } = broker({
      in: { refuses: true, arguments: deadLettersTo('bin') },
      bin: { ready: 'c', connectMs: 500 },
    })
    await expect(leftovers()).rejects.toThrow('connection refused')
    await vi.advanceTimersByTimeAsync(1_000)
    expect(open).toEqual(new Set())
  })
})
