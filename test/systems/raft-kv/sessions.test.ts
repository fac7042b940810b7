import { describe, expect, it } from 'vitest'
import type { CommandIdentity } from '../../../systems/raft-kv/machine/command.ts'
import type { Propose } from '../../../systems/raft-kv/raft/messages.ts'
import { RETRY_US } from '../../../systems/raft-kv/timing.ts'
import { accepted, heartbeatReply, write } from './made.ts'
import { OneNode } from './one-node.ts'

/** Builds the proposal of n3's first write, as the leader receives it. */
const proposal = (value = 5, session: Partial<CommandIdentity> = {}): Propose => ({
  type: 'propose',
  command: { type: 'write', key: 'k', value },
  session: { id: 'n3.1', serial: 1, ackedBelow: 1, openedAt: 0, ...session },
})

const leader = () => new OneNode().lead().receive('n2', accepted(1, 1))
const local = (node: OneNode) => node.request(99, 'read-local', null).replies[0]?.value

describe('a retried command (Raft paper, section 8, and dissertation 6.3)', () => {
  it('is not appended again while it is in the log and uncommitted', () => {
    const node = leader().receive('n3', proposal(), proposal())
    expect(node.state.log.lastIndex).toBe(2)
    expect(node.sentOf('append-entries')).toEqual([])
  })

  it('is not appended again by a later leader that has it uncommitted', () => {
    const node = new OneNode({ entries: [write(1, 5, { id: 'n3.1' })] }).lead().receive('n3', proposal())
    expect(node.state.log.lastIndex).toBe(2)
  })

  it('is not confused with other commands of the same session or of another session', () => {
    const node = leader().receive('n3', proposal(), proposal(6, { serial: 2 }), proposal(7, { id: 'n2.1' }))
    expect(node.state.log.lastIndex).toBe(4)
  })

  it('is applied only once even if it is committed twice', () => {
    const node = leader().receive('n3', proposal()).receive('n2', accepted(1, 2)).request(7, 'write', 6)
    node.receive('n2', accepted(1, 3)).receive('n3', proposal()).receive('n2', accepted(1, 4))
    expect(node.state).toMatchObject({ appliedIndex: 4 })
    expect(node.marks).toContain('repeated command not applied again')
    expect(local(node)).toEqual([3, 6])
  })
})

describe('a raft-kv node’s own client session', () => {
  it('is named after the node’s incarnation, opens at its initial commit index, and numbers its commands', () => {
    const before = { entries: [write(1, 1), write(1, 2)], commit: 2 }
    const node = new OneNode(before, { life: 4 }).heartbeat({ commit: 2 }).request(7, 'write', 5)
    expect(node.sentOf('propose')).toMatchObject([
      { to: 'n2', session: { id: 'n1.4', serial: 1, ackedBelow: 1, openedAt: 2 } },
    ])
    node.request(8, 'write', 6)
    expect(node.sentOf('propose')).toMatchObject([{ session: { serial: 2, ackedBelow: 1 } }])
  })

  it('acknowledges the commands for which no client is waiting any more', () => {
    const node = leader().request(7, 'write', 5).receive('n2', accepted(1, 2)).request(8, 'write', 6)
    expect(node.state.log.at(3)).toMatchObject({ session: { serial: 2, ackedBelow: 2 } })
  })

  it('is replaced once it has expired, while a waiting command keeps the old one', () => {
    const node = new OneNode({}, { settings: { sessions: '2' } }).lead().request(7, 'write', 5)
    node.receive('n3', proposal(6, { id: 'n2.1' }), proposal(7, { id: 'n3.1' })).receive('n2', accepted(1, 4))
    expect(node.marks).toContain('session expired')
    node.request(8, 'write', 8).request(9, 'write', 9).receive('n2', accepted(1, 5))
    expect(node.replies).toMatchObject([{ request: 8, type: 'info', error: { code: 'session-expired' } }])
    node.request(10, 'write', 10).receive('n2', accepted(1, 7))
    expect(node.replies).toMatchObject([
      { request: 9, type: 'info' },
      { request: 10, type: 'ok' },
    ])
    expect(node.request(11, 'write', 11).state.log.at(8)).toMatchObject({ session: { id: 'n1.1.1', openedAt: 5 } })
  })

  it('is replaced after a restart, so that new commands are not mistaken for old ones', () => {
    const node = new OneNode({}, { nodes: 1 }).lead().request(7, 'write', 5).restarted().lead().request(8, 'write', 6)
    expect(local(node)).toEqual([4, 6])
    expect(node.state.log.at(4)).toMatchObject({ session: { id: 'n1.2', serial: 1 } })
  })

  it('does not answer a client with the result of a command from before the restart', () => {
    const node = new OneNode({ entries: [write(1, 5, { id: 'n1.1' })], term: 1 }, { life: 2 }).heartbeat()
    node.request(7, 'write', 6).heartbeat({ commit: 1 })
    expect(node.state.appliedIndex).toBe(1)
    expect(node.replies).toEqual([])
  })

  it('does not answer a client with the result of another node’s command that has the same serial', () => {
    const node = new OneNode().append({}).request(7, 'write', 5)
    expect(node.append({ entries: [write(1, 6, { id: 'n3.1' })], leaderCommit: 1 }).replies).toEqual([])
  })
})

