import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { MessageRule } from '../../../../harness/core/faults/message-rule.ts'
import type { PeerMessage } from '../../../../systems/etcd/peer-proxy/peer-message.ts'
import { TraceLog } from '../../../../systems/etcd/peer-proxy/trace-log.ts'
import { PeerTraffic } from '../../../../systems/etcd/peer-proxy/traffic.ts'

const entries = (...indexes: readonly number[]) => indexes.map((index) => ({ term: 1, index, bytes: new Uint8Array() }))
const append = (commit: number, ...indexes: readonly number[]): PeerMessage => ({
  type: 3,
  to: 2n,
  from: 1n,
  term: 1,
  logTerm: 1,
  index: 10,
  commit,
  reject: false,
  entries: entries(...indexes),
  rest: [],
})
const heartbeat = (commit: number): PeerMessage => ({ ...append(commit), type: 8 })

function proxy(recordsMax?: number) {
  const trace = new TraceLog(recordsMax)
  let now = 0
  const traffic = new PeerTraffic(['n1', 'n2', 'n3'], trace, () => ++now)
  const delivered: (readonly [to: string, entries: readonly number[] | 'whole'])[] = []
  const send = (message: PeerMessage, from = 'n1', to = 'n2') =>
    traffic.message(message, from, to, (changed) =>
      delivered.push([to, changed === undefined ? 'whole' : changed.entries.map(({ index }) => index)]),
    )
  const fates = () => trace.trace.records.map(({ fate }) => fate)
  const countOf = (from: string, to: string) =>
    traffic.linkCounts.find((count) => count.from === from && count.to === to)
  return { traffic, trace, delivered, send, fates, countOf }
}

const rule = (action: MessageRule['action'], rest: Omit<MessageRule, 'action'> = {}): MessageRule => ({
  ...rest,
  action,
})

describe('the peer proxy’s message rules', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('let a message pass if no rule matches it', () => {
    const { traffic, send, delivered, fates } = proxy()
    traffic.rules = [rule({ do: 'drop' }, { to: ['n3'] })]
    send(append(9, 11))
    expect(delivered).toEqual([['n2', 'whole']])
    expect(fates()).toEqual(['passed'])
  })

  it('with fromNow hold only new messages, and release those that were already held', () => {
    const { traffic, send, fates } = proxy()
    traffic.rules = [rule({ do: 'hold' })]
    send(append(9, 11))
    traffic.rules = [rule({ do: 'hold' }, { fromNow: true })]
    send(append(9, 12))
    expect(fates()).toEqual(['held', 'released', 'held'])
  })

  it('drop a held message whose connection has closed', () => {
    const { traffic, fates } = proxy()
    traffic.rules = [rule({ do: 'hold' })]
    traffic.message(append(9, 11), 'n1', 'n2', vi.fn(), () => false)
    traffic.rules = []
    expect(fates()).toEqual(['held', 'dropped'])
  })

  it('drop new connections only if a rule names the type "connect"', () => {
    const { traffic, send, fates } = proxy()
    traffic.rules = [rule({ do: 'drop' }, { from: ['n1'], types: ['connect'] }), rule({ do: 'drop' }, { from: ['n2'] })]
    send(append(9, 11))
    expect(traffic.dropsConnection('n2', 'n1')).toBe(false)
    expect(traffic.dropsConnection('n1', 'n2', heartbeat(9))).toBe(true)
    expect(fates()).toEqual(['passed', 'dropped'])
  })

  it('report a link as drained only after its slowest delayed message has arrived', async () => {
    const { traffic, send, delivered } = proxy()
    for (const ms of [200, 100]) {
      traffic.rules = [rule({ do: 'delay', ms })]
      send(append(9, 11))
    }
    const arrived = traffic.drained('n1', 'n2').then(() => delivered.length)
    await vi.advanceTimersByTimeAsync(200)
    expect(await arrived).toBe(2)
  })

  it('can drop one sender’s messages from a given commit index on', () => {
    const { traffic, send, delivered, fates } = proxy()
    traffic.rules = [rule({ do: 'drop' }, { from: ['n1'], when: { commitAtLeast: 10 } })]
    send(heartbeat(9))
    send(heartbeat(10))
    send(heartbeat(10), 'n2', 'n1')
    expect(delivered.map(([to]) => to)).toEqual(['n2', 'n1'])
    expect(fates()).toEqual(['passed', 'dropped', 'passed'])
  })

  it('can remove entries from an append, and the trace shows which entries arrived', () => {
    const { traffic, send, delivered, trace } = proxy()
    traffic.rules = [rule({ do: 'cut', afterIndex: 11 })]
    send(append(12, 11, 12))
    send(append(9, 11))
    expect(delivered).toEqual([
      ['n2', [11]],
      ['n2', 'whole'],
    ])
    expect(trace.trace.records[0]).toMatchObject({ fate: 'cut', delivered: [{ index: 11 }], message: { commit: 11 } })
    expect(trace.trace.records[0]?.message.entries).toHaveLength(2)
  })

  it('hold messages until the rules change, and then release each once and in order', () => {
    const { traffic, send, delivered, fates } = proxy()
    traffic.rules = [rule({ do: 'hold' }, { to: ['n2'] })]
    send(append(1, 11))
    send(append(2, 12))
    send(append(3, 13), 'n1', 'n3')
    expect(delivered).toEqual([['n3', 'whole']])
    traffic.rules = [rule({ do: 'hold' }, { when: { commitAtLeast: 2 } })]
    traffic.rules = []
    traffic.rules = []
    expect(delivered.map(([to]) => to)).toEqual(['n3', 'n2', 'n2'])
    expect(fates()).toEqual(['held', 'held', 'passed', 'released', 'released'])
  })

  it('delay a message by the given time, and drop it if a partition starts meanwhile', () => {
    const { traffic, send, delivered } = proxy()
    traffic.rules = [rule({ do: 'delay', ms: 50 })]
    send(append(1, 11))
    vi.advanceTimersByTime(49)
    expect(delivered).toEqual([])
    vi.advanceTimersByTime(1)
    expect(delivered).toHaveLength(1)
    send(append(1, 11))
    traffic.grudge = { n2: ['n1'] }
    vi.advanceTimersByTime(50)
    expect(delivered).toHaveLength(1)
  })
})

