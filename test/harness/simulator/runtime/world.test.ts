import { describe, expect, it } from 'vitest'
import type { Completion } from '../../../../harness/contracts/client.ts'
import type { SimSystem } from '../../../../harness/contracts/sim-system.ts'
import { InternalError, PluginError, UsageError } from '../../../../harness/core/errors.ts'
import type { Json } from '../../../../harness/core/json.ts'
import { createSimCluster, startSimCluster, tryToStart } from '../../../../harness/simulator/runtime/cluster.ts'
import { recorder, type TraceEvent } from '../../../support/sim-recorder.ts'
import { ECHO } from './echo-system.ts'

type TimedResult = Completion & { readonly atMs: number }

function echo(seed = 1) {
  const trace: TraceEvent[] = []
  const cluster = createSimCluster(ECHO, { nodes: 3, seed, settings: {}, observe: recorder(trace) })
  const results: TimedResult[] = []
  const call = (node: string, f: string, value: Json, deadlineMs = 1000) =>
    cluster.invoke(node, { f, value }, deadlineMs, (completion) =>
      results.push({ ...completion, atMs: cluster.nowNs() / 1e6 }),
    )
  const at = (timeMs: number, act: () => void) => cluster.wakeAt(timeMs * 1e6, act)
  const finish = () => {
    while (cluster.advance());
  }
  return { cluster, trace, results, call, at, finish }
}

const drop = (grudge: Record<string, string[]>) => ({ port: 'links', do: 'drop', fault: 1, grudge }) as const
const kill = (node: string) => ({ port: 'process', do: 'kill', nodes: [node] }) as const
const start = (node: string) => ({ port: 'process', do: 'start', nodes: [node] }) as const

describe('a failure in a simulated system’s own code', () => {
  const broken: SimSystem = {
    ...ECHO,
    step: (state, event, context) => {
      if (event.type === 'request' && event.body.f === 'crash') throw new RangeError('no such shelf')
      return ECHO.step(state, event, context)
    },
  }

  it('crashes the node that threw, which is restarted and reported as a failure of the system', () => {
    const cluster = createSimCluster(broken, { nodes: 3, seed: 1, settings: {} })
    const results: Completion[] = []
    const call = (f: string) => cluster.invoke('n1', { f, value: 'n2' }, 1000, (completion) => results.push(completion))
    call('crash')
    cluster.wakeAt(500e6, () => call('relay'))
    cluster.wakeAt(2000e6, () => call('relay'))
    while (cluster.advance());
    expect(results).toMatchObject([
      { type: 'info', error: { code: 'connection-lost' } },
      { type: 'fail', error: { code: 'refused' } },
      { type: 'ok', value: 'n2' },
    ])
    expect(cluster.failures()).toEqual([
      {
        name: 'node-crashed',
        sentence: expect.stringMatching(
          /^n1 threw an error while it handled a request, at 0\.\d+ s: RangeError: no such shelf$/,
        ),
        stack: expect.stringContaining('world.test'),
      },
    ])
  })

  it('is reported as "never-ready" if the cluster does not become ready', () => {
    const never = { ...ECHO, ready: () => false }
    const options = { nodes: 3, seed: 1, settings: {} }
    expect(tryToStart(never, options).failures()).toMatchObject([{ name: 'never-ready' }])
    expect(() => startSimCluster(never, options)).toThrow(
      expect.objectContaining({ code: 'SIM_NOT_READY', exitCode: 4 }),
    )
  })

  it('is a plugin error rather than a node crash if the system’s leader() function throws', () => {
    const leader = () => {
      throw new RangeError('no such node')
    }
    expect(() => tryToStart({ ...ECHO, leader }, { nodes: 3, seed: 1, settings: {} })).toThrow(
      expect.objectContaining({
        code: 'SYSTEM_THREW',
        exitCode: 4,
        message: expect.stringContaining('leader() threw: RangeError: no such node'),
      }),
    )
  })
})

