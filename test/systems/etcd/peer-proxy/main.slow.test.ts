/** Runs the proxy for etcd's peer traffic as a real process, and tests it between minimal fake members. */
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, describe, expect, it } from 'vitest'
import type { PeerProxy } from '../../../../harness/contracts/peer-proxy.ts'
import type { MessageRule } from '../../../../harness/core/faults/message-rule.ts'
import { frameOf } from '../../../../systems/etcd/peer-proxy/frames.ts'
import { encodeMessage } from '../../../../systems/etcd/peer-proxy/peer-message.ts'
import { startPeerProxy } from '../../../../systems/etcd/peer-proxy/start.ts'
import { LINUX, needs } from '../../../support/prerequisites.ts'

const undo: (() => unknown)[] = []
afterEach(async () => {
  for (const each of undo.splice(0).reverse()) await each()
})

const turn = () => sleep(1)

const vote = (term: number, from: bigint, bytes = 0) =>
  Buffer.from(
    frameOf(
      'message',
      encodeMessage({
        ...{ type: 5, to: 3n - from, from, term, logTerm: 0, index: 0, commit: 0, reject: false, entries: [] },
        // An unknown protobuf field (15, length-delimited) pads the message to the requested length.
        rest: bytes === 0 ? [] : [Buffer.concat([Buffer.from([0x7a, ...varint(bytes)]), Buffer.alloc(bytes, term)])],
      }),
    ),
  )

function varint(value: number): readonly number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)]
}

/**
 * Starts a fake member that answers each stream request with an endless body, and exposes those sockets to the test.
 */
async function member() {
  const bodies: Socket[] = []
  const server: Server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (head) => {
      socket.write('HTTP/1.0 200 OK\r\n\r\n')
      if (`${head}`.includes('/raft/stream/')) bodies.push(socket)
      else socket.end()
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  undo.push(
    () => server.close(),
    () => bodies.map((each) => each.destroy()),
  )
  return { address: `127.0.0.1:${(server.address() as { port: number }).port}`, bodies }
}

async function ask(address: string, path: string, from: number, to: number) {
  const [host = '', port] = address.split(':')
  const socket = connect(Number(port), host)
  undo.push(() => socket.destroy())
  socket.on('error', () => {})
  const chunks: Buffer[] = []
  socket.on('data', (chunk) => void chunks.push(chunk))
  socket.write(`GET ${path} HTTP/1.1\r\nHost: m\r\nX-Server-From: ${from}\r\nX-Raft-To: ${to}\r\n\r\n`)
  const all = () => Buffer.concat(chunks)
  while (!all().includes('\r\n\r\n')) await turn()
  const headBytes = all().indexOf('\r\n\r\n') + 4
  const body = () => all().subarray(headBytes)
  /** Waits until as many bytes have arrived as expected, and checks that they match. */
  const arrived = async (bytes: Uint8Array) => {
    while (body().length < bytes.length) await turn()
    expect(body().equals(bytes)).toBe(true)
  }
  return { socket, arrived }
}

/** Starts the proxy with one stream from n1 to n2 and one in the opposite direction. */
async function proxied() {
  const members = [await member(), await member()] as const
  const nodes = members.map(({ address }, i) => ({ name: `n${i + 1}`, address }))
  const proxy = await startPeerProxy({ nodes, listenAddress: '127.0.0.1' })
  undo.push(() => proxy.stop())
  const { n1 = '', n2 = '' } = proxy.addresses
  // The proxy learns a member's id from this request. It cannot use addresses, because both members share one.
  await ask(n2, '/version', 1, 2)
  const from1 = await ask(n1, '/raft/stream/message/1', 2, 1)
  const from2 = await ask(n2, '/raft/stream/message/2', 1, 2)
  const body = async (i: 0 | 1) => {
    while (members[i].bodies[0] === undefined) await turn()
    return members[i].bodies[0]
  }
  return {
    proxy,
    streams: [
      { ...from1, member: await body(0) },
      { ...from2, member: await body(1) },
    ] as const,
  }
}

const DROP: readonly MessageRule[] = [{ when: { termAtLeast: 100 }, action: { do: 'drop' } }]

async function fates(proxy: PeerProxy) {
  return (await proxy.trace()).records.map(({ message, fate }) => `${message.from} ${message.term} ${fate}`)
}

/**
 * Returns the fields of /proc/PID/stat after the name: state, parent, group, session, ..., nice value (16), ..., policy
 * (38).
 */
const statOf = (pid: number) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []

const SCHED_BATCH = 3

function proxiesOf(parent: number): readonly number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => {
      try {
        const isChild = Number(statOf(pid)[1]) === parent
        return isChild && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('peer-proxy/main')
      } catch {
        return false // The process has ended, or this entry of /proc is not a process.
      }
    })
}