describe('a partition in the peer proxy', () => {
  it('drops and counts messages in one direction only, before any rule applies', () => {
    const { traffic, send, delivered, fates, countOf } = proxy()
    traffic.rules = [rule({ do: 'hold' })]
    traffic.grudge = { n2: ['n1'] }
    send(append(1, 11))
    traffic.rules = []
    send(append(1), 'n2', 'n1')
    expect(delivered).toEqual([['n1', 'whole']])
    expect(fates()).toEqual(['link-cut', 'passed'])
    expect(countOf('n1', 'n2')).toMatchObject({ delivered: 0, cut: 1 })
    expect(countOf('n2', 'n1')).toMatchObject({ delivered: 1, cut: 0 })
  })

  it('decides whether a probe is counted as cut or as delivered', () => {
    const { traffic, countOf } = proxy()
    traffic.grudge = { n2: ['n1'] }
    expect([traffic.probe('n1', 'n2'), traffic.probe('n2', 'n1')]).toEqual([false, true])
    expect(countOf('n1', 'n2')).toMatchObject({ probesCut: 1, probesDelivered: 0 })
    expect(countOf('n2', 'n1')).toMatchObject({ probesCut: 0, probesDelivered: 1 })
  })
})

describe('the peer proxy’s trace', () => {
  it('counts every heartbeat, but records one only if it changed or was not delivered', () => {
    const { traffic, send, trace } = proxy()
    send(heartbeat(1))
    send(heartbeat(1))
    send(heartbeat(2))
    traffic.rules = [rule({ do: 'drop' })]
    send(heartbeat(2))
    send(heartbeat(2))
    expect(trace.trace.records.map(({ message, fate }) => `${message.commit} ${fate}`)).toEqual([
      '1 passed',
      '2 passed',
      '2 dropped',
      '2 dropped',
    ])
    expect(trace.trace.counts).toEqual({ heartbeat: 5 })
  })

  it('counts the records beyond its size limit, and still passes them to waiting callers', async () => {
    const { send, trace } = proxy(2)
    for (const commit of [1, 2, 3]) send(append(commit, 11))
    const waiting = trace.wait([{ type: 'append', commitAtLeast: 4 }], 0, 1_000)
    send(append(4, 12))
    expect(trace.trace.records).toHaveLength(2)
    expect(trace.trace.notKept).toBe(2)
    expect((await waiting)?.[0]?.message.commit).toBe(4)
  })

  it('finds the first match for each pattern from a given record on, and gives up at the deadline', async () => {
    const { send, trace } = proxy()
    send(append(1, 11))
    send(append(2, 12))
    expect((await trace.wait([{ type: 'append' }], 0, 10))?.[0]?.n).toBe(0)
    expect((await trace.wait([{ type: 'append' }], 1, 10))?.[0]?.n).toBe(1)
    expect(await trace.wait([{ type: 'append' }, { type: 'vote' }], 0, 10)).toBeUndefined()
  })
})
