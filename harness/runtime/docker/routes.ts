/**
 * Checks that this machine can reach container addresses, since clients connect to each node directly. That works if
 * the engine's bridges are interfaces of this machine. It does not if the engine is rootless, remote, or in a virtual
 * machine as with Docker Desktop.
 */
import { createSocket } from 'node:dgram'
import { connect } from 'node:net'
import type Docker from 'dockerode'
import type { NodeAddress } from '../../contracts/container-system.ts'
import { EnvironmentError } from '../../core/errors.ts'

/**
 * The connection timeout. A node's kernel answers at once even if nothing listens, and a lost packet is resent after a
 * second.
 */
const ANSWER_MS = 3_000

/** The relevant part of the output of `docker info`. */
export type EngineInfo = { readonly SecurityOptions?: readonly string[]; readonly OperatingSystem?: string }

export type Advice = { readonly reason: string; readonly hint: string }

export const BESIDE =
  'run the clients in a container on the engine: put `beside` before the command, as in `ordeal beside run`'

/**
 * Explains why containers are unreachable and what to do. Returns undefined if the engine's information gives no
 * explanation.
 */
export function adviceFor(
  { SecurityOptions = [], OperatingSystem = '' }: EngineInfo,
  { dockerHost = '', platform }: { readonly dockerHost?: string | undefined; readonly platform: string },
): Advice | undefined {
  if (/^(tcp|ssh|https?):/.test(dockerHost)) return { reason: `the engine is at ${dockerHost}`, hint: BESIDE }
  if (SecurityOptions.some((option) => option.includes('name=rootless')))
    return {
      reason: 'the engine is rootless, so its networks are in a namespace of their own',
      hint: `${BESIDE};\nor start an engine as root, and name its socket in DOCKER_HOST`,
    }
  const isDesktop = OperatingSystem.includes('Docker Desktop')
  if (!isDesktop && platform === 'linux') return undefined
  return {
    reason: `${isDesktop ? 'Docker Desktop' : 'the engine'} runs containers in a virtual machine`,
    hint: BESIDE,
  }
}

/** Returns true if the address belongs to this machine, even if its interface is down. It sends no packets. */
export function isOwnAddress(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4')
    const end = (isOwn: boolean) => socket.close(() => resolve(isOwn))
    socket.on('error', () => end(false))
    socket.bind({ address, port: 0 }, () => end(true))
  })
}

/**
 * Returns the reason why this machine cannot reach containers, judging by the engine's existing bridge networks, since
 * `ordeal doctor` starts no container. Returns undefined if they are reachable or only a run can show it.
 */
export async function whyUnreachable(
  docker: Pick<Docker, 'listNetworks' | 'info'>,
  machine: Parameters<typeof adviceFor>[1],
): Promise<Advice | undefined> {
  const bridges = (await docker.listNetworks()).filter(({ Driver }) => Driver === 'bridge')
  const gateways = bridges.flatMap(({ IPAM }) => IPAM?.Config?.[0]?.Gateway ?? [])
  if ((await Promise.all(gateways.map(isOwnAddress))).includes(true)) return undefined
  return adviceFor((await docker.info()) as EngineInfo, machine)
}

export type RouteQuestions = {
  readonly isOwn: (address: string) => Promise<boolean>
  /** Resolves with true if the kernel of a started node answers a connection attempt. */
  readonly answers: (node: NodeAddress) => Promise<boolean>
  readonly advice: () => Promise<Advice | undefined>
}

/**
 * Throws EnvironmentError NODES_UNREACHABLE if no started node can be reached. If the network's gateway is not on this
 * machine, the nodes are still tried, since the user may have set up a route.
 */
export async function assertReachable(
  gateway: string,
  nodes: readonly NodeAddress[],
  { isOwn, answers, advice }: RouteQuestions,
): Promise<void> {
  if (await isOwn(gateway)) return
  const answered = await Promise.all(nodes.map(answers))
  if (answered.includes(true)) return
  const { reason, hint } = (await advice()) ?? { reason: 'the engine keeps its networks elsewhere', hint: BESIDE }
  throw new EnvironmentError('NODES_UNREACHABLE', `this machine cannot reach the addresses of containers: ${reason}`, {
    hint: `Clients connect to each node at its own address. To have that,\n${hint}`,
    facts: { gateway, nodes: nodes.map(({ address }) => address) },
  })
}

/** Returns the reachability probes for servers that accept clients on this port. */
export function routeQuestions(clientPort: number, docker: Docker): RouteQuestions {
  return {
    isOwn: isOwnAddress,
    answers: (node) => answersAt(node, clientPort),
    advice: async () =>
      adviceFor((await docker.info()) as EngineInfo, {
        dockerHost: process.env['DOCKER_HOST'],
        platform: process.platform,
      }),
  }
}

/** Resolves with true if the node answers on this port. A refused connection counts as an answer. */
export function answersAt({ address }: NodeAddress, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port })
    const end = (isAnswered: boolean) => {
      clearTimeout(timer)
      socket.destroy()
      resolve(isAnswered)
    }
    const timer = setTimeout(() => end(false), ANSWER_MS)
    socket.on('connect', () => end(true))
    socket.on('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' || error.code === 'ECONNRESET'),
    )
  })
}
