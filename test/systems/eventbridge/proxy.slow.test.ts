import { once } from 'node:events'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Dice } from '../../../systems/eventbridge/image/dice.ts'
import { inputOf } from '../../../systems/eventbridge/image/event.ts'
import { CHANCES } from '../../../systems/eventbridge/image/protocol.ts'
import { proxyServer } from '../../../systems/eventbridge/image/proxy.ts'

const arn = (queue) => `arn:aws:sqs:us-east-1:123456789012:${queue}`
const RULE = 'arn:aws:events:us-east-1:123456789012:rule/billing'
const route = (target = {}) => ({ rule: RULE, target: { Arn: arn('main'), ...target } })
const ARCHIVE = { rule: RULE.replace('billing', 'Events-Archive-all'), target: { Arn: 'arn:aws:events:us-east-1:::' } }
const DEAD_LETTERS = { DeadLetterConfig: { Arn: arn('dead') } }
const TEN = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]

/** Does what serve.py makes moto do. Every event has the same routes, and a receive takes all messages for good. */
function fakeMoto(routes) {
  const queues = { main: [], dead: [], 'main.fifo': [] }
  const calls = []
  let ids = 0
  const answers = {
    PutEvents: ({ Entries }) => ({
      Entries: Entries.map(({ Detail }) => (Detail ? { EventId: `id-${++ids}` } : { ErrorCode: 'InvalidArgument' })),
    }),
    ReceiveMessage: ({ QueueUrl }) => ({ Messages: queues[QueueUrl].splice(0) }),
  }
  const upstream = {
    async call(headers, body) {
      const operation = headers['x-amz-target'].split('.')[1]
      calls.push({ operation, ...JSON.parse(body) })
      if (body.includes('"EventBusName":"missing"')) return { status: 400, headers: {}, body: '{}' }
      return { status: 200, headers: {}, body: JSON.stringify(answers[operation]?.(JSON.parse(body)) ?? {}) }
    },
    route: async (events) =>
      events.map(({ bus, text }) =>
        bus === 'missing' ? null : routes.filter((each) => each !== ARCHIVE || !text.includes('replay-name')),
      ),
    send: async (messages) =>
      messages.map((message) => (queues[message.queue.split(':').at(-1)]?.push(message) ? null : 'no such queue')),
    queues: async () =>
      Object.entries(queues).map(([name, { length }]) => ({ name, messages: length, waitSeconds: 0 })),
  }
  return { upstream, queues, calls }
}

async function started(chances, routes = [route()], seed = '1') {
  const { upstream, queues, calls } = fakeMoto(routes)
  const server = proxyServer(upstream, new Dice(seed, chances)).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  const url = `http://127.0.0.1:${server.address().port}`
  const ask = async (path) => (await fetch(`${url}/ordeal/${path}`)).json()
  const call = async (target, parameters, service = target.startsWith('AWSEvents') ? 'events' : 'sqs') => {
    const authorization = `AWS4-HMAC-SHA256 Credential=dummy/20260101/us-east-1/${service}/aws4_request, Signature=0`
    const headers = { authorization, 'x-amz-target': target }
    const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(parameters) })
    return { status: response.status, ...(await response.json()) }
  }
  const put = (numbers, more = (_) => ({})) =>
    call('AWSEvents.PutEvents', { Entries: numbers.map((n) => ({ Source: 's', Detail: `{"n":${n}}`, ...more(n) })) })
  const events = (queue = 'main') => queues[queue].map(({ body }) => JSON.parse(body))
  const numbers = (queue = 'main') => events(queue).map(({ detail }) => detail.n)
  /** Returns the journal's lines of one kind, after the held deliveries were made. */
  const settled = async (what) => {
    await ask('calm')
    return (await ask('report')).journal.filter((line) => line.what === what)
  }
  await ask('begin')
  return { ask, call, put, events, numbers, settled, queues, calls }
}

