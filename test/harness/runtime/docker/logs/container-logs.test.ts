import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { followLog, withoutColours } from '../../../../../harness/runtime/docker/logs/container-logs.ts'

it('a saved log loses its colour codes and keeps all other bytes, wherever the stream is split', async () => {
  const log = Buffer.concat([Buffer.from('\x1b[38;5;87mgrün [1m\x1b[0m \x1b[m\x1b[2K'), Buffer.from([0xff, 0x1b])])
  const plain = Buffer.concat([Buffer.from('grün [1m \x1b[2K'), Buffer.from([0xff, 0x1b])])
  for (let at = 0; at <= log.length; at++)
    expect(await buffer(withoutColours(Readable.from([log.subarray(0, at), log.subarray(at)])))).toEqual(plain)
})

it.each([
  ['1970-01-01T00:01:40.999999999Z', '100.999999999'],
  ['1970-01-01T02:01:40.000000001+02:00', '100.000000001'],
  ['1970-01-01T02:01:40+02:00', '100.0'],
])('a log is followed from the line with the stamp %s', async (stamp, since) => {
  const container = { modem: { dial: ({ options }, answer) => answer(null, options) } }
  expect(await followLog(container as never, stamp, 0)).toMatchObject({ since })
})
