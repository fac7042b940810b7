import { describe, expect, it } from 'vitest'
import type { RaftMonitor } from '../../../../checkers/raft/monitor/monitor.ts'
import { monitorOf } from '../../../../checkers/raft/monitor/raft-monitor.ts'
import { type RaftWindow, watchCluster } from '../../../../checkers/raft/monitor/watch.ts'
import { resolveSettings, type Settings } from '../../../../harness/contracts/options.ts'
import type { MessageType } from '../../../../harness/core/raft/message.ts'
import { startSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'
import { raftKv } from '../../../../systems/raft-kv/system.ts'
import { found, message, view } from './support/views.ts'

const { raft } = raftKv

/**
 * Monitors a simulated cluster that takes writes while its nodes lose power and restart one after another, alternating
 * leaders and other nodes.
 */
function watch(given: Settings, shown = raft): RaftMonitor {
  const settings = resolveSettings(raftKv.options, given)
  const monitor = monitorOf(shown, settings)
  const cluster = startSimCluster(raftKv, {
    nodes: 3,
    settings,
    seed: 5,
    observe: raft === undefined ? {} : watchCluster(raft, monitor),
  })
  const startNs = cluster.nowNs()
  let turn = 0
  for (let value = 1; value <= 400; value++) {
    const node = cluster.nodes[value % 3] ?? 'n1'
    cluster.invoke(node, { f: 'write', key: `k${value % 3}`, value }, 1000, () => {})
    cluster.invoke(node, { f: 'read', key: 'k0', value: null }, 1000, () => {})
    while (cluster.nowNs() < startNs + value * 50_000_000 && cluster.advance());
    if (value % 40 !== 20 && value % 40 !== 30) continue
    const victim = (turn % 2 === 0 ? cluster.leader?.() : undefined) ?? cluster.nodes[turn % 3] ?? 'n1'
    if (value % 40 === 20) cluster.ports.perform({ port: 'process', do: 'power', nodes: [victim] })
    else {
      turn++
      cluster.ports.perform({ port: 'process', do: 'start', nodes: cluster.nodes })
    }
  }
  return monitor
}

describe('monitoring a simulated cluster', () => {
  it('finds every property valid for a correct system, and each monitor has something to check', () => {
    const monitor = watch({ reads: 'lease' })
    expect(monitor.findings).toEqual([])
    // The voters of this cluster never change.
    const others = monitor.rows().filter(({ verdict }) => verdict !== 'valid')
    expect(others.map(({ checker, verdict }) => `${checker} ${verdict}`)).toEqual(['membership not-applicable'])
    const stats = Object.assign({}, ...monitor.rows().map((row) => row.stats))
    expect(stats.restarts).toBe(10)
    expect(stats.leaders).toBeGreaterThan(3)
    expect(stats.applied).toBeGreaterThan(300)
    expect(stats.promises).toBeGreaterThan(300)
  })

  it('does not claim to have checked quorums, reads, leases or pre-votes of a system that shows no details', () => {
    const rows = watch({ reads: 'lease' }, { ...raft, details: undefined }).rows()
    expect(rows.slice(0, 6).map(({ verdict }) => verdict)).toEqual(Array(6).fill('valid'))
    expect(rows.slice(6).map(({ verdict, reason }) => `${verdict}: ${reason}`)).toEqual(
      Array(6).fill('not-applicable: the system does not show its disk records, configurations and reads'),
    )
  })

  it('finds a lost acknowledged entry if nodes acknowledge before they sync', () => {
    expect(found(watch({ bug: 'log-before-fsync' }))).toContain('durability acknowledged-entry-lost')
  })

  it('finds an applied index beyond the commit index if nodes apply uncommitted entries', () => {
    expect(found(watch({ bug: 'apply-uncommitted' }))).toContain('commit-monotone applied-beyond-commit')
  })

  it('passes on only votes, vote replies and append replies, and decodes no other message, if the system shows no details', () => {
    const described: MessageType[] = []
    const events: string[] = []
    const types: RaftWindow = {
      view: () => view('L1'),
      typeOf: (type) => type as MessageType,
      describe: (from, to, type) => {
        described.push(type as MessageType)
        return message(from, to, type as MessageType)
      },
    }
    const observer = watchCluster(types, {
      stepped: (node) => events.push(`stepped ${node}`),
      sent: ({ type }) => events.push(`sent ${type}`),
      started: (node) => events.push(`started ${node}`),
      stopped: (node, how) => events.push(`stopped ${node} ${how}`),
      findings: [],
      foundCount: 0,
      rows: () => [],
    })
    observer.started('n1', 1)
    observer.step('n1', 'state', 2)
    for (const type of ['append', 'heartbeat', 'vote', 'pre-vote', 'vote-reply', 'append-reply', 'heartbeat-reply'])
      observer.sent('n1', 'n2', type, 3)
    observer.ended('n1', 4, 'power')
    expect(described).toEqual(['vote', 'vote-reply', 'append-reply'])
    expect(events).toEqual([
      'started n1',
      'stepped n1',
      ...['sent vote', 'sent vote-reply', 'sent append-reply'],
      'stopped n1 power',
    ])
  })
})
