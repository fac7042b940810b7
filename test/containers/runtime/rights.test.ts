/**
 * Checks that a run's containers have exactly the privileges that harness/runtime/docker/rights.ts and the systems
 * declare, according to both Docker and the kernel.
 */
import Docker from 'dockerode'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { ContainerRights, ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { hasImages } from '../../../harness/contracts/system.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { packagesOf } from '../../../harness/runtime/docker/images/packages.ts'
import { makerOf } from '../../../harness/runtime/docker/labels.ts'
import { tryLinks } from '../../../harness/runtime/docker/quality/link-support.ts'
import { CONTAINER_KINDS } from '../../../harness/runtime/docker/rights.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'

/** The bit numbers of capabilities in the kernel's masks, from linux/capability.h. */
const BITS: { readonly [capability: string]: bigint } = {
  CHOWN: 0n,
  DAC_OVERRIDE: 1n,
  FOWNER: 3n,
  KILL: 5n,
  SETGID: 6n,
  SETUID: 7n,
  NET_BIND_SERVICE: 10n,
  NET_ADMIN: 12n,
  NET_RAW: 13n,
  SYS_CHROOT: 18n,
  SYS_PTRACE: 19n,
}
/** The capability mask that Docker gives a container by default (moby, oci/caps/defaults.go). */
const ENGINE_DEFAULT = 'a80425fb'

/**
 * Returns the capability lines that /proc/PID/status should show. A root process holds every capability in its bounding
 * set.
 */
function statusOf({ capabilities }: ContainerRights) {
  const mask = Object.keys(capabilities).reduce((sum, name) => sum | (1n << (BITS[name] ?? -1n)), 0n)
  const hex = mask.toString(16).padStart(16, '0')
  return { CapInh: NOTHING, CapPrm: hex, CapEff: hex, CapBnd: hex, CapAmb: NOTHING, NoNewPrivs: '1' }
}
const NOTHING = '0'.repeat(16)

function readStatus(text: string): { readonly [name: string]: string } {
  return Object.fromEntries(
    [...text.matchAll(/^(Cap\w+|NoNewPrivs):\s*(\w+)$/gm)].map(([, name, value]) => [name, value]),
  )
}

/** Extracts every setting that could grant extra privileges from Docker's description of a container. */
function rightsIn({ HostConfig, Mounts }: Docker.ContainerInspectInfo) {
  const { CapAdd, CapDrop, SecurityOpt, Privileged, PidMode, IpcMode, UsernsMode, UTSMode, NetworkMode } = HostConfig
  const { ReadonlyRootfs, Tmpfs, Devices, Binds, VolumesFrom, GroupAdd, CgroupParent, DeviceRequests } = HostConfig
  return {
    capabilities: [CapDrop, [...(CapAdd ?? [])].map((name) => name.replace(/^CAP_/, '')).sort()],
    security: SecurityOpt,
    // Docker's default IPC mode is private or shareable. Neither joins another container's namespace.
    shares: [PidMode, (IpcMode ?? '').replace(/^(private|shareable)$/, ''), UsernsMode, UTSMode].filter(Boolean),
    network: (NetworkMode ?? '').replace(/:.*/, ''),
    writes: ReadonlyRootfs === true ? Object.keys(Tmpfs ?? {}) : 'anywhere',
    mounts: Mounts.map(({ Type, Destination }) => `${Type} ${Destination}`),
    other: [Privileged, Devices, Binds, VolumesFrom, GroupAdd, CgroupParent, DeviceRequests].flat().filter(Boolean),
  }
}

const asDeclared = ({ capabilities, writableFolders }: ContainerRights) => ({
  capabilities: [['ALL'], Object.keys(capabilities).sort()],
  security: ['no-new-privileges'],
  shares: [],
  writes: writableFolders ?? 'anywhere',
  mounts: [],
  other: [],
})

async function startOne(system: ContainerSystem): Promise<{ readonly cluster: AsyncCluster; readonly run: string }> {
  const { docker } = await connectEngine()
  const run = nextRun()
  const [version = ''] = system.versions
  await buildImage(docker, LINKS_IMAGE)
  const image = await buildImage(docker, system.image(version))
  const settings = resolveSettings(system.options, {})
  return { run, cluster: await startCluster(system, { run, nodes: 1, settings, image, version }) }
}

/** Runs `make` and returns the description of every container that it created, taken before the container started. */
async function created(make: () => Promise<unknown>): Promise<readonly Docker.ContainerInspectInfo[]> {
  const found: Docker.ContainerInspectInfo[] = []
  const create = Docker.prototype.createContainer
  vi.spyOn(Docker.prototype, 'createContainer').mockImplementation(async function (this: Docker, ...given) {
    const container = await (create as (...given: unknown[]) => Promise<Docker.Container>).apply(this, given)
    found.push(await container.inspect())
    return container
  })
  await make()
  return found
}

describeWithEngine('the privileges of containers', () => {
  afterEach(() => vi.restoreAllMocks())

  for (const system of SYSTEMS) {
    if (!hasImages(system)) continue
    describe(`of ${system.name}`, () => {
      let one: Awaited<ReturnType<typeof startOne>>
      beforeAll(async () => {
        one = await startOne(system)
      })
      afterAll(() => one?.cluster.stop())
      const inspect = async (suffix = '') =>
        (await connectEngine()).docker.getContainer(`ordeal-${one.run}-n1${suffix}`).inspect()

      it('are those that the system declares, according to both Docker and the kernel', async () => {
        const node = { name: 'n1', address: '198.19.0.11' }
        const plan = { run: 'any', nodes: [node], settings: resolveSettings(system.options, {}) }
        const { rights, dataPaths } = system.container(plan, node)
        if (rights === undefined) throw new Error(`${system.name} keeps the engine's defaults`)
        expect(rightsIn(await inspect())).toEqual({
          ...asDeclared(rights),
          network: 'container',
          mounts: dataPaths.map((path) => `volume ${path}`),
        })
        const command = ['grep', '-E', '^(Cap|NoNewPrivs)', '/proc/1/status']
        const { detail } = await one.cluster.ports.measure({ port: 'exec', nodes: ['n1'], command })
        expect(readStatus((detail as { n1: string }).n1)).toEqual(statusOf(rights))
      })
    })
  }

  describe('in a running cluster', () => {
    let one: Awaited<ReturnType<typeof startOne>>
    beforeAll(async () => {
      one = await startOne(LISTENER)
    })
    afterAll(() => one?.cluster.stop())

    it('are Docker’s defaults for a system that declares none', async () => {
      const { docker } = await connectEngine()
      const server = await docker.getContainer(`ordeal-${one.run}-n1`).inspect()
      expect(rightsIn(server)).toMatchObject({
        capabilities: [null, []],
        security: null,
        other: [],
        writes: 'anywhere',
      })
      const status = readStatus((await execIn(docker.getContainer(server.Id), ['cat', '/proc/1/status'])).stdout)
      expect(status).toMatchObject({ CapEff: ENGINE_DEFAULT.padStart(16, '0'), NoNewPrivs: '0' })
    })

    it('are only the declared ones for the helper container that owns the network', async () => {
      const { docker } = await connectEngine()
      const helper = docker.getContainer(`ordeal-${one.run}-n1-net`)
      const declared = asDeclared(CONTAINER_KINDS.helper)
      expect(rightsIn(await helper.inspect())).toEqual({ ...declared, network: `ordeal-${one.run}` })
      for (const process of ['1', 'self']) {
        const { stdout } = await execIn(helper, ['cat', `/proc/${process}/status`])
        expect(readStatus(stdout)).toEqual(statusOf(CONTAINER_KINDS.helper))
      }
    })

    it('are empty for the lease container', async () => {
      const lease = (await connectEngine()).docker.getContainer(`ordeal-${one.run}-lease`)
      expect(rightsIn(await lease.inspect())).toEqual({ ...asDeclared(CONTAINER_KINDS.lease), network: 'none' })
    })

    it('give a command root access to the server, and Docker does not log that command’s output', async () => {
      const command = ['cat', '/proc/self/status']
      let printed = ''
      const containers = await created(async () => {
        const { detail } = await one.cluster.ports.measure({ port: 'exec', nodes: ['n1'], command })
        printed = (detail as { n1: string }).n1
      })
      expect(containers).toHaveLength(1)
      const [container] = containers as [Docker.ContainerInspectInfo]
      const { docker } = await connectEngine()
      const server = await docker.getContainer(`ordeal-${one.run}-n1`).inspect()
      expect(rightsIn(container)).toEqual({
        ...asDeclared(CONTAINER_KINDS.command),
        shares: [`container:${server.Id}`],
        network: 'container',
      })
      expect(container.HostConfig.LogConfig).toEqual({ Type: 'none', Config: {} })
      expect(readStatus(printed)).toEqual(statusOf(CONTAINER_KINDS.command))
    })
  })

  it.each([
    ['the trial of the link faults', 'trial', () => tryLinks()],
    [
      'reading the package list of an image',
      'files',
      async () => {
        const { docker } = await connectEngine()
        expect((await packagesOf(docker, await buildImage(docker, LINKS_IMAGE))).length).toBeGreaterThan(10)
      },
    ],
  ] as const)(
    'are only the declared ones for %s, whose container is labelled and removed afterwards',
    async (_what, kind, make) => {
      const containers = await created(make)
      expect(containers).toHaveLength(1)
      const [container] = containers as [Docker.ContainerInspectInfo]
      expect(rightsIn(container)).toEqual({ ...asDeclared(CONTAINER_KINDS[kind]), network: 'none' })
      expect(makerOf(container.Config.Labels)).toMatchObject({ pid: process.pid })
      const { docker } = await connectEngine()
      await expect(docker.getContainer(container.Id).inspect()).rejects.toMatchObject({ statusCode: 404 })
    },
  )
})
