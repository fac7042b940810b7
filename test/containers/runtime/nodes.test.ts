import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { reap } from '../../../harness/runtime/docker/reaping/reaper.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, optionsOf, startListeners, withCommand } from './listener-system.ts'

describeWithEngine('a node in containers', () => {
  let listeners: Awaited<ReturnType<typeof startListeners>>
  beforeAll(async () => {
    listeners = await startListeners(2)
    for (const node of ['n1', 'n2']) await listeners.logWith(node, `start 1 on ${node}`)
  })
  afterAll(() => listeners?.cluster.stop())

  const process = (what: 'kill' | 'start' | 'pause' | 'resume' | 'power', nodes: readonly string[]) =>
    listeners.cluster.ports.perform({ port: 'process', do: what, nodes })
  const isIn = async (state: 'dead' | 'running' | 'paused', nodes: readonly string[]) =>
    (await listeners.cluster.ports.measure({ port: 'process', nodes, state })).holds

  it('is measured as running or dead according to its real state', async () => {
    expect([await isIn('running', ['n1', 'n2']), await isIn('dead', ['n1'])]).toEqual([true, false])
    await process('kill', ['n1'])
    expect([await isIn('dead', ['n1']), await isIn('dead', ['n1', 'n2']), await isIn('running', ['n1'])]).toEqual([
      true,
      false,
      false,
    ])
    await process('start', ['n1'])
    expect(await isIn('running', ['n1', 'n2'])).toBe(true)
    await listeners.logWith('n1', 'start 2 on n1')
  })

  it('can be paused and resumed repeatedly, and can be killed while it is paused', async () => {
    for (const what of ['pause', 'pause', 'start'] as const) await process(what, ['n1'])
    expect([await isIn('paused', ['n1']), await isIn('running', ['n1']), await isIn('dead', ['n1'])]).toEqual([
      true,
      false,
      false,
    ])
    for (const what of ['resume', 'resume'] as const) await process(what, ['n1'])
    expect(await isIn('running', ['n1', 'n2'])).toBe(true)
    for (const what of ['pause', 'kill', 'pause', 'resume'] as const) await process(what, ['n1'])
    expect(await isIn('dead', ['n1'])).toBe(true)
    await process('start', ['n1'])
    expect(await isIn('running', ['n1'])).toBe(true)
    await listeners.logWith('n1', 'start 3 on n1')
  })

  it('refuses a power loss, because it shares the host’s kernel', async () => {
    await expect(process('power', ['n1'])).rejects.toMatchObject({ code: 'NO_POWER' })
  })

  it('keeps its address, data and log across repeated kills and starts', async () => {
    const address = await listeners.addressOf('n2')
    await process('kill', ['n2'])
    await process('kill', ['n2'])
    await process('start', ['n2'])
    await process('start', ['n2'])
    await listeners.logWith('n2', 'start 2 on n2')
    await listeners.send('n1', 'n2', 'hello')
    await listeners.logWith('n2', `got hello from ${await listeners.addressOf('n1')}`)
    expect(await listeners.addressOf('n2')).toBe(address)
    expect(address).toMatch(/^198\.19\.\d+\.12$/)
  })

  it('saves its whole log across restarts, with timestamps', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'ordeal-test-'))
    await listeners.cluster.saveLogs(directory)
    const lines = (await readFile(join(directory, 'n2', 'server.log'), 'utf8')).trimEnd().split('\n')
    expect(lines.map((line) => line.replace(/^\S+Z /, '')).slice(0, 2)).toEqual(['start 1 on n2', 'start 2 on n2'])
    expect(lines.every((line) => /^\d{4}-\d\d-\d\dT[\d:.]+Z /.test(line))).toBe(true)
    await rm(directory, { recursive: true })
  })

  it('lists the packages in its images', async () => {
    const [first, second] = ((await listeners.cluster.packages?.()) ?? '').split('\n\n')
    for (const list of [first, second]) {
      expect(list).toMatch(/^# ordeal\/links:\S+/)
      expect(list).toMatch(/^nftables \d\S+$/m)
    }
  })

  it('has no added privileges and is only on the run’s own network', async () => {
    const { HostConfig } = await listeners.containerOf('n1').inspect()
    expect([HostConfig.CapAdd ?? [], HostConfig.Privileged]).toEqual([[], false])
    expect(HostConfig.NetworkMode).toMatch(/^container:/)
    const helper = await (await connectEngine()).docker.getContainer(`ordeal-${listeners.run}-n1-net`).inspect()
    expect(Object.keys(helper.NetworkSettings.Networks)).toEqual([`ordeal-${listeners.run}`])
  })
})

