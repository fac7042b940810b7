import { setImmediate as turn } from 'node:timers/promises'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { DatabaseReader } from '../../../harness/app/database.ts'
import { Gate } from '../../../harness/app/gate.ts'

/** Each letter is a frame: an output, the rest of an output, a commit, a commit that may overtake, and another request. */
const REQUESTS = {
  o: { kind: 'outputs' },
  r: { kind: 'outputs', continues: true },
  c: { kind: 'commits' },
  a: { kind: 'commits', mayOvertakeOutputs: true },
  x: { kind: 'other' },
}

function connection(gate, reader = { lengthOf: () => 1, read: (frame) => REQUESTS[String(frame)] }) {
  const stream = gate.pass(reader)
  const passed = []
  stream.on('data', (frame) => passed.push(String(frame)))
  const send = async (letters) => {
    stream.write(letters)
    await turn()
    return passed.join('')
  }
  return { stream, send }
}

it.each([
  ['keeps the order of a connection', 'outputs', 'cocx', 'c', 'cocx'],
  ['lets an acknowledgement overtake outputs', 'outputs', 'orao', 'a', 'aoro'],
  ['lets an acknowledgement overtake nothing else', 'outputs', 'oxoa', '', 'oxoa'],
  ['does not split a request that has begun to pass', 'outputs', 'rao', 'ra', 'rao'],
  ['lets no output overtake a commit', 'commits', 'oaoa', 'o', 'oaoa'],
])('a hold %s', async (_, kind, sent, during, after) => {
  const gate = new Gate()
  const { send } = connection(gate)
  gate.hold(1, kind)
  expect(await send(sent)).toBe(during)
  gate.release(1)
  expect(await send('')).toBe(after)
})

it('lets commits pass on another connection, and drops what a closed connection held', async () => {
  const gate = new Gate()
  const [producer, consumer] = [connection(gate), connection(gate)]
  gate.hold(1, 'outputs')
  expect([await producer.send('oa'), await consumer.send('c')]).toEqual(['a', 'c'])
  expect({ held: gate.heldBy(1), ...gate.counts }).toMatchObject({ held: 1, commitsPassed: 2, overtaking: 1 })
  const late = []
  producer.stream.on('data', (frame) => late.push(frame)).end()
  await turn()
  gate.release(1)
  await turn()
  expect(late).toEqual([])
})

it('frees a connection that carries both outputs and commits, if another one still holds outputs', async () => {
  const gate = new Gate()
  const [coordinator, other] = [connection(gate), connection(gate)]
  gate.hold(1, 'outputs')
  expect([await other.send('o'), await coordinator.send('oco'), await other.send('c')]).toEqual(['', 'oco', ''])
})

it('finds the same frames however the bytes are split', async () => {
  const lengths = fc.array(fc.integer({ min: 2, max: 40 }))
  const property = fc.asyncProperty(lengths, fc.integer({ min: 1, max: 50 }), async (sizes, chunk) => {
    const seen = []
    const { stream } = connection(new Gate(), {
      lengthOf: (bytes) => bytes[1],
      read: ({ length }) => seen.push(length) && REQUESTS.x,
    })
    const bytes = Buffer.concat(sizes.map((size) => Buffer.alloc(size, size)))
    for (let at = 0; at < bytes.length; at += chunk) stream.write(bytes.subarray(at, at + chunk))
    await turn()
    expect(seen).toEqual(sizes)
  })
  await fc.assert(property, { seed: 1, numRuns: 50 })
})

it("takes every request to a database for an output, until one has shown an input's id", () => {
  const reader = new DatabaseReader((id) => id === 0x11223344)
  const requests = ['ping', '\x17\x03\x11"3D', 'ping', 'bind \x11"3D', 'ping', 'bind D3"\x11', 'insert 287454020']
  expect(requests.map((text) => reader.read(Buffer.from(text)).kind === 'outputs')).toEqual([
    true,
    true,
    true,
    true,
    false,
    true,
    true,
  ])
})
