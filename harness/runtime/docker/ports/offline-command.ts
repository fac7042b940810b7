/** Runs a command on the data of a stopped server, as an offline repair does. The engine runs none in a stopped container, so a copy of that is used. */
import type Docker from 'dockerode'
import type { ExecResult } from '../exec.ts'
import type { DockerNode } from '../node.ts'
import { engineOf, runToEnd } from '../run-once.ts'
import { withContainer } from '../with-container.ts'
import { helperKind } from './process-port.ts'

export type OfflineCommand = {
  readonly command: readonly string[]
  /** These variables take precedence over those of the server. */
  readonly variables: readonly string[]
  readonly deadlineMs: number
}

/** The copy has the server's image, user, variables, volumes and rights, but not what the server wrote outside its volumes. */
export async function runOffline(
  node: DockerNode,
  { Id, Image, Config, HostConfig }: Docker.ContainerInspectInfo,
  { command, variables, deadlineMs }: OfflineCommand,
): Promise<ExecResult> {
  const { CapAdd, CapDrop, SecurityOpt, ReadonlyRootfs, Tmpfs, NetworkMode = '' } = HostConfig
  // The network outlives a server only if another container owns it. Tools may still need the host name, as RabbitMQ's do.
  const hasNetwork = NetworkMode.startsWith('container:')
  const rights = { CapAdd, CapDrop, SecurityOpt, ReadonlyRootfs, Tmpfs }
  const options = {
    Image,
    Labels: (await helperKind(node)).labels,
    Entrypoint: command.slice(0, 1),
    Cmd: command.slice(1),
    User: Config.User,
    WorkingDir: Config.WorkingDir,
    Env: [...(Config.Env ?? []), ...variables],
    Healthcheck: { Test: ['NONE'] },
    ...(!hasNetwork && { Hostname: Config.Hostname }),
    HostConfig: {
      ...rights,
      VolumesFrom: [Id],
      NetworkMode: hasNetwork ? NetworkMode : 'none',
      ...(!hasNetwork && { ExtraHosts: [`${Config.Hostname}:127.0.0.1`] }),
      LogConfig: { Type: 'none', Config: {} },
    },
  }
  return withContainer(engineOf(node.server), 'offline', options, (container) => runToEnd(container, deadlineMs))
}
