/**
 * Starts the relay in a container with its own address in the cluster's network. The engine's host network would not
 * do, because a rootless engine may keep its bridges in yet another namespace. The relay is reached through the
 * engine's API, so it needs no published port.
 */
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { quickRemoval } from '../engine/engine.ts'
import { type Labels, RUN_LABEL } from '../labels.ts'
import { logFrames } from '../logs/log-frames.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { Relay } from './relay.ts'

export type RelayPlace = {
  readonly image: string
  /** The cluster's labels, by which the container is removed with the cluster. */
  readonly labels: Labels
  /** The id of the network. */
  readonly network: string
}

export type RelayContainer = {
  readonly relay: Relay
  readonly container: Docker.Container
  readonly address: string
}

/** Resolves once the relay answers. It exits when this process closes the relay or dies. */
export async function startRelay(docker: Docker, { image, labels, network }: RelayPlace): Promise<RelayContainer> {
  const container = await docker.createContainer({
    name: `ordeal-${labels[RUN_LABEL]}-relay`,
    Image: image,
    Labels: { ...labels },
    Entrypoint: ['ordeal-relay'],
    Cmd: [],
    User: '65534:65534',
    OpenStdin: true,
    StdinOnce: true,
    ...quickRemoval(docker),
    HostConfig: { ...hostRights(CONTAINER_KINDS.relay), NetworkMode: network, LogConfig: { Type: 'none', Config: {} } },
  })
  const streams = { stdin: true, stdout: true, stderr: true }
  const stream = (await container.attach({ stream: true, hijack: true, ...streams })) as Duplex
  const relay = new Relay(stream, logFrames(stream))
  try {
    await container.start()
    const [{ NetworkSettings }] = await Promise.all([container.inspect(), relay.started()])
    // Let a finished program exit even while this connection is open.
    if (stream instanceof Socket) stream.setNoDelay(true).unref()
    return { relay, container, address: Object.values(NetworkSettings.Networks)[0]?.IPAddress ?? '' }
  } catch (error) {
    relay.close()
    throw error
  }
}
