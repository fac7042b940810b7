/**
 * An image may advertise an address such as localhost:9092, where ordeal can neither see nor correct it. A user's own client would
 * follow it into whatever listens there, and write to a cluster that no fault hits.
 */
import type Docker from 'dockerode'
import { UsageError } from '../../../core/errors.ts'
import { listeningHere } from '../../host/port-holders.ts'
import { type ComposeConfig, extensionOf } from './project-config.ts'

/** A service that the user's own client calls, and the port on which it does. */
export type CalledService = { readonly service: string; readonly port: number }

/** `localhost` leads to these addresses. Podman leaves a wildcard empty. */
const OF_LOCALHOST = ['', '0.0.0.0', '::', '127.0.0.1', '::1']
/** Matches the addresses of `localhost` as /proc/net/tcp and tcp6 list them, including 127.0.0.1 mapped into IPv6. */
const OF_LOCALHOST_IN_HEX = /^(0+|(0{16}FFFF0000)?0100007F|0{24}01000000)$/

/** Throws UsageError COMPOSE_FILE if something on this machine listens on a port that a called service may advertise. */
export async function refuseOtherCopies(
  docker: Pick<Docker, 'listContainers'>,
  { services }: ComposeConfig,
  called: readonly CalledService[],
): Promise<void> {
  const [containers, sockets] = await Promise.all([docker.listContainers(), listeningHere()])
  const ownerOf = (port: number): string | undefined => {
    const publishes = ({ PublicPort, Type, IP = '' }: Docker.Port) =>
      PublicPort === port && Type === 'tcp' && OF_LOCALHOST.includes(IP)
    const container = containers.find(({ Ports }) => Ports?.some(publishes))
    const isHeld = sockets.some((socket) => socket.port === port && OF_LOCALHOST_IN_HEX.test(socket.host))
    return container?.Names[0]?.slice(1) ?? (isHeld ? 'a program on this machine' : undefined)
  }
  for (const { service, port: inner } of called) {
    const given = services[service] ?? {}
    if (extensionOf(service, given).advertises === false) continue
    const published = (given.ports ?? []).map((each) => Number(each.published))
    const port = [...published, inner].find((each) => ownerOf(each) !== undefined)
    if (port === undefined) continue
    const danger = `if ${service} advertises that address, your client would write to it`
    throw new UsageError('COMPOSE_FILE', `localhost:${port} leads to ${ownerOf(port)}, and ${danger}`, {
      hint: `Stop what listens there. If ${service} never sends its clients to localhost, give it \`x-ordeal: { advertises: false }\`.`,
      facts: { service, port },
    })
  }
}
