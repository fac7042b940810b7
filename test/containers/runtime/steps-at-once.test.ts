/** Several steps of a plan change and measure one cluster at the same time. No test here depends on how fast they are. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { HelperChannel } from '../../../harness/runtime/docker/helper-channel.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { startListeners } from './listener-system.ts'

describeWithEngine('steps that act on containers at the same time', () => {
  let listeners: Awaited<ReturnType<typeof startListeners>>
  beforeAll(async () => {
    listeners = await startListeners(3)
  })
  afterAll(() => listeners?.cluster.stop())

  const drop = (fault, grudge) => listeners.cluster.ports.perform({ port: 'links', do: 'drop', fault, grudge })
  const restore = (fault) => listeners.cluster.ports.perform({ port: 'links', do: 'restore', fault })
  const measure = (grudge) => listeners.cluster.ports.measure({ port: 'links', grudge })

  it('confirm each cycle of two flaps, and the packet counters go on through the cycles', async () => {
    const flap = async (fault, grudge) => {
      const cycles = []
      for (let cycle = 0; cycle < 10; cycle++) {
        await drop(fault, grudge)
        cycles.push(await measure(grudge))
        await restore(fault)
      }
      return cycles
    }
    const [first, second] = await Promise.all([flap(1, { n1: ['n2'] }), flap(2, { n1: ['n3'], n3: ['n2'] })])
    expect([...first, ...second].filter(({ holds }) => !holds)).toEqual([])
    const counts = first.map(({ detail }) => detail.packets['n2 -> n1'])
    for (const [cycle, { dropped, probesArrived, droppedInAll }] of counts.entries()) {
      expect([dropped > 0, probesArrived]).toEqual([true, 0])
      expect(droppedInAll).toBeGreaterThan(counts[cycle - 1]?.droppedInAll ?? 0)
    }
    expect(await measure({})).toMatchObject({ holds: true, detail: { open: 6 } })
  })

  it('may overlap on one server in any order, and the last one decides its state', async () => {
    const { ports } = listeners.cluster
    const nodes = ['n1']
    const all = (...steps) => steps.map((what) => ports.perform({ port: 'process', do: what, nodes }))
    const isIn = async (state) => (await ports.measure({ port: 'process', nodes, state })).holds
    await Promise.all([...all('start', 'resume', 'pause', 'pause', 'start'), isIn('dead')])
    expect(await isIn('paused')).toBe(true)
    await Promise.all([isIn('paused'), ...all('kill', 'resume', 'pause', 'kill'), drop(3, { n1: ['n2'] })])
    expect(await isIn('dead')).toBe(true)
    const [, cut] = await Promise.all([...all('start'), measure({ n1: ['n2'] })])
    expect([await isIn('running'), cut.holds]).toEqual([true, true])
    await restore(3)
  })

  it('go on after the program behind a channel was killed', async () => {
    const kill = 'for p in /proc/[0-9]*; do [ "$(< $p/comm)" = nft ] && kill -KILL ${p#/proc/} && echo killed; done'
    expect((await listeners.runIn('n2', ['bash', '-c', kill])).stdout).toBe('killed\n')
    await drop(4, { n2: ['n1'] })
    expect(await measure({ n2: ['n1'] })).toMatchObject({ holds: true })
    await restore(4)
  })

  it('get the whole output of their own commands, and a closed channel leaves no process', async () => {
    const helper = (await connectEngine()).docker.getContainer(`ordeal-${listeners.run}-n3-net`)
    const programs = async () =>
      (await listeners.runIn('n3', ['bash', '-c', 'grep -lx nft /proc/[0-9]*/comm'])).stdout.trim().split('\n')
    const channel = new HelperChannel({ name: 'n3', helper })
    const texts = ['a', `it's "$HOME" \\n\n\`ä\``].map((text) => text.repeat(3_000))
    const printed = await Promise.all(texts.map((text) => channel.run(['printf', '%s', text])))
    expect(printed).toEqual(texts.map((output) => ({ isOk: true, output })))
    expect(await channel.run(['bash', '-c', 'echo no >&2; exit 3'])).toEqual({ isOk: false, output: 'no' })
    expect(await channel.nft('list table ip absent')).toMatchObject({ isOk: false })
    expect(await programs()).toHaveLength(2)
    await channel.close()
    await expect.poll(programs, { timeout: 20_000 }).toHaveLength(1)
  })
})
