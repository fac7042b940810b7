import { expect, it, onTestFinished } from 'vitest'
import { tryWithoutFaults } from '../../../harness/app/calm-phase.ts'
import { endService } from '../../../harness/app/ending.ts'
import { Feed } from '../../../harness/app/feed.ts'
import { Ledger } from '../../../harness/app/ledger.ts'
import { readTemplate } from '../../../harness/app/template.ts'

/** Returns a service without instances, whose feed runs. The broker keeps every input that it accepts. */
function fed({ accepts = true, message = undefined, encode = undefined }) {
  const messages = []
  const broker = {
    partitions: 1,
    partitionOf: () => 0,
    send: async (each) => accepts && messages.push(each) > 0,
    backlog: async () => 0,
    leftovers: async () => [{ place: 'orders', kind: 'input', messages: messages.slice(0, 3) }],
  }
  const ending = new AbortController()
  const parts = { broker, ledger: new Ledger(), signal: ending.signal }
  const feed = new Feed({ ...parts, template: readTemplate(message), encode })
  feed.choosePartitions()
  const running = feed.run().catch(() => {})
  const sending = setInterval(() => {
    for (let id = feed.take(); id !== undefined; id = feed.take()) void feed.send(id)
  }, 1)
  onTestFinished(async () => {
    clearInterval(sending)
    ending.abort()
    await running
  })
  const scenario = { rate: 1000, settings: {} }
  return { ...parts, feed, scenario, instances: [], results: {}, start: { consumers: 0 }, quietMs: 0, patienceMs: 0 }
}

it.each([false, true])(
  'doubts a calm phase without an accepted input (duplicates forbidden: %s)',
  async (forbidsDuplicates) => {
    const { doubt } = await tryWithoutFaults({ ...fed({ accepts: false }), forbidsDuplicates })
    expect(doubt).toMatchObject({
      code: 'no-success',
      sentence: expect.stringMatching(/accepted none of 4\d inputs .*did not take/),
    })
  },
)

it.each([
  ['body', '---\nkey: same\n---\n{id}'],
  ['key', '---\nkey: {id}\n---\nsame'],
  ['headers', '---\nkey: same\norder: {id}\n---\nsame'],
])('tells encoded leftovers apart by the id in their %s', async (_, message) => {
  const service = fed({ message, encode: 'tr 0-9 a-j' })
  await service.feed.sendBacklog()
  const { places } = await endService(service, 0, false)
  expect(places).toMatchObject([{ inputs: [...service.ledger.inputs.keys()].slice(0, 3), nameless: 0 }])
})
