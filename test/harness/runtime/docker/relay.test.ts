/** Tests how the end of a relay is reported. test/containers/tunnel/ tests the real one. */
import { PassThrough } from 'node:stream'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { Relay } from '../../../../harness/runtime/docker/tunnel/relay.ts'

function fakeRelay() {
  const output = new PassThrough({ objectMode: true })
  const relay = new Relay(new PassThrough().resume(), output)
  return { relay, output, say: (channel, text) => output.write({ channel, bytes: Buffer.from(text) }) }
}

afterEach(() => vi.useRealTimers())

describe('a relay', () => {
  it('is lost after 30 s of silence, but not while it returns heartbeats', async () => {
    vi.useFakeTimers()
    const { relay, say } = fakeRelay()
    await vi.advanceTimersByTimeAsync(25_000)
    say('stdout', 'H\0\0\0\0')
    say('stdout', '\0\0\0\0')
    await relay.started()
    await vi.advanceTimersByTimeAsync(25_000)
    expect(relay.lost.aborted).toBe(false)
    await vi.advanceTimersByTimeAsync(10_000)
    expect(relay.lost.reason).toMatchObject({ code: 'TUNNEL_BROKEN', message: expect.stringContaining('for 30 s') })
  })

  it('fails a waiting call with its last words, and never reports a refusal for it', async () => {
    const { relay, output, say } = fakeRelay()
    const channel = relay.connect({ host: '198.19.0.11', port: 1 })
    say('stderr', 'socket: Too many open files\n')
    output.end()
    await expect(relay.started()).rejects.toThrow('its relay ended: socket: Too many open files')
    expect(await channel.failure).toBe('ECONNABORTED')
  })

  it('is not lost if it ends after it was closed', async () => {
    const { relay, output } = fakeRelay()
    relay.close()
    await new Promise((resolve) => output.end().once('close', resolve))
    expect(relay.lost.aborted).toBe(false)
  })
})
