import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import type { LinkQuality } from '../../../harness/core/faults/link-quality.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { startListeners } from './listener-system.ts'

const GOOD: LinkQuality = { lossPpm: 0, duplicatePpm: 0, reorderPpm: 0, reorderUs: 0, delayUs: 0, clogged: false }

describeWithEngine('a degraded link between containers', () => {
  let listeners: Awaited<ReturnType<typeof startListeners>>
  beforeAll(async () => {
    listeners = await startListeners(3)
    for (const node of ['n1', 'n2', 'n3']) await listeners.logWith(node, `start 1 on ${node}`)
  })
  afterAll(() => listeners?.cluster.stop())
  afterEach(async () => {
    for (const fault of [0, 1]) {
      await listeners.cluster.ports.perform({ port: 'quality', do: 'reset', fault })
      await listeners.cluster.ports.perform({ port: 'links', do: 'restore', fault })
    }
  })

  const set = (links: Grudge, quality: Partial<LinkQuality>, fault = 0) =>
    listeners.cluster.ports.perform({ port: 'quality', do: 'set', fault, links, quality: { ...GOOD, ...quality } })
  const reset = (fault = 0) => listeners.cluster.ports.perform({ port: 'quality', do: 'reset', fault })
  const measure = (links: Grudge, quality: Partial<LinkQuality>) =>
    listeners.cluster.ports.measure({ port: 'quality', links, quality: { ...GOOD, ...quality } })
  const inHelper = async (node: string, command: readonly string[]) => {
    const { docker } = await connectEngine()
    return execIn(docker.getContainer(`ordeal-${listeners.run}-${node}-net`), command)
  }

  /**
   * Measures, independently of the fault port, how many milliseconds a TCP connection to a closed port takes to be
   * refused. It returns the median of five tries, because a busy machine can delay any one of them.
   */
  async function refusedAfterMs(from: string, to: string): Promise<number> {
    // The script uses only bash built-ins, because on a busy machine starting a process can alone exceed the test's
    // time bounds.
    const script = `s=$EPOCHREALTIME; echo > /dev/tcp/${await listeners.addressOf(to)}/81; echo $s $EPOCHREALTIME`
    const { stdout } = await inHelper(from, ['bash', '-c', `for _ in {1..5}; do ${script}; done`])
    const tries = stdout
      .trim()
      .split('\n')
      .map((line) => line.split(' ').map(Number))
    return tries.map(([start, end]) => (end - start) * 1_000).sort((a, b) => a - b)[2]
  }

  it('is not detected before any fault is injected', async () => {
    expect(await measure({ n1: ['n2'] }, { delayUs: 2_000 })).toMatchObject({ holds: false })
    expect(await refusedAfterMs('n2', 'n1')).toBeLessThan(50)
  })

  it('delays only the packets from n2 to n1, as requested, and does not affect n3', async () => {
    await set({ n1: ['n2'] }, { delayUs: 200_000 })
    expect(await measure({ n1: ['n2'] }, { delayUs: 200_000 })).toMatchObject({
      holds: true,
      detail: { others: { links: 5 }, wrong: [] },
    })
    // Connections in both directions are slow, because the link n2 -> n1 carries the request of one and the reply of
    // the other.
    expect(await refusedAfterMs('n2', 'n1')).toBeGreaterThanOrEqual(200)
    expect(await refusedAfterMs('n1', 'n2')).toBeGreaterThanOrEqual(200)
    expect(await refusedAfterMs('n3', 'n1')).toBeLessThan(150)
    expect(await measure({ n2: ['n1'] }, { delayUs: 200_000 })).toMatchObject({ holds: false })
  })

  it('combines overlapping faults, and loses the effect of a fault that ends', async () => {
    await set({ n1: ['n2'] }, { delayUs: 50_000 }, 0)
    await set({ n1: ['n2', 'n3'] }, { lossPpm: 300_000 }, 1)
    expect(await measure({ n1: ['n2'] }, { delayUs: 50_000, lossPpm: 300_000 })).toMatchObject({ holds: true })
    await reset(0)
    expect(await measure({ n1: ['n2'] }, { delayUs: 50_000 })).toMatchObject({ holds: false })
    expect(await measure({ n1: ['n2', 'n3'] }, { lossPpm: 300_000 })).toMatchObject({ holds: true })
  })

  it('can hold back all packets and later deliver them in order', async () => {
    await set({ n1: ['n2'] }, { clogged: true })
    for (const text of ['first', 'second', 'third']) await listeners.send('n2', 'n1', text)
    await listeners.send('n3', 'n1', 'meanwhile')
    expect(await listeners.logWith('n1', 'meanwhile')).not.toContain('first')
    await reset()
    const log = await listeners.logWith('n1', 'third')
    expect([...log.matchAll(/got (\w+)/g)].map(([, text]) => text)).toEqual(['meanwhile', 'first', 'second', 'third'])
  })

  it('keeps its held packets while client faults on the same node start and end', async () => {
    const { perform } = listeners.cluster.ports
    await set({ n1: ['n2'] }, { clogged: true })
    await listeners.send('n2', 'n1', 'held')
    for (const fault of [1, 2]) {
      await perform({ port: 'clients', do: 'cut', fault, nodes: ['n1'] })
      await perform({ port: 'connections', do: 'reset', fault, nodes: ['n1'] })
      await perform({ port: 'clients', do: 'restore', fault })
      await perform({ port: 'connections', do: 'restore', fault })
    }
    await reset()
    await listeners.send('n2', 'n1', 'after')
    expect(await listeners.logWith('n1', 'got after')).toContain('got held')
  })

  it('and a partition can be measured without disturbing each other', async () => {
    await set({ n1: ['n2'] }, { clogged: true })
    const grudge = { n1: ['n3'], n2: ['n1'] }
    await listeners.cluster.ports.perform({ port: 'links', do: 'drop', fault: 0, grudge })
    expect(await listeners.cluster.ports.measure({ port: 'links', grudge })).toMatchObject({ holds: true })
    expect(await measure({ n1: ['n2'] }, { clogged: true })).toMatchObject({ holds: true })
  })

  it('is measured as healthy if something else has removed the packet rules', async () => {
    await set({ n1: ['n2'] }, { lossPpm: 300_000 })
    await inHelper('n1', ['iptables', '-t', 'raw', '-F'])
    expect(await measure({ n1: ['n2'] }, { lossPpm: 300_000 })).toMatchObject({
      holds: false,
      detail: { wrong: [expect.stringContaining('n2 -> n1 lost only')] },
    })
  })

  it('lets packets pass if its daemon is killed, and loses its packet rules if the daemon is terminated', async () => {
    const rules = async () => (await inHelper('n1', ['iptables-save', '-t', 'raw'])).stdout.match(/NFQUEUE/g)?.length
    await set({ n1: ['n2'] }, { clogged: true })
    expect(await rules()).toBe(1)
    await inHelper('n1', ['bash', '-c', 'kill -TERM $(pidof ordeal-links); while pidof ordeal-links; do :; done'])
    expect(await rules()).toBeUndefined()
    await reset()
    await set({ n1: ['n2'] }, { clogged: true })
    await inHelper('n1', ['bash', '-c', 'kill -KILL $(pidof ordeal-links); while pidof ordeal-links; do :; done'])
    expect(await rules()).toBe(1)
    expect(await refusedAfterMs('n2', 'n1')).toBeLessThan(150)
    await reset()
    expect(await rules()).toBeUndefined()
  })
})
