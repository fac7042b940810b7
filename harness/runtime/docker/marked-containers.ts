/** The processes of a container belong to the engine. A user without root can neither see nor signal them, so ordeal asks the engine. */
import type Docker from 'dockerode'
import { markOf } from '../host/process-tree.ts'

export type ContainerSignal = 'kill' | 'pause' | 'unpause'

export function namesEngine(command: string): boolean {
  return /\b(docker|podman)\b/.test(command)
}

/** Signals the containers whose environment marks them as those of the instance in this folder. Without an engine, there are none. */
export async function signalContainers(folder: string, signal: ContainerSignal): Promise<void> {
  const { connectEngine } = await import('./engine/engine.ts')
  const { docker } = (await connectEngine().catch(() => undefined)) ?? {}
  if (docker === undefined) return
  const all = await docker.listContainers({ all: true }).catch(() => [])
  // Only a container on the host's network can reach the relays. Podman's list does not tell the network.
  const candidates = all.filter(({ HostConfig }) => (HostConfig?.NetworkMode || 'host') === 'host')
  // A container may end at any moment. The instance's connections show whether one has outlived its signal.
  await Promise.allSettled(candidates.map(({ Id }) => signalIfMarked(docker.getContainer(Id), folder, signal)))
}

async function signalIfMarked(container: Docker.Container, folder: string, signal: ContainerSignal): Promise<void> {
  const { Config, HostConfig } = await container.inspect()
  if (!Config.Env?.includes(markOf(folder))) return
  // With `--rm`, even a container that has not started yet must go, and its name must be free for the next start.
  if (signal === 'kill' && HostConfig.AutoRemove) await container.remove({ force: true, v: true })
  else await container[signal]()
}
