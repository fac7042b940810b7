import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ACCESS } from '../../../../systems/kafka/access.ts'
import { advertising } from '../../../../systems/kafka/advertising/translator.ts'

const REPLIES = readFileSync(`${import.meta.dirname}/replies.txt`, 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([key, version, body, expected]) => ({
    key: +key,
    version: +version,
    body: Buffer.from(body, 'base64'),
    expected,
  }))
const METADATA = REPLIES.findLast(({ key }) => key === 3)

const int = (value) => Buffer.from(value.toString(16).padStart(8, '0'), 'hex')
const frame = (...parts) => Buffer.concat([int(Buffer.concat(parts).length), ...parts])
const request = ({ key, version }, id) => frame(Buffer.of(0, key, 0, version), int(id))
const connection = (host = 'b1', port = 9092) => advertising([{ host, port }], [{ host: '127.0.0.1', port: 40001 }])()

function expectTranslated(parts, { expected }, id) {
  const bytes = Buffer.concat(parts)
  expect([bytes.readInt32BE(0), bytes.readInt32BE(4)]).toEqual([bytes.length - 4, id])
  expect(createHash('sha256').update(bytes.subarray(8)).digest('hex')).toBe(expected)
}

function exchange(translator, reply, id) {
  translator.request(request(reply, id))
  return translator.reply(frame(int(id), reply.body))
}

async function composeBroker(more) {
  const stopping = new AbortController()
  onTestFinished(() => stopping.abort())
  const visit = { node: { address: '198.18.0.2' }, cluster: { stopped: stopping.signal } }
  await ACCESS.choose(
    visit,
    [
      {
        id: 4,
        advertised: new Map([
          ['b1:9092', 4],
          ['b2:9092', 5],
        ]),
        ...more,
      },
    ],
    async () => {},
  )
  return connection('198.18.0.2', 29092)
}

describe('the translator of advertised addresses', () => {
  it.each(REPLIES)('agrees with Kafka’s encoder on API $key in version $version', (reply) => {
    expectTranslated(exchange(connection(), reply, 7), reply, 7)
  })

  it.each([1, 5, 1e6])('follows pipelined requests that arrive in pieces of %i bytes', (size) => {
    const translator = connection()
    const cut = (bytes) =>
      Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size))
    cut(Buffer.concat(REPLIES.map(request))).forEach(translator.request)
    const frames = cut(Buffer.concat(REPLIES.map(({ body }, id) => frame(int(id), body)))).flatMap(translator.reply)
    for (const [id, reply] of REPLIES.entries()) expectTranslated([frames[id]], reply, id)
  })

  it('is not confused by bare SASL tokens, or by a send that gets no reply', () => {
    const translator = connection()
    translator.request(frame(Buffer.from('\0u\0p')))
    expect(translator.reply(frame())).toEqual([frame()])
    translator.request(request({ key: 0, version: 12 }, 1))
    expectTranslated(exchange(translator, METADATA, 2), METADATA, 2)
  })

  it('passes TLS on at once', () => {
    const [translator, hello] = [connection(), Buffer.from('160303007a02', 'hex')]
    expect([hello, Buffer.of(0)].flatMap(translator.reply)).toEqual([hello, Buffer.of(0)])
  })

  it('leaves the address of another listener alone', () => {
    expect(exchange(connection('b1', 9093), METADATA, 1)).toEqual([frame(int(1), METADATA.body)])
  })

  it('knows the name that a broker of a compose project advertises', async () => {
    expectTranslated(exchange(await composeBroker(), METADATA, 1), METADATA, 1)
  })

  it('refuses a listener with TLS', async () => {
    await expect(composeBroker({ tls: {} })).rejects.toThrow('port 29092 uses TLS')
  })
})
