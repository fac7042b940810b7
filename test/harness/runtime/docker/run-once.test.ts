import { expect, it } from 'vitest'
import { outputOf } from '../../../../harness/runtime/docker/run-once.ts'

const STDOUT = 1
const STDERR = 2

/** Encodes a frame of the engine's stream format, whose header has the channel, three zeros and the length. */
function frame(channel: number, bytes: Uint8Array): Uint8Array {
  const head = Buffer.alloc(8)
  head[0] = channel
  head.writeUInt32BE(bytes.length, 4)
  return Buffer.concat([head, bytes])
}

async function* frames(count: number): AsyncGenerator<Uint8Array> {
  const text = Buffer.alloc(64 << 10, 'x')
  yield frame(STDERR, Buffer.from('first'))
  for (let i = 0; i < count; i++) yield frame(STDOUT, text)
  yield frame(STDERR, Buffer.from(' and last'))
}

it('a command’s excessive stdout is truncated to one mebibyte, while its stderr is kept whole', async () => {
  const { stdout, stderr } = await outputOf(frames(100))
  expect([stdout.length, stderr]).toEqual([1 << 20, 'first and last'])
})