describeWithEngine('the start of a cluster', () => {
  const startOf = async (command: readonly string[], options = {}) =>
    startCluster(withCommand(command), { ...(await optionsOf(2)), ...options })

  it('reports a node that dies, with its last 20 log lines', async () => {
    const lines = Array.from({ length: 20 }, (_, i) => `  line ${i + 6}`)
    await expect(startOf(['bash', '-c', 'for i in {1..25}; do echo line $i >&2; done; exit 7'])).rejects.toMatchObject({
      code: 'NODE_DIED',
      message: expect.stringMatching(
        new RegExp(`^node n[12] ended with exit code 7 while starting\n${lines.join('\n')}$`),
      ),
    })
  })

  it('keeps the whole log of a node that dies, without colour codes', async () => {
    const logs = temporaryFolder()
    const script = 'for i in {1..25}; do printf "\\e[31mline $i\\e[0m\\n"; done; exit 7'
    const error = await startOf(['bash', '-c', script], { logs }).catch((thrown) => thrown)
    expect(error.hint).toContain(`The whole logs are in ${logs}`)
    const log = await readFile(join(logs, error.facts.node, 'server.log'), 'utf8')
    expect(log.replaceAll(/^\S+ /gm, '')).toBe(Array.from({ length: 25 }, (_, i) => `line ${i + 1}\n`).join(''))
  })

  it('reports a node that is not ready in time, with its last log lines', async () => {
    await expect(
      startOf(['bash', '-c', 'echo waiting for nobody; sleep infinity'], { readyDeadlineMs: 500 }),
    ).rejects.toMatchObject({ code: 'NOT_READY', message: expect.stringContaining('\n  waiting for nobody') })
  })

  it('reports the command that Docker could not start', async () => {
    await expect(startOf(['no-such-program', '--flag'])).rejects.toMatchObject({
      code: 'NODE_NOT_STARTED',
      message: expect.stringContaining('no-such-program'),
    })
  })

  it('gives a command that begins with a flag to the image’s entry point', async () => {
    const { docker } = await connectEngine()
    const options = await optionsOf(1)
    const base = await docker.createContainer({ Image: options.image, Entrypoint: ['echo', 'started with'] })
    const { Id: image } = await base.commit().finally(() => base.remove())
    onTestFinished(() => docker.getImage(image).remove())
    await expect(startCluster(withCommand(['-id', '1']), { ...options, image })).rejects.toThrow('started with -id 1')
  })

  it('explains how to build a missing ordeal image, or how to pull a third-party one', async () => {
    const options = await optionsOf(1)
    await expect(startCluster(LISTENER, { ...options, image: 'ordeal/nowhere:1-abc' })).rejects.toMatchObject({
      code: 'IMAGE_MISSING',
      hint: 'build it first: ordeal images build nowhere',
    })
    await expect(startCluster(LISTENER, { ...options, image: 'nowhere:1' })).rejects.toMatchObject({
      code: 'IMAGE_MISSING',
      hint: 'get it first: docker pull nowhere:1',
    })
  })

  it('refuses a run name that is not valid in container names', async () => {
    await expect(startCluster(LISTENER, { ...(await optionsOf(1)), run: '../x' })).rejects.toMatchObject({
      code: 'RUN_NAME',
    })
  })

  it('stops when it is aborted', async () => {
    const abort = new AbortController()
    const options = await optionsOf(1)
    const onProgress = (text: string): void => {
      if (text.startsWith('waiting')) abort.abort(new Error('enough'))
    }
    const start = startCluster(withCommand(['sleep', 'infinity']), { ...options, onProgress, signal: abort.signal })
    await expect(start).rejects.toThrow('enough')
  })

  it('leaves nothing behind when it fails', async () => {
    const { docker } = await connectEngine()
    const options = await optionsOf(2)
    await expect(startCluster(withCommand(['false']), options)).rejects.toMatchObject({ code: 'NODE_DIED' })
    const filters = { label: [`ordeal.run=${options.run}`] }
    expect(await docker.listContainers({ all: true, filters })).toEqual([])
    expect(await docker.listNetworks({ filters })).toEqual([])
    expect((await docker.listVolumes({ filters })).Volumes ?? []).toEqual([])
    expect((await reap(docker)).failures).toEqual([])
  })
})