describe('the stand-in for EventBridge', () => {
  it('delivers each event at once, once and in order when it is calm, whatever its chances are', async () => {
    const always = Object.fromEntries(Object.keys(CHANCES).map((name) => [name, 1]))
    const { ask, put, numbers, events } = await started(always, [route(), ARCHIVE])
    await ask('calm')
    expect(await put(TEN)).toMatchObject({ status: 200, FailedEntryCount: 0 })
    expect(numbers()).toEqual(TEN)
    expect(events()[0]).toMatchObject({ version: '0', id: 'id-1', source: 's', region: 'us-east-1' })
  })

  it('fails some entries inside status 200, and delivers exactly the others', async () => {
    const { put, numbers, settled } = await started({ 'failed-entries': 0.5 })
    const { status, FailedEntryCount, Entries } = await put(TEN)
    const accepted = TEN.filter((_, i) => Entries[i].EventId)
    expect([status, FailedEntryCount]).toEqual([200, 10 - accepted.length])
    expect(new Set(Entries.map(({ ErrorCode }) => ErrorCode))).toEqual(
      new Set([undefined, 'InternalFailure', 'ThrottlingException']),
    )
    expect(await settled('failed-entry')).toHaveLength(FailedEntryCount)
    expect(numbers()).toEqual(accepted)
  })

  it('reports what was published while it misbehaved, and how often each enabled behaviour hit', async () => {
    const { ask, put } = await started({ duplicates: 1, replays: 1 })
    await put([1, 2])
    await ask('calm')
    await put([3])
    const { published, hits } = await ask('report')
    expect([published, hits]).toEqual([2, { duplicates: 2, replays: 0 }])
  })

  it('fails the same entries for the same seed, and others for another', async () => {
    const failed = async (seed) => (await (await started({ 'failed-entries': 0.5 }, [], seed)).put(TEN)).Entries
    expect(await failed('1')).toEqual(await failed('1'))
    expect(await failed('1')).not.toEqual(await failed('2'))
  })

  it('accepts an entry for a bus that does not exist, and drops only that event', async () => {
    const { put, numbers, settled } = await started({})
    const answer = await put([1, 2], (n) => (n === 1 ? { EventBusName: 'missing' } : {}))
    expect(answer).toMatchObject({ status: 200, FailedEntryCount: 0 })
    expect(await settled('no-bus')).toMatchObject([{ id: 'id-1', why: 'there is no bus missing' }])
    expect(numbers()).toEqual([2])
  })

  it('refuses a whole request whose entries together have more than 1 MiB', async () => {
    const { put, numbers } = await started({})
    // The source and the detail have 8 bytes, and each letter has 2.
    const half = (more) => () => ({ Resources: ['é'.repeat(2 ** 18 - 4), more] })
    expect(await put([1, 2], half('x'))).toMatchObject({ status: 400, __type: 'ValidationException' })
    expect(await put([3, 4], half(''))).toMatchObject({ status: 200 })
    expect(numbers()).toEqual([3, 4])
  })

  it('keeps the error of an entry that is invalid', async () => {
    const { put, numbers } = await started({})
    const answer = await put([1, 2], (n) => (n === 1 ? { Detail: '' } : {}))
    expect(answer).toMatchObject({
      FailedEntryCount: 1,
      Entries: [{ ErrorCode: 'InvalidArgument' }, { EventId: 'id-1' }],
    })
    expect(numbers()).toEqual([2])
  })

  it('delivers the events of a lost answer, so that a retry gives them second ids', async () => {
    const { ask, put, events } = await started({ 'lost-answers': 1 })
    await expect(put([7])).rejects.toThrow('fetch failed')
    await ask('calm')
    await put([7])
    expect(events().map(({ id, detail }) => [id, detail.n])).toEqual([
      ['id-1', 7],
      ['id-2', 7],
    ])
  })

  it('delivers an event twice under one id, but not to a FIFO queue', async () => {
    const { put, events, settled } = await started({ duplicates: 1 }, [route(), route({ Arn: arn('main.fifo') })])
    await put([7])
    expect(await settled('duplicated')).toMatchObject([{ id: 'id-1', queue: 'main' }])
    expect([events().length, events('main.fifo').length]).toEqual([2, 1])
  })

  it('makes delayed deliveries by itself, and keeps their order', async () => {
    const { put, numbers, settled } = await started({ delays: 0.5 })
    await put(TEN)
    await vi.waitUntil(() => numbers().length === 10, { timeout: 20_000 })
    expect(numbers()).toEqual(TEN)
    expect(await settled('delayed')).not.toEqual([])
  })

  it('lets events overtake each other, and names exactly those that were overtaken', async () => {
    const { put, numbers, settled } = await started({ reordering: 0.5 })
    await put(TEN)
    const named = (await settled('overtaken')).map(({ detail }) => JSON.parse(detail).n)
    expect(numbers().toSorted((a, b) => a - b)).toEqual(TEN)
    expect(named).toEqual(numbers().filter((n, i, all) => all.slice(0, i).some((earlier) => earlier > n)))
    expect(named).not.toEqual([])
  })

  it("gives up on each target by itself, into the target's dead-letter queue if it has one", async () => {
    const policy = { RetryPolicy: { MaximumRetryAttempts: 3 }, InputPath: '$.detail' }
    const { put, queues, numbers, settled } = await started({ 'giving-up': 1 }, [
      route(),
      route({ ...DEAD_LETTERS, ...policy }),
    ])
    await put([7])
    expect(await settled('dropped')).toMatchObject([{ id: 'id-1', queue: 'main' }])
    expect([numbers(), numbers('dead')]).toEqual([[], [7]])
    expect(queues.dead[0].attributes).toMatchObject({ RULE_ARN: RULE, TARGET_ARN: arn('main'), RETRY_ATTEMPTS: '3' })
  })

  it.each([
    [0, { 'giving-up': 0 }, 'dead'],
    [1, { 'giving-up': 0 }, 'main'],
    [0, {}, 'main'],
  ])('with %i retries and the chances %j, ends a failed attempt in the queue %s', async (retries, chances, queue) => {
    const target = { ...DEAD_LETTERS, RetryPolicy: { MaximumRetryAttempts: retries } }
    const { ask, put, numbers } = await started({ reordering: 1, ...chances }, [route(target)])
    await put([7])
    await ask('calm')
    expect(numbers(queue)).toEqual([7])
  })

  it('dead-letters an event whose queue does not exist', async () => {
    const { put, settled } = await started({}, [route({ ...DEAD_LETTERS, Arn: arn('missing') })])
    await put([7])
    expect(await settled('dead-lettered')).toMatchObject([{ queue: 'dead', why: 'no such queue' }])
  })

  it('replays an event under a new id only if an archive holds it', async () => {
    const [plain, archived] = [await started({ replays: 1 }), await started({ replays: 1 }, [route(), ARCHIVE])]
    await Promise.all([plain.put([7]), archived.put([7])])
    const [first, again] = archived.events()
    expect([plain.numbers(), archived.numbers()]).toEqual([[7], [7, 7]])
    expect(again).toEqual({ ...first, id: expect.not.stringContaining(first.id), 'replay-name': 'ordeal-1' })
  })

  it("keeps to the times and the rules of the application's own replay", async () => {
    const other = { rule: `${RULE}-2`, target: { Arn: arn('dead') } }
    const { call, put, numbers } = await started({}, [route(), other, ARCHIVE])
    await put([1, 2, 3], (n) => ({ Time: 100 * n }))
    const range = { EventStartTime: 150, EventEndTime: 250, Destination: { FilterArns: [RULE] } }
    await call('AWSEvents.StartReplay', { ReplayName: 'mine', EventSourceArn: 'arn:archive/all', ...range })
    expect([numbers(), numbers('dead')]).toEqual([
      [1, 2, 3, 2],
      [1, 2, 3],
    ])
  })

  it('waits for a long poll itself, until an event arrives', async () => {
    const { call, put, calls } = await started({})
    const receiving = call('AmazonSQS.ReceiveMessage', { QueueUrl: 'main', WaitTimeSeconds: 20 })
    await vi.waitUntil(() => calls.length > 0)
    await put([7])
    expect((await receiving).Messages).toHaveLength(1)
    expect(calls[0]).toEqual({ operation: 'ReceiveMessage', QueueUrl: 'main', WaitTimeSeconds: 0 })
  })

  it('counts as held what it delays, and what lies in a queue that somebody reads', async () => {
    const { ask, call, put } = await started({ delays: 1 }, [route(), route({ Arn: arn('dead') })])
    await call('AmazonSQS.ReceiveMessage', { QueueUrl: 'main' })
    await put([7])
    const { held, unread } = await ask('report')
    expect(held + (unread.dead ?? 0)).toBe(2)
    await ask('calm')
    expect(await ask('report')).toMatchObject({ held: 1, unread: { dead: 1 } })
  })

  it.each([
    ['AWSEvents.PutTargets', { Targets: [{ Arn: 'arn:aws:lambda:us-east-1:1:function:f' }] }, undefined, 'only to SQS'],
    ['AWSEvents.PutEvents', { Entries: [null] }, undefined, '1 to 10 entries'],
    ['AmazonSQS.ReceiveMessage', { WaitTimeSeconds: 21 }, undefined, '0 to 20 seconds'],
    ['DynamoDB_20120810.GetItem', {}, 'dynamodb', 'only signed calls of EventBridge and SQS'],
  ])('refuses %s with %j, and does not pass it on', async (target, parameters, service, words) => {
    const { call, calls } = await started({})
    expect(await call(target, parameters, service)).toMatchObject({
      status: 400,
      message: expect.stringContaining(words),
    })
    expect(calls).toEqual([])
  })
})