describe('the peer proxy’s process', () => {
  it('forwards frames in both directions however they are split, and records each with a timestamp', async () => {
    const { proxy, streams } = await proxied()
    const before = Number(process.hrtime.bigint())
    const sent = streams.map((_, i) => Buffer.concat([1, 2, 3, 4].map((term) => vote(term, BigInt(i + 1), 300))))
    for (let at = 0; at < (sent[0]?.length ?? 0); at += 97) {
      for (const [i, { member }] of streams.entries()) member.write(sent[i]?.subarray(at, at + 97) ?? '')
      await turn()
    }
    for (const [i, { arrived }] of streams.entries()) await arrived(sent[i] ?? Buffer.alloc(0))
    const { records } = await proxy.trace()
    const after = Number(process.hrtime.bigint())
    for (const node of ['n1', 'n2'])
      expect(records.filter(({ message }) => message.from === node).map(({ message }) => message.term)).toEqual([
        1, 2, 3, 4,
      ])
    expect(records.every(({ timeNs }, i) => timeNs >= (records[i - 1]?.timeNs ?? before) && timeNs <= after)).toBe(true)
    expect((await proxy.linkCounts()).map(({ delivered }) => delivered)).toEqual([4, 4])
  })

  it('applies new rules to every frame that is completed afterwards, even if part of it arrived earlier', async () => {
    const { proxy, streams } = await proxied()
    const expected = [Buffer.alloc(0), Buffer.alloc(0)]
    const frame = vote(100, 1n).length
    for (let cut = 0; cut < frame; cut++) {
      for (const [i, { member }] of streams.entries()) member.write(vote(100, BigInt(i + 1)).subarray(0, cut))
      // In half of the cases, this gives the proxy time to read the partial frame before the rules change.
      if (cut % 2 === 0) await turn()
      await proxy.setRules(DROP)
      for (const [i, { member, arrived }] of streams.entries()) {
        const id = BigInt(i + 1)
        member.write(Buffer.concat([vote(100, id).subarray(cut), vote(1, id)]))
        expected[i] = Buffer.concat([expected[i] ?? Buffer.alloc(0), vote(1, id)])
        await arrived(expected[i])
      }
      await proxy.setRules([])
      for (const [i, { member }] of streams.entries()) {
        member.write(vote(2, BigInt(i + 1)))
        expected[i] = Buffer.concat([expected[i] ?? Buffer.alloc(0), vote(2, BigInt(i + 1))])
      }
    }
    for (const [i, { arrived }] of streams.entries()) await arrived(expected[i] ?? Buffer.alloc(0))
    const all = await fates(proxy)
    for (const node of ['n1', 'n2']) expect(all.filter((each) => each === `${node} 100 dropped`)).toHaveLength(frame)
  })

  it('applies a one-way partition as soon as it has confirmed it', async () => {
    const { proxy, streams } = await proxied()
    const [one, two] = streams
    await proxy.setGrudge({ n2: ['n1'] })
    one.member.write(vote(1, 1n))
    two.member.write(vote(1, 2n))
    await two.arrived(vote(1, 2n))
    while ((await fates(proxy)).length < 2) await turn()
    expect((await fates(proxy)).toSorted()).toEqual(['n1 1 link-cut', 'n2 1 passed'])
    await proxy.setGrudge({})
    one.member.write(vote(2, 1n))
    await one.arrived(vote(2, 1n))
  })

  it('loses no data when the receiver stalls or a frame is large', async () => {
    const { proxy, streams } = await proxied()
    const [{ member, socket, arrived }] = streams
    socket.pause()
    const frames = Buffer.concat(Array.from({ length: 300 }, (_, i) => vote(i + 1, 1n, i === 200 ? 1 << 20 : 60_000)))
    member.write(frames)
    while ((await fates(proxy)).length < 150) await turn()
    socket.resume()
    await arrived(frames)
    const { records, unknownFrames } = await proxy.trace()
    expect(records.map(({ message }) => message.term)).toEqual(Array.from({ length: 300 }, (_, i) => i + 1))
    expect(unknownFrames).toBe(0)
  })

  describe('on Linux', needs(LINUX), () => {
    it('runs with batch scheduling and an unchanged nice value, in its own session', async () => {
      const { proxy } = await proxied()
      const pids = proxiesOf(process.pid)
      const stats = pids.map(statOf)
      await proxy.stop()
      expect(pids).toHaveLength(1)
      expect(stats.map((stat) => Number(stat[38]))).toEqual([SCHED_BATCH])
      expect(stats.map((stat) => stat[16])).toEqual([statOf(process.pid)[16]])
      expect(stats.map(([, , , session]) => Number(session))).toEqual(pids)
      expect(proxiesOf(process.pid)).toEqual([])
    })

    it('fails every request with PEER_PROXY once it has died', async () => {
      const { proxy } = await proxied()
      for (const pid of proxiesOf(process.pid)) process.kill(pid, 'SIGKILL')
      const asked = async () => {
        for (;;) await proxy.state()
      }
      await expect(asked()).rejects.toMatchObject({ code: 'PEER_PROXY' })
      await expect(proxy.trace()).rejects.toMatchObject({ code: 'PEER_PROXY' })
    })
  })
})
