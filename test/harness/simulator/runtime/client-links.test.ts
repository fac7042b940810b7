/** Tests faults between clients and simulated nodes, which must not affect the traffic between nodes. */
import { describe, expect, it } from 'vitest'
import type { Completion } from '../../../../harness/contracts/client.ts'
import type { Json } from '../../../../harness/core/json.ts'
import { createSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'
import { ECHO } from './echo-system.ts'

type TimedResult = {
  readonly what: Json
  readonly type: Completion['type']
  readonly code?: string
  readonly atMs: number
}

function echo() {
  const cluster = createSimCluster(ECHO, { nodes: 3, seed: 1, settings: {} })
  const results: TimedResult[] = []
  return {
    cluster,
    results,
    call: (node: string, f: string, value: Json, deadlineMs = 50) =>
      cluster.invoke(node, { f, value }, deadlineMs, ({ type, error }) =>
        results.push({ what: value, type, ...(error && { code: error.code }), atMs: cluster.nowNs() / 1e6 }),
      ),
    harm: (how: 'cut' | 'stall', fault: number, ...nodes: readonly string[]) =>
      cluster.ports.perform({ port: 'clients', do: how, fault, nodes }),
    restore: (fault: number) => cluster.ports.perform({ port: 'clients', do: 'restore', fault }),
    at: (timeMs: number, act: () => void) => cluster.wakeAt(timeMs * 1e6, act),
    finish: () => {
      while (cluster.advance());
    },
  }
}

const summaries = (results: readonly TimedResult[]) =>
  results.map(({ what, type, code }) => [what, type, code].filter(Boolean).join(' '))

describe('a node that is cut off from clients', () => {
  it('receives no client requests but still talks to its peers, and other nodes are unaffected', () => {
    const { call, harm, finish, results, cluster } = echo()
    harm('cut', 1, 'n2')
    call('n2', 'write', 'lost')
    call('n1', 'relay', 'n2')
    call('n3', 'write', 'heard')
    finish()
    expect(summaries(results).sort()).toEqual(['heard ok', 'lost info deadline', 'n2 ok'])
    expect(cluster.ports.measure({ port: 'clients', nodes: ['n2'], mishap: 'cut' })).toMatchObject({ holds: true })
    expect(cluster.ports.measure({ port: 'clients', nodes: ['n1', 'n2'], mishap: 'cut' })).toEqual({
      holds: false,
      detail: { untouched: ['n1'] },
    })
  })

  it('receives requests sent after the heal, but never those sent during the cut', () => {
    const { call, harm, restore, at, finish, results } = echo()
    harm('cut', 1, 'n2')
    call('n2', 'write', 'lost')
    at(100, () => restore(1))
    at(101, () => call('n2', 'load', null))
    at(102, () => call('n2', 'write', 'later'))
    finish()
    expect(summaries(results)).toEqual(['lost info deadline', 'ok', 'later ok'])
  })

  it('still delivers the reply to a request that it received before the cut', () => {
    const { call, harm, at, finish, results } = echo()
    call('n2', 'after', 10_000)
    at(5, () => harm('cut', 1, 'n2'))
    finish()
    expect(summaries(results)).toEqual(['10000 ok'])
  })
})

describe('a node whose client connections are stalled', () => {
  it('receives the held requests in order when the fault ends, even those that have timed out', () => {
    const { call, harm, restore, at, finish, results, cluster } = echo()
    harm('stall', 1, 'n2')
    call('n2', 'write', 'late', 50)
    at(90, () => call('n2', 'write', 'waited for', 50))
    at(100, () => restore(1))
    finish()
    expect(summaries(results)).toEqual(['late info deadline', 'waited for ok'])
    expect(results[1]?.atMs).toBeGreaterThan(100)
    cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n2'] })
    cluster.ports.perform({ port: 'process', do: 'start', nodes: ['n2'] })
    const loaded: Json[] = []
    cluster.invoke('n2', { f: 'load', value: null }, 50, ({ value }) => loaded.push(value))
    finish()
    expect(loaded).toEqual([['late', 'waited for']])
  })

  it('receives held requests only after the last stall ends, and loses those sent during a cut', () => {
    const { call, harm, restore, at, finish, results } = echo()
    harm('stall', 1, 'n2')
    harm('stall', 2, 'n2')
    call('n2', 'write', 'waits', 500)
    at(10, () => restore(1))
    at(20, () => harm('cut', 3, 'n2'))
    at(30, () => call('n2', 'write', 'cut', 100))
    at(200, () => restore(3))
    at(210, () => restore(2))
    finish()
    expect(summaries(results)).toEqual(['cut info deadline', 'waits ok'])
    expect(results[1]?.atMs).toBeGreaterThan(210)
  })
})

describe('a client link fault that affects no request', () => {
  it('leaves the rest of the simulation identical to a run without it', () => {
    const hashes = [false, true].map((isHarmed) => {
      const { call, harm, restore, at, finish, cluster } = echo()
      at(1, () => isHarmed && harm('cut', 1, 'n2'))
      at(2, () => isHarmed && restore(1))
      at(3, () => call('n2', 'relay', 'n3'))
      finish()
      return cluster.eventHash()
    })
    expect(hashes[0]).toBe(hashes[1])
  })
})
