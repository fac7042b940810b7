import { describe, expect, it } from 'vitest'
import { CLOCK_DRIFT_MAX } from '../../../systems/raft-kv/timing.ts'
import { accepted, entries, heartbeatReply } from './made.ts'
import { type Given, OneNode } from './one-node.ts'

const TIMEOUT_US = 1_000_000
const LEASE_US = TIMEOUT_US / CLOCK_DRIFT_MAX
const LEASE: Given = { settings: { reads: 'lease', 'check-quorum': 'on' } }

/** Returns a leader of term 1 whose no-op is committed, and whose current heartbeat round n2 has just acknowledged. */
function leader(given: Given = LEASE): OneNode {
  const node = new OneNode({}, given).lead().receive('n2', accepted(1, 1)).receive('n3', accepted(1, 1))
  return node.receive('n2', heartbeatReply(1, 1, node.nowUs))
}

const isServed = (node: OneNode) => node.request(7, 'read', null).replies.length === 1

describe('lease reads (Raft dissertation 6.4.1)', () => {
  it('are served without sending any message while the lease lasts', () => {
    const node = leader()
      .elapse(LEASE_US - 1)
      .request(7, 'read', null)
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: [0, null] }])
    expect(node.sent).toEqual([])
    expect(node.marks).toEqual(['lease read served'])
  })

  it('fall back to ReadIndex once the lease, an election timeout divided by the drift bound, has expired', () => {
    const node = leader().elapse(LEASE_US).request(7, 'read', null)
    expect(node.replies).toEqual([])
    expect(node.sentOf('heartbeat')).toHaveLength(2)
    expect(node.receive('n2', heartbeatReply(1, 2, node.nowUs)).replies).toHaveLength(1)
    expect(isServed(node.elapse(LEASE_US - 1))).toBe(true)
  })

  it('count the lease from the start of the heartbeat round, not from its acknowledgement', () => {
    const node = leader()
    const sentUs = node.nowUs
    node.elapse(LEASE_US).receive('n2', heartbeatReply(1, 1, sentUs))
    expect(isServed(node)).toBe(false)
  })

  it('get no lease from a rejected heartbeat', () => {
    const node = new OneNode({ term: 3 }, LEASE).lead().receive('n2', accepted(4, 1))
    const late = { from: 'n1', term: 1, round: 9, sentUs: node.nowUs }
    const [refusal] = new OneNode({ term: 4 }, { node: 'n2' }).heartbeat(late).sent
    expect(isServed(node.receive('n2', refusal as never))).toBe(false)
  })

  it('keep their lease when the acknowledgement of an older round arrives', () => {
    const node = leader().elapse(10)
    expect(isServed(node.receive('n2', heartbeatReply(1, 1, 0)))).toBe(true)
  })

  it('need a heartbeat round that a majority has acknowledged', () => {
    const node = leader({ ...LEASE, nodes: 5 })
    expect(isServed(node)).toBe(false)
    expect(isServed(node.receive('n3', heartbeatReply(1, 1, node.nowUs)))).toBe(true)
  })

  it('wait until the leader has committed an entry of its own term', () => {
    const node = new OneNode({ entries: entries(1) }, LEASE).lead()
    node.receive('n2', heartbeatReply(2, 1, node.nowUs))
    expect(isServed(node)).toBe(false)
    expect(node.receive('n2', accepted(2, 2)).replies).toMatchObject([{ request: 7, type: 'ok' }])
  })

  it('are not served without check-quorum, because followers may then vote at any time', () => {
    expect(isServed(leader({ settings: { reads: 'lease', 'check-quorum': 'off' } }))).toBe(false)
  })

  it('are not used unless the setting `reads` is lease', () => {
    expect(isServed(leader({ settings: { 'check-quorum': 'on' } }))).toBe(false)
  })

  it('also serve a read that a follower forwards', () => {
    const node = leader().receive('n3', { type: 'read-index', request: 9 })
    expect(node.sent).toEqual([{ type: 'read-index-reply', request: 9, index: 1, to: 'n3' }])
  })

  it('need no acknowledgement in a single-node cluster', () => {
    expect(isServed(new OneNode({}, { ...LEASE, nodes: 1 }).lead())).toBe(true)
  })
})

describe('a leader’s read lease (Raft dissertation 6.4.1 and 3.10)', () => {
  it('is not used during a leadership transfer, whether or not TimeoutNow was sent', () => {
    expect(isServed(leader().request(1, 'transfer', 'n2'))).toBe(false)
    expect(isServed(leader().request(7, 'write', 5).request(1, 'transfer', 'n2'))).toBe(false)
  })

  it('is not used after an abandoned transfer if TimeoutNow was sent, because the target may still campaign', () => {
    const node = leader().request(1, 'transfer', 'n2')
    expect(node.sentOf('timeout-now')).toHaveLength(1)
    node.elapse(2 * TIMEOUT_US).receive('n2', heartbeatReply(1, 1, node.nowUs))
    node.receive('n3', heartbeatReply(1, 1, node.nowUs))
    expect(node.leading.transfer).toBeUndefined()
    expect(isServed(node)).toBe(false)
  })

  it('is used again if a transfer was abandoned before TimeoutNow was sent', () => {
    const node = leader().request(7, 'write', 5).request(1, 'transfer', 'n2')
    expect(node.sentOf('timeout-now')).toEqual([])
    node.elapse(2 * TIMEOUT_US).receive('n3', heartbeatReply(1, 1, node.nowUs))
    expect(node.leading.transfer).toBeUndefined()
    node.request(8, 'read', null)
    expect(node.replies).toMatchObject([{ request: 8, type: 'ok' }])
  })
})