describe("a target's input", () => {
  const inputFor = (target, Detail = '{"who":"Ann","items":[4,5]}') =>
    inputOf({ id: 'id-1', region: 'r', entry: { Detail, Time: 0 } }, route(target))
  const InputPathsMap = { who: '$.detail.who', first: '$.detail.items[0]', items: '$.detail.items' }
  const template = (InputTemplate) => ({ InputTransformer: { InputPathsMap, InputTemplate } })

  it.each([
    [{ Input: '{"a":1}' }, '{"a":1}'],
    [{ InputPath: '$.detail.items' }, '[4,5]'],
    [template('{"a":<who>,"b":"<who> has <first>","c":<items>}'), '{"a":"Ann","b":"Ann has 4","c":[4,5]}'],
  ])('follows %j', (target, expected) => {
    expect(inputFor(target)).toBe(expected)
  })

  it.each([
    [{ InputPath: '$.detail' }, '{"who":9007199254740993,"items":[1.10]}'],
    [template('{"a":<who>,"b":"is <who>","c":<items>}'), '{"a":9007199254740993,"b":"is 9007199254740993","c":[1.10]}'],
  ])('keeps the digits of numbers with %j', (target, expected) => {
    expect(inputFor(target, '{"who":9007199254740993,"items":[1.10]}')).toBe(expected)
  })

  it('keeps a number that a double cannot hold', () => {
    expect(inputFor({}, '{"n":9007199254740993}')).toContain(
      '"time":"1970-01-01T00:00:00Z","region":"r","resources":[],"detail":{"n":9007199254740993}',
    )
  })
})
