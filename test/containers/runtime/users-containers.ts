/**
 * Starts containers as a user would, without ordeal, on a network in 198.18.0.0/16. Each runs a program that logs the
 * datagrams it receives. Datagrams are sent from inside the containers, so nothing here depends on the fault injection
 * under test.
 */
import { setTimeout as later } from 'node:timers/promises'
import type Docker from 'dockerode'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { LISTENER, nextRun } from './listener-system.ts'

type ContainerOptions = {
  readonly labels?: { readonly [name: string]: string }
  readonly host?: Docker.HostConfig
  /** If this is true, the containers' network has no route to the outside. */
  readonly isInternal?: boolean
}

/** Starts `count` containers, named PREFIX-1, PREFIX-2 and so on. */
export async function startUsersContainers(count: number, options: ContainerOptions = {}) {
  const { docker } = await connectEngine()
  const image = await buildImage(docker, LINKS_IMAGE)
  const prefix = `users-${nextRun()}`
  const network = await createNetwork(docker, prefix, options.isInternal)
  const names = Array.from({ length: count }, (_, i) => `${prefix}-${i + 1}`)
  for (const name of names) await startListener(docker, { image, name, network: prefix, ...options })
  const container = (name: string) => docker.getContainer(name)
  const until = (name: string, condition: string) =>
    execIn(container(name), ['bash', '-c', `until ${condition}; do sleep 0.05; done`])
  return {
    docker,
    image,
    prefix,
    names,
    container,
    send: (from: string, to: string, text: string) =>
      execIn(container(from), ['bash', '-c', `echo ${text} > /dev/udp/${to}/${LISTENER.clientPort}`]),
    /**
     * Waits until the container's program has opened its sockets, which happens some time after the container starts.
     */
    listening: (name: string) => until(name, `(: < /dev/tcp/127.0.0.1/${LISTENER.clientPort})`),
    log: async (name: string) => String(await container(name).logs({ stdout: true, stderr: true })),
    address: async (name: string) =>
      (await container(name).inspect()).NetworkSettings.Networks[prefix]?.IPAddress ?? '',
    /** Starts a process in the container that keeps writing the container's current time to a file. */
    startClock: async (name: string) => {
      const loop = 'while :; do echo $EPOCHSECONDS > /now.new; mv /now.new /now; sleep 0.1; done'
      const exec = await container(name).exec({ Cmd: ['bash', '-c', loop] })
      await exec.start({ Detach: true })
      await until(name, '[ -e /now ]')
    },
    secondsAhead: async (name: string) => {
      const { stdout } = await execIn(container(name), ['cat', '/now'])
      return Number(stdout) - Date.now() / 1_000
    },
    remove: async () => {
      for (const name of names) await container(name).remove({ force: true })
      await network.remove()
    },
  }
}

export type UsersContainers = Awaited<ReturnType<typeof startUsersContainers>>

/** Creates a network on a free subnet. It retries because another test process may have taken the same subnet first. */
export async function createNetwork(docker: Docker, name: string, isInternal = false): Promise<Docker.Network> {
  for (let tries = 0; ; tries++) {
    const Subnet = `198.18.${(process.pid + tries) % 256}.0/24`
    try {
      return await docker.createNetwork({
        Name: name,
        Internal: isInternal,
        IPAM: { Driver: 'default', Config: [{ Subnet }] },
      })
    } catch (error) {
      if (tries === 20 || !/overlap/i.test(String(error))) throw error
    }
  }
}

async function startListener(
  docker: Docker,
  given: ContainerOptions & { readonly image: string; readonly name: string; readonly network: string },
): Promise<void> {
  const plan = { run: given.name, nodes: [], settings: {} }
  const [, , program = ''] = LISTENER.container(plan, { name: given.name, address: '' }).command
  const container = await docker.createContainer({
    name: given.name,
    Image: given.image,
    Cmd: ['bash', '-c', 'mkdir -p /data; exec perl -e "$0"', program],
    Env: [`ORDEAL_TEST_NODE=${given.name}`],
    Labels: { ...given.labels },
    HostConfig: { NetworkMode: given.network, ...given.host },
  })
  await container.start()
  while (!String(await container.logs({ stdout: true })).includes('start ')) await later(50)
}

/**
 * Returns the directed pairs of containers that let a datagram through, as 'FROM>TO' by number, according to the
 * receivers' logs.
 */
export async function openLinks({ names, listening, send, log }: UsersContainers): Promise<readonly string[]> {
  await Promise.all(names.map(listening))
  const round = `round${++rounds}`
  const pairs = names.flatMap((to) => names.filter((from) => from !== to).map((from) => [from, to] as const))
  for (const [from, to] of pairs) await send(from, to, `${round}-${from}-${to}`)
  // Each container then sends a datagram to itself. It is never dropped, and delivery within one machine keeps the
  // order, so once it is logged no earlier datagram is still on its way.
  for (const name of names) {
    await send(name, '127.0.0.1', `${round}-end`)
    while (!(await log(name)).includes(`got ${round}-end`)) await later(20)
  }
  const logs = new Map(await Promise.all(names.map(async (name) => [name, await log(name)] as const)))
  const arrived = pairs.filter(([from, to]) => logs.get(to)?.includes(`got ${round}-${from}-${to} from`))
  return arrived.map(([from, to]) => `${names.indexOf(from) + 1}>${names.indexOf(to) + 1}`)
}
let rounds = 0

/** Captures the state of the user's containers that a run might change, so that it can be compared afterwards. */
export async function stateOf({ names, docker, image }: UsersContainers) {
  const helpers = await docker.listContainers({
    all: true,
    filters: { name: names.map((name) => `ordeal-attached-${name}`) },
  })
  const each = await Promise.all(
    names.map(async (name) => {
      const { Id, State, HostConfig, Config } = await docker.getContainer(name).inspect()
      return {
        id: Id,
        status: State.Status,
        cpuQuota: Math.max(0, HostConfig.CpuQuota ?? 0),
        nanoCpus: HostConfig.NanoCpus,
        labels: Config.Labels,
        rules: State.Status === 'running' ? await rulesIn(docker, image, Id) : 'it does not run',
      }
    }),
  )
  return { helpers: helpers.map(({ Names }) => Names[0]), each }
}

/** Returns a container's packet rules and queueing disciplines, read from a temporary container with NET_ADMIN. */
async function rulesIn(docker: Docker, image: string, id: string): Promise<string> {
  const container = await docker.createContainer({
    Image: image,
    Cmd: ['sleep', 'infinity'],
    HostConfig: { NetworkMode: `container:${id}`, CapAdd: ['NET_ADMIN'] },
  })
  try {
    await container.start()
    const { stdout, stderr } = await execIn(container, ['bash', '-c', 'nft -s list ruleset; tc qdisc show dev eth0'])
    // Port numbers are masked because Docker's own DNS rules use different ports after each start.
    return `${stdout}${stderr}`.trim().replaceAll(/(port |:)\d{4,}/g, '$1PORT')
  } finally {
    await container.remove({ force: true })
  }
}
