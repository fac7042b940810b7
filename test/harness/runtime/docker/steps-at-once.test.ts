/** Several steps of a plan call the ports at the same time. Fake containers show the order in which their calls arrive. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { ServerContainers } from '../../../../harness/runtime/docker/admin/server-containers.ts'
import { InTurn } from '../../../../harness/runtime/docker/in-turn.ts'
import { CpuPort } from '../../../../harness/runtime/docker/ports/cpu-port.ts'
import { isFrozen } from '../../../../harness/runtime/docker/ports/freezer.ts'
import { LinksPort } from '../../../../harness/runtime/docker/ports/links-port.ts'
import { processPort } from '../../../../harness/runtime/docker/ports/process-port.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const never = () => new Promise(() => {})

/** Returns a node whose server notes each call in `calls`. `own` replaces what a call does. */
function nodeOf(name, calls, own = {}) {
  const noted = ['kill', 'start', 'pause', 'unpause', 'update'].map((call) => [
    call,
    async () => {
      calls.push(`${call} ${name}`)
      await own[call]?.()
    },
  ])
  const inspect = async () => ({ State: { Running: true, Paused: false }, HostConfig: {} })
  return { name, server: { modem: {}, inspect, stats: never, ...own, ...Object.fromEntries(noted) } }
}

describe('the process port', () => {
  it('changes one node in the order of the calls, and another node meanwhile', async () => {
    const calls = []
    const killed = Promise.withResolvers()
    const port = processPort([nodeOf('n1', calls, { kill: () => killed.promise }), nodeOf('n2', calls)])
    const perform = (what, node) => port.perform({ port: 'process', do: what, nodes: [node] })
    const atFirst = [perform('kill', 'n1'), perform('start', 'n1')]
    await perform('pause', 'n2')
    expect(calls).toEqual(['kill n1', 'pause n2'])
    killed.resolve()
    await Promise.all(atFirst)
    expect(calls.at(-1)).toBe('start n1')
  })

  it('reports a refused pause of a server that runs on', async () => {
    const port = processPort([nodeOf('n1', [], { pause: () => Promise.reject(new Error('no freezer')) })])
    await expect(port.perform({ port: 'process', do: 'pause', nodes: ['n1'] })).rejects.toThrow('pause n1: no freezer')
  })
})

describe('a measurement that takes long', () => {
  it('delays no change of the CPU quota', async () => {
    const calls = []
    const port = new CpuPort([nodeOf('n1', calls)])
    void port.measure({ port: 'cpu', nodes: ['n1'], percent: 5 })
    void port.perform({ port: 'cpu', do: 'squeeze', fault: 1, nodes: ['n1'], percent: 5 })
    await nextTurn()
    expect(calls).toEqual(['update n1'])
  })

  it('delays no fault in a cluster whose servers can be replaced, but it does delay a replacement', async () => {
    const calls = []
    const servers = new ServerContainers([nodeOf('n1', calls)], never, new AbortController().signal)
    const ports = servers.guard({ names: [], measure: never, perform: async (step) => calls.push(step.do) })
    void ports.measure({ port: 'process', nodes: ['n1'], state: 'paused' })
    void ports.perform({ port: 'process', do: 'resume', nodes: ['n1'] })
    void servers.kill('n1')
    await nextTurn()
    expect(calls).toEqual(['resume'])
  })

  it('is repeated only if it fails and a change overlapped it', async () => {
    const turns = new InTurn()
    let looks = 0
    const { detail } = await turns.observe(async () => {
      if (++looks === 1) await turns.take(async () => {})
      return { holds: false, detail: looks }
    })
    expect(detail).toBe(2)
  })
})

describe('the links port', () => {
  /** `answer` gives nft's answer at a node. Each transaction is noted by the addresses that it drops. */
  async function installed(answer = () => ({ isOk: true, output: '' })) {
    const sent = []
    const nodes = ['n1', 'n2', 'n3'].map((name, i) => ({ name, address: `198.19.0.${i + 1}` }))
    const port = new LinksPort(nodes, ({ name }) => ({
      async nft(commands) {
        if (commands.startsWith('list')) return never()
        const dropped = [...commands.matchAll(/saddr 198\.19\.0\.(\d) jump/g)].map(([, last]) => `n${last}`)
        sent.push(`${name} ${commands.includes('add table') ? 'installs' : 'drops'} [${dropped}]`)
        return answer(name, sent.length)
      },
    }))
    await port.install()
    sent.length = 0
    const drop = (fault, grudge) => port.perform({ port: 'links', do: 'drop', fault, grudge })
    return { port, sent, drop, restore: (fault) => port.perform({ port: 'links', do: 'restore', fault }) }
  }

  it('sends each change in order to just the nodes whose rules change, while a measurement hangs', async () => {
    const { port, sent, drop, restore } = await installed()
    void port.measure({ port: 'links', grudge: {} })
    await Promise.all([
      drop(1, { n1: ['n2'] }),
      drop(2, { n1: ['n2'] }),
      restore(1),
      restore(2),
      drop(3, { n1: ['n3'] }),
    ])
    expect(sent).toEqual(['n1 drops [n2]', 'n1 drops []', 'n1 drops [n3]'])
  })

  it('changes a node while the helper of another does not answer', async () => {
    let isRestarting = false
    const { sent, drop } = await installed((name) => (isRestarting && name === 'n1' ? never() : { isOk: true }))
    isRestarting = true
    void drop(1, { n1: ['n2'] })
    void drop(2, { n2: ['n3'] })
    await nextTurn()
    expect(sent).toEqual(['n1 drops [n2]', 'n2 drops [n3]'])
  })

  it('installs all rules again at a node that has lost them', async () => {
    let refusals = 0
    const { sent, drop } = await installed(() => ({ isOk: refusals-- <= 0, output: 'Error: No such file' }))
    refusals = 1
    await drop(1, { n1: ['n2'] })
    expect(sent).toEqual(['n1 drops [n2]', 'n1 installs [n2]'])
    refusals = 2
    await expect(drop(2, { n2: ['n1'] })).rejects.toThrow('could not set the packet rules of n2: Error: No such file')
  })
})

it.each([
  ['version 1', '6:freezer:/docker/abc', 'freezer/docker/abc/freezer.state', 'FROZEN\n', 'FREEZING\n'],
  [
    'version 2',
    '0::/docker-abc.scope',
    'docker-abc.scope/cgroup.events',
    'populated 1\nfrozen 1\n',
    'populated 1\nfrozen 0\n',
  ],
])('a control group of %s is frozen only if the kernel says so of this container', (_, entry, file, frozen, thawed) => {
  const root = temporaryFolder()
  const write = (path, text) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  write('proc/7/cgroup', `${entry}\n`)
  write(`sys/fs/cgroup/${file}`, frozen)
  expect([isFrozen(7, 'abc', root), isFrozen(7, 'other', root), isFrozen(8, 'abc', root)]).toEqual([true, false, false])
  write(`sys/fs/cgroup/${file}`, thawed)
  expect(isFrozen(7, 'abc', root)).toBe(false)
})
