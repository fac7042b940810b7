/** Tests what ordeal concludes from the answers of each kind of engine, and what it then leaves out or refuses. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { release } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { limitsInForce } from '../../../../../harness/core/node-limits.ts'
import { conclusionOf, examineMachine } from '../../../../../harness/execute/machine/examine-machine.ts'
import { examineContainers } from '../../../../../harness/runtime/docker/attached/examine-containers.ts'
import { restore } from '../../../../../harness/runtime/docker/attached/restore.ts'
import { startClientProgram } from '../../../../../harness/runtime/docker/client-program.ts'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { LimitWatch } from '../../../../../harness/runtime/docker/limit-watch.ts'
import { NodeContainer } from '../../../../../harness/runtime/docker/node-container.ts'
import { Lease } from '../../../../../harness/runtime/docker/reaping/lease.ts'
import { startRelay } from '../../../../../harness/runtime/docker/tunnel/relay-container.ts'
import { helperOptions } from '../../../../../harness/runtime/docker/wall-clock/clock-helper.ts'
import { withContainer } from '../../../../../harness/runtime/docker/with-container.ts'
import { possibleFamilies, tryWhatIsNeeded } from '../../../../../harness/scenario/possible-families.ts'
import { faultFamily } from '../../../../../nemesis/index.ts'
import { etcd } from '../../../../../systems/etcd/system.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'
import { LINUX, needs } from '../../../../support/prerequisites.ts'

const VERSION = { Version: '9', ApiVersion: '1.41', KernelVersion: release(), Arch: 'amd64' }
const PODMAN = { ...VERSION, Components: [{ Name: 'Podman Engine' }] }
const ROOTLESS = { '/info': { SecurityOptions: ['name=rootless'], CgroupDriver: 'none' } }
const rootlessPodman = (host: object) => ({
  '/version': PODMAN,
  '/info': { Rootless: true, MemoryLimit: true, CpuCfsQuota: true, PidsLimit: true },
  '/v4.0.0/libpod/info': { host },
})

/** Starts an engine with these answers by path, and makes it the current one. Returns the bodies that it receives. */
async function useEngine(given: { readonly [path: string]: object }): Promise<readonly string[]> {
  const answers: typeof given = { '/version': VERSION, '/networks': [], ...given }
  const bodies: string[] = []
  const socket = join(temporaryFolder(), 'engine.sock')
  const server = createServer(async (request, response) => {
    bodies.push((await request.toArray()).join(''))
    const answer = answers[(request.url ?? '').replace(/\?.*/, '')]
    response.writeHead(answer === undefined ? 404 : 200).end(JSON.stringify(answer ?? { message: 'Not Found' }))
  })
  server.on('upgrade', ({ headers }, connection) => {
    bodies.push(`an upgrade with ${headers['content-length']} bytes`)
    connection.resume().end('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n')
  })
  await once(server.listen(socket), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  vi.stubEnv('DOCKER_HOST', `unix://${socket}`)
  return bodies
}

afterEach(() => {
  vi.unstubAllEnvs()
})

describe('an engine', needs(LINUX), () => {
  it('has a clock that is ahead if it says so, and is taken to agree if it does not say', async () => {
    await useEngine({ '/info': { SystemTime: new Date(Date.now() + 3_600_000).toISOString() } })
    expect(Math.round((await connectEngine()).traits.clockAheadMs / 600_000)).toBe(6)
    await useEngine({})
    expect((await connectEngine()).traits.clockAheadMs).toBe(0)
  })

  it.each([
    ['Docker 9', {}, { canFreeze: true, canLimitCpu: true, isVirtual: false }],
    ['Docker 9 (rootless)', ROOTLESS, { canFreeze: false, canLimitCpu: false }],
    ['Docker 9 (Docker Desktop)', { '/info': { OperatingSystem: 'Docker Desktop' } }, { isVirtual: true }],
    ['Docker 9 (Colima)', { '/info': { Name: 'colima-work' } }, { isVirtual: true }],
    ['Podman 9 (virtual machine)', { '/version': { ...PODMAN, KernelVersion: 'other' } }, { canUpdate: false }],
    ['Podman 9 (rootless)', rootlessPodman({ cgroupVersion: 'v1' }), { canFreeze: false, canLimitMemory: false }],
    [
      'Podman 9 (rootless)',
      rootlessPodman({ cgroupVersion: 'v2', cgroupManager: 'systemd', cgroupControllers: ['memory', 'pids'] }),
      { canFreeze: true, canLimitMemory: true, canLimitCpu: false },
    ],
  ])('is named %s, and its abilities are known (%#)', async (engine, answers, traits) => {
    await useEngine(answers)
    expect(await connectEngine()).toMatchObject({ facts: { engine }, traits })
  })
})

describe('on an engine without control groups', () => {
  it('CPU limits are left out before the run, with the reason, and pauses and clock skew stay', async () => {
    await useEngine(ROOTLESS)
    const names = ['pause', 'cpu', 'wall-jump']
    const refusals = await tryWhatIsNeeded(
      etcd,
      names.map((name) => faultFamily(name)),
    )
    const { families, leftOut } = possibleFamilies(
      { settings: { peers: 'direct' }, nemeses: names.map((family) => ({ family })), refusals },
      etcd,
    )
    expect(families.map(({ type }) => type)).toEqual(['pause', 'wall-jump'])
    expect(leftOut).toEqual([expect.stringMatching(/^cpu: .*no control group/)])
    // A run that has not asked this engine inherits none of its answers.
    expect(possibleFamilies({ settings: { peers: 'direct' }, nemeses: [{ family: 'cpu' }] }, etcd).leftOut).toEqual([])
  })

  it.each([
    ['--node-memory', { memoryBytes: 2 ** 30 }],
    ['--node-processes', { processes: 100 }],
  ])('%s is refused', async (option, limits) => {
    await useEngine(ROOTLESS)
    const watch = LimitWatch.begin((await connectEngine()).docker, {
      run: 'r',
      servers: new Map(),
      ...limitsInForce(limits),
    })
    await expect(watch).rejects.toMatchObject({ code: 'LIMIT_NOT_ENFORCED', facts: { option } })
  })

  it('testcontainers creates a node there without the default limits, and the record says so', async () => {
    const bodies = await useEngine(ROOTLESS)
    const { docker, facts } = await connectEngine()
    const node = new NodeContainer(docker, 'image:1', 'n1', {}).withLimits(limitsInForce({ memoryBytes: 1 }))
    await expect(node.start()).rejects.toMatchObject({ facts: { request: 'POST /containers/create' } })
    expect(bodies.at(-1)).toContain('"Image":"image:1"')
    expect(bodies.at(-1)).not.toMatch(/PidsLimit|Memory/)
    expect(facts).toMatchObject({ 'limits not enforced': 'memory, processes' })
  })
})

it.each([
  ['auto', /^No container was tried yet\. Try one: ordeal images build links/],
  ['never', /^Only simulated systems can run\. Unset ORDEAL_GET_IMAGES/],
])('doctor takes missing images for an obstacle only if getting them is forbidden (%s)', async (mode, line) => {
  await useEngine(ROOTLESS)
  vi.stubEnv('ORDEAL_GET_IMAGES', mode)
  expect(conclusionOf(await examineMachine(async () => ({})))).toMatch(line)
})

it('a user’s container in the process namespace of the host is refused before a run with clock faults', async () => {
  await useEngine({ '/containers/db/json': { Id: 'c', Name: '/db', HostConfig: { PidMode: 'host' } } })
  const examined = examineContainers((await connectEngine()).docker, ['db'], false, undefined, true)
  await expect(examined).rejects.toMatchObject({ code: 'CANNOT_ATTACH', message: expect.stringMatching(/clocks.*db$/) })
})

it('doctor names the option for another range if no network is free', async () => {
  await useEngine({ ...ROOTLESS, '/networks': [{ IPAM: { Config: [{ Subnet: '198.18.0.0/15' }] } }] })
  const findings = await examineMachine(async () => ({}))
  expect(conclusionOf(findings)).toMatch(/^Only simulated systems can run\. Name a free range/)
  expect(findings.find(({ todo }) => todo).follows).toContain('--address-range')
})

it('an attach has no body, which the engine could pass on to the container’s stdin', async () => {
  const bodies = await useEngine({})
  const { docker } = await connectEngine()
  const stream = await docker.getContainer('c').attach({ stream: true, hijack: true, stdin: true })
  stream.destroy()
  expect(bodies.at(-1)).toBe('an upgrade with 0 bytes')
})

describe('a user’s container on an engine without a freezer', () => {
  const inspected = (HostConfig: object) => ({ Id: 'c', Name: '/db', State: { Running: true }, HostConfig })

  it('is refused before the run if it shares a process namespace', async () => {
    await useEngine({ ...ROOTLESS, '/containers/db/json': inspected({ PidMode: 'host' }) })
    const examined = examineContainers((await connectEngine()).docker, ['db'], true)
    await expect(examined).rejects.toMatchObject({
      code: 'CANNOT_ATTACH',
      message: expect.stringMatching(/freezer.*db$/),
    })
  })

  it.each([true, false])('loses its packet rules even if resuming it fails (may be paused: %s)', async (hasPauses) => {
    // The engine refuses to create the container that would resume it, and every command in the helper succeeds.
    const execs = { '/containers/h/exec': { Id: 'e' }, '/exec/e/json': { ExitCode: 0 } }
    const lists = { '/containers/json': [], '/volumes': { Volumes: [] } }
    const bodies = await useEngine({ ...ROOTLESS, ...execs, ...lists, '/containers/c/json': inspected({}) })
    const containers = [{ id: 'c', name: 'db', helper: 'h' }]
    const attachment = { containers, labels: {}, helperImage: 'i', hasClocks: false, hasPauses }
    const failures = await restore((await connectEngine()).docker, attachment)
    expect(failures).toEqual(hasPauses ? ['db: could not resume its processes: Not Found'] : [])
    expect(bodies.join()).toContain('nft delete table')
  })
})

describe.each([
  ['Docker', undefined, VERSION],
  ['Podman', 0, PODMAN],
])('on %s, the stop timeout is %s', (_, seconds, version) => {
  it.each(
    Object.entries({
      'a node': (docker) => new NodeContainer(docker, 'image', 'n1', {}).start(),
      'a lease': (docker) => Lease.create(docker, 'image', {}),
      'a relay': (docker) => startRelay(docker, { image: 'image', labels: {}, network: 'n' }),
      'a client program': (docker) => startClientProgram(docker, 'image', {}, {}),
      'a clock helper': (docker) => withContainer(docker, 'clock', helperOptions({ image: 'image', labels: {} })),
    }),
  )('for %s', async (_, create) => {
    const bodies = await useEngine({ '/version': version })
    await expect(create((await connectEngine()).docker)).rejects.toThrow('Not Found')
    const { Image, StopTimeout } = JSON.parse(bodies.at(-1))
    expect([Image, StopTimeout]).toEqual([expect.stringMatching(/^image/), seconds])
  })
})

it.each([
  ['1.12', '1.41', '/v1.41', VERSION],
  ['1.44', '1.55', '/v1.51', VERSION],
  ['1.53', '1.60', '/v1.53', VERSION],
  ['1.24', '1.41', '', PODMAN],
])('an engine with the APIs %s to %s is called below %j', async (MinAPIVersion, ApiVersion, prefix, version) => {
  await useEngine({ '/version': { ...version, MinAPIVersion, ApiVersion }, [`${prefix}/info`]: { Name: 'asked' } })
  expect(await (await connectEngine()).docker.info()).toEqual({ Name: 'asked' })
})