describe('a raft-kv node with an unanswered request', () => {
  const waiting = () => new OneNode().heartbeat({ term: 1 }).request(7, 'write', 5)

  it('resends the same command after each retry interval', () => {
    const node = waiting()
    const [first] = node.sentOf('propose')
    expect(node.hasSetTimer('requests')).toBe(true)
    expect(node.elapse(RETRY_US - 1).fire('requests').sent).toEqual([])
    for (let i = 0; i < 3; i++) expect(node.elapse(RETRY_US).fire('requests').sent).toEqual([first])
    expect(node.hasSetTimer('requests')).toBe(true)
  })

  it('resends a command to whichever node is now the leader', () => {
    const node = waiting().heartbeat({ term: 2, from: 'n3' }).elapse(RETRY_US).fire('requests')
    expect(node.sentOf('propose')).toMatchObject([{ to: 'n3' }])
  })

  it('appends the command itself if it has become leader', () => {
    const node = waiting().lead().elapse(RETRY_US).fire('requests')
    expect(node.state.log.at(2)).toMatchObject({ command: { value: 5 }, session: { id: 'n1.1', serial: 1 } })
    expect(node.receive('n2', accepted(2, 2)).replies).toMatchObject([{ request: 7, type: 'ok', value: [2, 5] }])
  })

  it('does not resend while it knows no leader', () => {
    const node = waiting().campaign().elapse(RETRY_US).fire('requests')
    expect(node.sent).toEqual([])
    expect(node.hasSetTimer('requests')).toBe(true)
  })

  it('does not resend with retries=off', () => {
    const node = new OneNode({}, { settings: { retries: 'off' } }).heartbeat().request(7, 'write', 5)
    expect(node.elapse(RETRY_US).fire('requests').sent).toEqual([])
  })

  it('also resends reads, but not watches, which it serves locally', () => {
    const node = new OneNode().heartbeat().request(7, 'read', null).request(8, 'watch', 1).elapse(RETRY_US)
    expect(node.fire('requests').sent).toEqual([{ type: 'read-index', request: 7, to: 'n2' }])
    node.receive('n2', { type: 'read-index-reply', request: 7, index: 0 })
    expect(node.replies).toMatchObject([{ request: 7, type: 'ok' }])
    expect(node.elapse(RETRY_US).fire('requests').sent).toEqual([])
  })

  it('does not resend a read if it is the leader, because any later heartbeat round confirms it', () => {
    const node = leader().request(7, 'read', null).elapse(RETRY_US).fire('requests')
    expect(node.sent).toEqual([])
    expect(node.fire('heartbeat').receive('n2', heartbeatReply(1, 3)).replies).toHaveLength(1)
  })

  it('stops resending once the request is answered', () => {
    const node = leader().request(7, 'write', 5).receive('n2', accepted(1, 2), heartbeatReply(1, 1)).elapse(RETRY_US)
    expect(node.fire('requests').effects).toEqual([])
  })
})