describe('the simulator (clients)', () => {
  it('answers a request that is relayed over two nodes within a few milliseconds', () => {
    const { results, call, finish } = echo()
    call('n1', 'relay', 'n2')
    finish()
    expect(results).toMatchObject([{ type: 'ok', value: 'n2' }])
    expect(results[0]?.atMs).toBeGreaterThan(0.5)
    expect(results[0]?.atMs).toBeLessThan(20)
  })

  it('returns a definite failure for a request to a dead node', () => {
    const { cluster, results, call, finish } = echo()
    cluster.ports.perform(kill('n1'))
    call('n1', 'relay', 'n2')
    finish()
    expect(results).toMatchObject([{ type: 'fail', value: 'n2', error: { code: 'refused' } }])
  })

  it('returns an unknown outcome for a request whose node is killed while handling it', () => {
    const { cluster, results, call, at, finish } = echo()
    call('n1', 'never', 7)
    at(100, () => cluster.ports.perform(kill('n1')))
    finish()
    expect(results).toMatchObject([{ type: 'info', value: 7, error: { code: 'connection-lost' } }])
    expect(results[0]?.atMs).toBeGreaterThan(100)
    expect(results[0]?.atMs).toBeLessThan(110)
  })

  it('times a request out at its deadline, and ignores the late answer', () => {
    const { results, call, finish } = echo()
    call('n1', 'after', 50_000, 20)
    finish()
    expect(results).toMatchObject([{ type: 'info', value: 50_000, error: { code: 'deadline' }, atMs: 20 }])
  })

  it('never cuts clients off through a partition between nodes', () => {
    const { cluster, results, call, finish } = echo()
    cluster.ports.perform(drop({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] }))
    call('n1', 'store', 5)
    finish()
    expect(results).toMatchObject([{ type: 'ok', value: 'synced' }])
  })

  it('refuses a system that answers a request twice', () => {
    const { call, finish } = echo()
    call('n1', 'twice', null)
    expect(finish).toThrow(PluginError)
  })
})

describe('the simulator (links)', () => {
  it('loses messages that arrive on a cut link, in that direction only', () => {
    const { cluster, results, call, trace, finish } = echo()
    cluster.ports.perform(drop({ n2: ['n1'] }))
    call('n1', 'relay', 'n2', 50)
    finish()
    call('n3', 'relay', 'n2', 50)
    finish()
    expect(results).toMatchObject([{ type: 'info' }, { type: 'ok' }])
    expect(trace.filter(({ type }) => type === 'lose')).toMatchObject([{ node: 'n2', from: 'n1', lost: 'cut' }])
  })

  it('loses the answer, not the request, when only the way back is cut', () => {
    const { cluster, call, trace, finish } = echo()
    cluster.ports.perform(drop({ n1: ['n2'] }))
    call('n1', 'relay', 'n2', 50)
    finish()
    expect(trace.filter(({ type }) => type === 'deliver')).toMatchObject([{ node: 'n2', from: 'n1' }])
    expect(trace.filter(({ type }) => type === 'lose')).toMatchObject([{ node: 'n1', from: 'n2' }])
  })

  it('loses a message that is in flight when the partition begins', () => {
    const { cluster, call, trace, finish } = echo()
    call('n1', 'relay', 'n2', 50)
    while (!trace.some(({ type }) => type === 'request')) cluster.advance()
    cluster.ports.perform(drop({ n2: ['n1'] }))
    finish()
    expect(trace.filter(({ type }) => type === 'lose')).toMatchObject([{ node: 'n2', lost: 'cut' }])
  })

  it('still delivers what a node sent before it was killed', () => {
    const { cluster, call, trace, finish } = echo()
    call('n1', 'relay', 'n2', 50)
    while (!trace.some(({ type }) => type === 'request')) cluster.advance()
    cluster.ports.perform(kill('n1'))
    finish()
    expect(trace.filter(({ type }) => type === 'deliver')).toMatchObject([{ node: 'n2', from: 'n1' }])
    expect(trace.filter(({ type }) => type === 'lose')).toMatchObject([{ node: 'n1', lost: 'dead' }])
  })

  it('does not deliver a message to a node that has restarted since it was sent', () => {
    const { cluster, call, trace, finish } = echo()
    call('n1', 'relay', 'n2', 50)
    while (!trace.some(({ type }) => type === 'request')) cluster.advance()
    cluster.ports.perform(kill('n2'))
    cluster.ports.perform(start('n2'))
    finish()
    expect(trace.filter(({ type }) => type === 'lose')).toMatchObject([{ node: 'n2', lost: 'dead' }])
  })
})

