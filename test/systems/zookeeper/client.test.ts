/**
 * Tests the ZooKeeper client against scripted replies that a real server gives only by chance. The client check and the
 * conformance tests use a real server.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Json } from '../../../harness/core/json.ts'
import type { Scenario } from '../../../harness/core/scenario.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { openClient, type Reads } from '../../../systems/zookeeper/client.ts'
import { type Field, packet } from '../../../systems/zookeeper/jute.ts'

const [CREATE, GET_DATA, SET_DATA, GET_CHILDREN, SYNC, MULTI] = [1, 4, 5, 8, 9, 14]
const stat = (version: number) => [0n, 0n, 0n, 0n, version]
const znode = (data: string, version: number) => [0, data, ...stat(version)]
const CHECKED = [0, 13, false, 0]
const [NO_NODE, BAD_VERSION, NODE_EXISTS] = [[-101], [-103], [-110]]
const [SESSION, ZXID] = [7n, 42n]

/**
 * Opens a client on a fake server that sends these replies in order. A reply is either an error code with fields, or
 * raw text after which the server closes the connection.
 */
async function scripted(replies: (readonly Field[] | string)[], reads: Reads = 'local') {
  const opcodes: number[] = []
  const handshakes: { zxid: bigint; session: bigint }[] = []
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.on('data', (request: Buffer) => {
      const xid = request.readInt32BE(4)
      if (xid === 0) {
        handshakes.push({ zxid: request.readBigInt64BE(8), session: request.readBigInt64BE(20) })
        socket.write(packet([0, 600_000, SESSION, 'password']))
        return
      }
      opcodes.push(request.readInt32BE(8))
      const reply = replies.shift() ?? ''
      if (typeof reply === 'string') socket.end(reply)
      else socket.write(packet([xid, ZXID, ...reply]))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = openClient(`127.0.0.1:${(server.address() as AddressInfo).port}`, reads)
  onTestFinished(() => client.close().finally(() => server.close()))
  return {
    opcodes,
    handshakes,
    invoke: (f: string, value: Json = null) => client.invoke({ f, key: 'k', value }, 30_000),
  }
}

describe("ZooKeeper's client", () => {
  it.each([
    ['quorum', [MULTI], undefined],
    ['sync', [SYNC], true],
    ['local', [], true],
  ] as const)('with reads=%s sends the opcodes %j before getData', async (reads, before, mayBeOld) => {
    const { invoke, opcodes } = await scripted([...before.map(() => CHECKED), znode('5', 2)], reads)
    expect(await invoke('read')).toEqual({ type: 'ok', value: [3, 5] })
    expect(opcodes).toEqual([...before, GET_DATA])
    const scenario = { system: 'zookeeper', nemeses: [], settings: { reads } } as unknown as Scenario
    expect(runFacts(scenario, workloadNamed('register')).readsMayBeOld).toBe(mayBeOld)
  })

  it('completes a write even if another client creates the znode first', async () => {
    const { invoke, opcodes } = await scripted([NO_NODE, NODE_EXISTS, [0, ...stat(1)]])
    expect(await invoke('write', 9)).toEqual({ type: 'ok', value: [2, 9] })
    expect(opcodes).toEqual([SET_DATA, CREATE, SET_DATA])
  })

  it('reports the value that a cas saw after it lost a race', async () => {
    const { invoke } = await scripted([CHECKED, znode('1', 0), BAD_VERSION, CHECKED, znode('3', 1)])
    expect(await invoke('cas', [1, 2])).toEqual({ type: 'ok', value: { applied: false, seen: [2, 3] } })
  })

  it.each([
    ['fail', 'CONNECTIONLOSS', ['']],
    ['fail', 'BAD_REPLY', [znode('no JSON', 0)]],
    ['fail', 'CONFLICT', [znode('[1]', 0), BAD_VERSION]],
    ['info', 'CONNECTIONLOSS', [znode('[1]', 0), '']],
    ['info', 'BAD_REPLY', [znode('[1]', 0), 'HTTP/1.1 400 Bad Request']],
    ['info', 'BAD_REPLY', [znode('[1]', 0), [0]]],
  ])('completes an append as %s with the error %s', async (type, code, replies) => {
    expect(await (await scripted(replies)).invoke('append', 2)).toMatchObject({ type, error: { code } })
  })

  it.each([
    ['resumes its session', [[0, '/n-0000000003']], SESSION, GET_CHILDREN],
    ['abandons a session whose znode is unknown', [NO_NODE, NODE_EXISTS], 0n, CREATE],
  ])('as an election candidate %s after a lost connection', async (_, replies, session, next) => {
    const { invoke, handshakes, opcodes } = await scripted(replies)
    for (const type of ['ok', 'info', 'info']) expect(await invoke('campaign', 'n1')).toMatchObject({ type })
    expect([handshakes[1], opcodes.at(-1)]).toEqual([{ zxid: ZXID, session }, next])
  })
})
