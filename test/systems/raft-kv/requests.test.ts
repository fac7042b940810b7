import { describe, expect, it } from 'vitest'
import { REQUEST_TIMEOUT_US } from '../../../systems/raft-kv/timing.ts'
import { accepted, entries, write } from './made.ts'
import { OneNode } from './one-node.ts'

const leader = () => new OneNode().lead().receive('n2', accepted(1, 1))

describe('a raft-kv node that receives a client request', () => {
  it.each([
    ['read', null],
    ['write', 5],
    ['cas', [1, 2]],
    ['append', 5],
    ['acquire', 'me'],
    ['holder', null],
  ])('fails a %s definitely and sends nothing if it knows no leader', (f, value) => {
    const node = new OneNode().request(7, f, value)
    expect(node.replies).toMatchObject([{ type: 'fail', value, error: { code: 'no-leader' } }])
    expect(node.sent).toEqual([])
    expect(node.state.waits.size).toBe(0)
  })

  it.each([
    ['enqueue', 1],
    ['write', null],
    ['cas', [1]],
  ])('rejects %s with the value %o as a bad request without proposing it', (f, value) => {
    const node = leader().request(7, f, value)
    expect(node.replies).toMatchObject([{ type: 'fail', value, error: { code: 'bad-request' } }])
    expect(node.state.log.lastIndex).toBe(1)
  })

  it('forwards a command to the leader, and replies once it has applied the command itself', () => {
    const node = new OneNode().append({}).request(7, 'write', 5)
    const [propose] = node.sentOf('propose')
    expect(propose).toMatchObject({ to: 'n2', command: { type: 'write', key: 'k', value: 5 } })
    expect(node.append({ entries: [write(1, 5, propose?.session)] }).replies).toEqual([])
    expect(node.heartbeat({ commit: 1 }).replies).toEqual([{ request: 7, type: 'ok', value: [1, 5] }])
    expect(node.state.waits.size).toBe(0)
  })

  it('drops a forwarded proposal if it is not the leader', () => {
    const session = { id: 'n3.1', serial: 1, ackedBelow: 1, openedAt: 0 }
    const command = { type: 'write', key: 'k', value: 5 } as const
    expect(new OneNode().receive('n3', { type: 'propose', command, session }).effects).toEqual([])
  })

  it('answers a failed compare-and-set with the value that it saw', () => {
    const node = leader().request(7, 'cas', [1, 2]).receive('n2', accepted(1, 2))
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: { applied: false, seen: [0, null] } }])
  })
})

describe('a request that times out in raft-kv', () => {
  it('has an unknown outcome if it is a command, which may still be applied', () => {
    const node = leader().request(7, 'write', 5).elapse(REQUEST_TIMEOUT_US).fire('requests')
    expect(node.replies).toMatchObject([{ request: 7, type: 'info', value: 5, error: { code: 'timed-out' } }])
    expect(node.state.waits.size).toBe(0)
    expect(node.hasSetTimer('requests')).toBe(false)
  })

  it.each([
    ['read', null],
    ['watch', 9],
  ])('fails definitely if it is a %s, which has observed nothing', (f, value) => {
    const node = leader().request(7, f, value).elapse(REQUEST_TIMEOUT_US).fire('requests')
    expect(node.replies).toMatchObject([{ request: 7, type: 'fail', value, error: { code: 'timed-out-read' } }])
  })

  it('is not given up before its deadline', () => {
    const node = leader()
      .request(7, 'read', null)
      .elapse(REQUEST_TIMEOUT_US - 1)
      .fire('requests')
    expect(node.replies).toEqual([])
    expect(node.hasSetTimer('requests')).toBe(true)
  })

  it('gets no second reply when its command is applied later', () => {
    const node = leader().request(7, 'write', 5).elapse(REQUEST_TIMEOUT_US).fire('requests')
    expect(node.receive('n2', accepted(1, 2)).replies).toEqual([])
    expect(node.state.appliedIndex).toBe(2)
  })
})

describe('a raft-kv node answers from its own state', () => {
  const behind = () => new OneNode({ entries: entries(1, 1) }).heartbeat({ commit: 1 })

  it('every read under reads=serializable', () => {
    const node = new OneNode({}, { settings: { reads: 'serializable' } }).request(7, 'read', null)
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: [0, null] }])
    expect(node.sent).toEqual([])
  })

  it('every read-local, which shows only committed entries', () => {
    const node = behind().request(7, 'read-local', null)
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: [1, 1] }])
    expect(node.sent).toEqual([])
  })
})

describe('raft-kv’s watch requests', () => {
  it('are answered at once if there already are events', () => {
    const node = new OneNode({ entries: entries(1, 1) }).heartbeat({ commit: 2 }).request(7, 'watch', 2)
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: { events: [[2, 2]], next: 3 } }])
  })

  it('wait for the next committed change of their own key', () => {
    const node = new OneNode().append({ entries: entries(1, 1) }).request(7, 'watch', 1)
    node.request(8, 'watch', 1, 'other')
    expect(node.replies).toEqual([])
    expect(node.heartbeat({ commit: 1 }).replies).toEqual([
      { request: 7, type: 'ok', value: { events: [[1, 1]], next: 2 } },
    ])
    expect(node.heartbeat({ commit: 2 }).replies).toEqual([])
  })

  it('survive a change of leader, because they need no leader', () => {
    const node = new OneNode()
      .append({ entries: entries(1) })
      .request(7, 'watch', 1)
      .campaign()
    expect(node.replies).toEqual([])
    expect(node.heartbeat({ term: 2, commit: 1 }).replies).toHaveLength(1)
  })
})