describe('the simulator (processes and time)', () => {
  it('keeps written data through a kill, even if it was not synced', () => {
    const { cluster, results, call, finish } = echo()
    call('n1', 'write', 'kept')
    finish()
    cluster.ports.perform(kill('n1'))
    cluster.ports.perform(start('n1'))
    call('n1', 'load', null)
    call('n2', 'load', null)
    finish()
    expect(results.map(({ value }) => value)).toEqual(['kept', ['kept'], []])
  })

  it('cancels the timers of a killed node, even if it restarts before they are due', () => {
    const { cluster, results, call, at, trace, finish } = echo()
    call('n1', 'after', 50_000, 200)
    at(20, () => cluster.ports.perform(kill('n1')))
    at(30, () => cluster.ports.perform(start('n1')))
    finish()
    expect(results).toMatchObject([{ type: 'info', error: { code: 'connection-lost' } }])
    expect(trace.some(({ type }) => type === 'timer')).toBe(false)
  })

  it('does nothing when a running node is started or a dead one is killed', () => {
    const { cluster, trace } = echo()
    const begun = trace.length
    cluster.ports.perform(start('n1'))
    expect(trace.length).toBe(begun)
    cluster.ports.perform(kill('n1'))
    cluster.ports.perform(kill('n1'))
    expect(trace.length).toBe(begun + 1)
  })

  it('runs scheduled callbacks in order of time, and at once for a time that has passed', () => {
    const { cluster, at, finish } = echo()
    const woken: [string, number][] = []
    at(2, () => {
      woken.push(['second', cluster.nowNs()])
      at(1, () => woken.push(['past', cluster.nowNs()]))
    })
    at(1, () => woken.push(['first', cluster.nowNs()]))
    cluster.wakeAt(2_000_001, () => woken.push(['third', cluster.nowNs()]))
    finish()
    expect(woken).toEqual([
      ['first', 1_000_000],
      ['second', 2_000_000],
      ['past', 2_000_000],
      ['third', 2_001_000],
    ])
  })

  it('does not advance its clock to the deadline of a request that was already answered', () => {
    const { cluster, call, finish } = echo()
    call('n1', 'store', 1, 60_000)
    finish()
    expect(cluster.nowNs()).toBeLessThan(20_000_000)
    expect(cluster.advance()).toBe(false)
  })

  it('throws for a node count that the system does not support, and for a full event queue', () => {
    expect(() => createSimCluster(ECHO, { nodes: 0, seed: 1, settings: {} })).toThrow(UsageError)
    expect(() => createSimCluster(ECHO, { nodes: 6, seed: 1, settings: {} })).toThrow(UsageError)
    const tiny = createSimCluster(ECHO, { nodes: 1, seed: 1, settings: {}, eventQueueMax: 1 })
    tiny.wakeAt(1, () => {})
    expect(() => tiny.wakeAt(1, () => {})).toThrow(InternalError)
  })

  it('produces the same events for the same seed, and different events for another seed', () => {
    const run = (seed: number) => {
      const { trace, call, finish } = echo(seed)
      for (let i = 0; i < 20; i++) call(`n${(i % 3) + 1}`, 'relay', `n${((i + 1) % 3) + 1}`)
      finish()
      return JSON.stringify(trace)
    }
    expect(run(5)).toBe(run(5))
    expect(run(5)).not.toBe(run(6))
  })
})
