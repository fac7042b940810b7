import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../../harness/contracts/options.ts'
import { matchesPattern } from '../../../../harness/core/raft/message.ts'
import { startSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'
import { SYSTEMS } from '../../../../systems/index.ts'
import { ECHO } from './echo-system.ts'

const RAFT_KV = SYSTEMS.find(({ name }) => name === 'raft-kv')

function start(system = RAFT_KV, options = {}) {
  const cluster = startSimCluster(system, {
    seed: 1,
    nodes: 3,
    settings: resolveSettings(system.options, {}),
    ...options,
  })
  return {
    cluster,
    watch(watched) {
      const events = []
      expect(cluster.watch(watched, (event) => events.push(event))).toBe(true)
      return events
    },
    act: (what, node) => cluster.ports.perform({ port: 'process', do: what, nodes: [node] }),
    run(seconds) {
      const endNs = cluster.nowNs() + seconds * 1e9
      while (cluster.nowNs() < endNs && cluster.advance());
    },
  }
}

describe('a watch of a simulated cluster', () => {
  it('reports each kill, power loss and start once, and no pause', () => {
    const { watch, act } = start()
    const [starts, exits] = [watch({ on: 'start' }), watch({ on: 'exit' })]
    for (const what of ['pause', 'resume', 'kill', 'kill', 'start', 'start']) act(what, 'n2')
    act('power', 'n3')
    expect({ starts, exits }).toEqual({ starts: [{ node: 'n2' }], exits: [{ node: 'n2' }, { node: 'n3' }] })
  })

  it('reports a server that crashes, and its restart', () => {
    const step = (state, event, context) =>
      event.type === 'request' ? event.no.such : ECHO.step(state, event, context)
    const { cluster, watch, run } = start({ ...ECHO, step })
    const [starts, exits] = [watch({ on: 'start' }), watch({ on: 'exit' })]
    cluster.invoke('n1', { f: 'read', value: null }, 100, () => {})
    run(10)
    const ending = { hasThrown: true, lines: [expect.stringContaining('TypeError')] }
    expect({ starts, exits }).toEqual({ starts: [{ node: 'n1' }], exits: [{ node: 'n1', ending }] })
  })

  it('reports the messages that a trace would show, also without a trace, and changes no event', () => {
    const [traced, watched] = [start(), start(RAFT_KV, { keepTrace: false })]
    const patterns = [{ type: 'vote' }, { type: 'vote', fates: ['dropped'] }]
    const seen = patterns.map((pattern) => watched.watch({ on: 'message', pattern }))
    watched.watch({ on: 'exit' })
    const before = traced.cluster.messages.count()
    for (const { cluster, act, run } of [traced, watched]) {
      act('kill', cluster.leader())
      run(5)
    }
    const records = traced.cluster.messages.trace().records.slice(before)
    for (const [i, pattern] of patterns.entries()) {
      const messages = records.filter((record) => matchesPattern(pattern, record)).map(({ message }) => message)
      expect(messages).not.toEqual([])
      expect(seen[i]).toEqual(
        messages.map(({ from, to, term }) => ({ node: to, text: `vote from ${from} to ${to} in term ${term}` })),
      )
    }
    expect(watched.cluster.eventHash()).toBe(traced.cluster.eventHash())
  })

  it('reports the heartbeats that a trace leaves out', () => {
    const { watch, run } = start()
    const beats = watch({ on: 'message', pattern: { type: 'heartbeat' } })
    run(5)
    expect(beats.length).toBeGreaterThan(20)
  })

  it('cannot see logs, or messages that the simulator cannot decode', () => {
    expect(start().cluster.watch({ on: 'log', pattern: /./ }, () => {})).toBe(false)
    expect(start(ECHO).cluster.watch({ on: 'message', pattern: { type: 'vote' } }, () => {})).toBe(false)
  })
})
