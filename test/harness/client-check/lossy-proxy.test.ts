import { connect, type Socket } from 'node:net'
import { setTimeout as later } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { LossyProxy } from '../../../harness/client-check/lossy-proxy.ts'
import { requireServer } from '../../../harness/client-check/reachable.ts'
import { RespServer } from '../../support/resp-server.ts'

/** This wait is long enough for any forwarded bytes to cross the loopback interface. */
const WHILE_MS = 50

let server: RespServer
let proxy: LossyProxy
let sockets: Socket[]

beforeEach(async () => {
  server = await RespServer.start()
  proxy = await LossyProxy.open(server.target)
  sockets = []
})
afterEach(async () => {
  for (const socket of sockets) socket.destroy()
  await proxy.close()
  await server.stop()
})

type Line = { readonly socket: Socket; received: string; end: 'open' | 'closed' | string }

function dial(address: string): Line {
  const [host = '', port] = address.split(':')
  const socket = connect({ host, port: Number(port) })
  sockets.push(socket)
  const line: Line = { socket, received: '', end: 'open' }
  socket.on('data', (bytes) => {
    line.received += String(bytes)
  })
  socket.on('error', (error: NodeJS.ErrnoException) => {
    line.end = error.code ?? error.message
  })
  socket.on('close', () => {
    if (line.end === 'open') line.end = 'closed'
  })
  return line
}

const set = (key: string) => `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$1\r\n7\r\n`
const OK = '$2\r\nOK\r\n'

async function received(line: Line, text: string): Promise<void> {
  await vi.waitFor(() => expect(line.received).toBe(text))
}

describe('the lossy proxy', () => {
  it('forwards both directions, and counts the requests that contain a given text', async () => {
    const line = dial(proxy.address)
    line.socket.write(set('key-a') + set('key-b') + set('key-a'))
    await received(line, OK.repeat(3))
    expect([server.sets('key-a'), proxy.sent('key-a'), proxy.delivered('key-a'), proxy.sentInAll()]).toEqual([
      2, 2, 2, 3,
    ])
  })

  it('holds back the answer to an executed request, and delivers it on release', async () => {
    const line = dial(proxy.address)
    proxy.hold('answers')
    line.socket.write(set('k'))
    await vi.waitFor(() => expect([server.sets('k'), proxy.answerBytesHeld()]).toEqual([1, OK.length]))
    expect(line.received).toBe('')
    proxy.release()
    await received(line, OK)
  })

  it('holds back requests and delivers them on release, even if the client has disconnected', async () => {
    const line = dial(proxy.address)
    line.socket.write(set('k'))
    await received(line, OK)
    proxy.hold('requests')
    line.socket.write(set('k'))
    await vi.waitFor(() => expect(proxy.sent('k')).toBe(2))
    line.socket.destroy()
    await later(WHILE_MS)
    expect([server.sets('k'), proxy.delivered('k')]).toEqual([1, 1])
    proxy.release()
    await vi.waitFor(() => expect(server.sets('k')).toBe(2))
  })

  it('holds all traffic of current and new connections, and discards it when they are cut', async () => {
    const warm = dial(proxy.address)
    warm.socket.write(set('k'))
    await received(warm, OK)
    proxy.hold('both')
    const cold = dial(proxy.address)
    for (const line of [warm, cold]) line.socket.write(set('lost'))
    await vi.waitFor(() => expect(proxy.sent('lost')).toBe(2))
    await later(WHILE_MS)
    proxy.cut()
    await vi.waitFor(() => expect([warm.end, cold.end]).not.toContain('open'))
    expect([server.sets('lost'), warm.received, cold.received]).toEqual([0, OK, ''])
    const after = dial(proxy.address)
    after.socket.write(set('k'))
    await received(after, OK)
    expect(proxy.accepted()).toBe(3)
  })

  it('refuses connections, and later accepts them again at the same address', async () => {
    const warm = dial(proxy.address)
    await vi.waitFor(() => expect(proxy.accepted()).toBe(1))
    await proxy.refuse()
    await vi.waitFor(() => expect(warm.end).not.toBe('open'))
    const refused = dial(proxy.address)
    await vi.waitFor(() => expect(refused.end).toBe('ECONNREFUSED'))
    await proxy.accept()
    const line = dial(proxy.address)
    line.socket.write(set('k'))
    await received(line, OK)
  })

  it('starts to hold traffic at the last request of an operation that needs several', async () => {
    const line = dial(proxy.address)
    proxy.holdFrom('requests', 'key-a', 2)
    line.socket.write(set('key-a'))
    line.socket.write(set('key-b'))
    await received(line, OK.repeat(2))
    line.socket.write(set('key-a'))
    await vi.waitFor(() => expect(proxy.sent('key-a')).toBe(2))
    await later(WHILE_MS)
    expect([server.sets('key-a'), proxy.delivered('key-a')]).toEqual([1, 1])
  })

  it('closes the connection to the client when the server stops', async () => {
    const line = dial(proxy.address)
    line.socket.write(set('k'))
    await received(line, OK)
    await server.stop()
    await vi.waitFor(() => expect(line.end).toBe('closed'))
    server = await RespServer.start()
  })
})

describe('requireServer', () => {
  it('accepts a listening server, and rejects a closed port and a malformed address with distinct errors', async () => {
    await requireServer(server.target)
    await proxy.refuse()
    await expect(requireServer(proxy.address)).rejects.toMatchObject({ code: 'NO_SERVER', exitCode: 3 })
    for (const target of ['localhost', '6379', ':6379', 'h:123456', 'h:99999', 'h:x'])
      expect(() => requireServer(target)).toThrow(expect.objectContaining({ code: 'TARGET', exitCode: 2 }))
  })
})
