/**
 * Lets the nemesis restart servers with other settings and, if the system supports that, change a cluster's members and
 * upgrade its nodes. These are the fault ports `server`, `admin` and `version`.
 */
import type { Exec } from '../../../contracts/administration.ts'
import type { AsyncCluster, RecoveryChecks } from '../../../contracts/cluster.ts'
import type { ClusterLayout, ContainerSystem } from '../../../contracts/container-system.ts'
import { resolveSettings } from '../../../contracts/options.ts'
import type { AsyncPorts } from '../../../contracts/ports.ts'
import type { WatchCluster } from '../../../contracts/watch.ts'
import { only, partOf } from '../../../core/configuration.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import { noSuchVersion } from '../../../core/faults/server-change.ts'
import { withSecretsNoted } from '../../../core/secrets.ts'
import { execIn } from '../exec.ts'
import type { DockerNode, NodeSetting } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { withStartsAfterCommands } from '../ports/command-order.ts'
import { serverProbe } from '../server-probe.ts'
import { systemQuestions } from '../system-questions.ts'
import { ignoredSetting } from './changed-settings.ts'
import { MembersPort } from './members-port.ts'
import { ServerContainers, type ServerMaker } from './server-containers.ts'
import type { Timing } from './servers.ts'
import { VersionPort } from './version-port.ts'

const RETRY_MS = 200
const TIMEOUT_MS = 30_000
/**
 * The shorter time to wait for a membership change or an upgrade during a kill, pause or partition. That fault may be
 * what blocks it, and cannot be healed while the nemesis waits.
 */
const DISTURBED_TIMEOUT_MS = 6_000

export type Upgrade = { readonly version: string; readonly image: string }

export type AdministeredNodes = {
  readonly layout: ClusterLayout
  readonly nodes: readonly DockerNode[]
  readonly settingOf: (node: DockerNode) => NodeSetting
}

export class Administrator {
  readonly #over = new AbortController()
  #servers: ServerContainers | undefined

  async administer(
    cluster: AsyncCluster,
    system: ContainerSystem,
    started: AdministeredNodes,
    upgrade: Upgrade | undefined,
  ): Promise<AsyncCluster> {
    const { layout, nodes } = started
    const exec: Exec = (node, command) => execIn(nodeNamed(nodes, node).server, command)
    const membership =
      system.hasMembership?.(layout.settings) === false ? undefined : await system.membership?.(layout, exec)
    const versioning = upgrade && (await system.versioning?.(layout, exec))
    const { signal } = this.#over
    const servers = new ServerContainers(nodes, serverMaker(system, started, upgrade, signal), signal)
    this.#servers = servers
    const timeoutMs = () => (servers.isDisturbed ? DISTURBED_TIMEOUT_MS : TIMEOUT_MS)
    const timing: Timing = { timeoutMs, retryMs: RETRY_MS, signal }
    const direction = { from: layout.version ?? '', to: upgrade?.version ?? '' }
    const members = membership && new MembersPort(cluster.nodes, membership, servers, timing)
    const versions = versioning && new VersionPort(cluster.nodes, direction, versioning, servers, timing, members)
    // Only current members are queried, because a removed etcd 3.7.4 panics at a status request (etcd-io/etcd#21966).
    const current = () => layout.nodes.filter(({ name }) => members?.isRemoved(name) !== true)
    const questions = systemQuestions(system, current, layout.settings, { stopped: signal, watch: cluster.watch })
    const asked: AsyncCluster = { ...cluster, ...((members ?? versions) && questions) }
    return {
      ...asked,
      ...(members && this.#withMembers(asked, members)),
      ports: withPorts(withStartsAfterCommands(servers.guard(cluster.ports)), members, versions),
      versions: { ...cluster.versions, ...(upgrade && { 'upgrade to': `${upgrade.version} ${upgrade.image}` }) },
      lost: AbortSignal.any([servers.failed, cluster.lost ?? []].flat()),
      saveLogs: (directory) => servers.saveLogs(directory),
    }
  }

  /** Stops all membership changes and upgrades. No container is created afterwards, so the cluster can be removed. */
  async stop(): Promise<void> {
    this.#over.abort()
    await this.#servers?.close()
  }

  #withMembers(
    { ready, recovery, saveRaftLogs, watch }: AsyncCluster,
    members: MembersPort,
  ): Pick<AsyncCluster, 'ready' | 'recovery' | 'saveRaftLogs' | 'watch'> {
    return {
      ...(watch && { watch: withNonVoters(watch, members) }),
      ...(recovery && { recovery: withJoins(recovery, members) }),
      async ready(deadlineMs, limitMs) {
        const reason = await members.settle(deadlineMs)
        if (reason !== undefined) throw new EnvironmentError('NOT_READY', reason)
        await ready(deadlineMs, limitMs)
      },
      ...(saveRaftLogs && {
        saveRaftLogs: async (directory: string) => {
          this.#over.abort()
          await members.stopped()
          // Report the log of a node that has not rejoined yet as unusable. Checkers count majorities among all nodes,
          // which is right only if all of them vote.
          const joining = members.joining.map((node) => [node, 'the node had not joined the cluster again'])
          return { ...(await saveRaftLogs(directory)), ...Object.fromEntries(joining) }
        },
      }),
    }
  }
}

/** A cluster that serves has still not recovered if it lacks a member. Other stuck nodes come first, since a join may only be waiting for them. */
function withJoins(recovery: RecoveryChecks, members: MembersPort): RecoveryChecks {
  return {
    ...recovery,
    async stuck(deadlineMs) {
      const stuck = await recovery.stuck(deadlineMs)
      return stuck.length > 0 ? stuck : members.stuck
    },
  }
}

function withNonVoters(watch: WatchCluster, members: MembersPort): WatchCluster {
  return (watched, notify) =>
    watch(watched, (event) => {
      const atMs = performance.now() - (event.agoNs ?? 0) / 1e6
      notify(watched.on === 'exit' ? { ...event, wasNonVoter: () => members.wasNonVoter(event.node, atMs) } : event)
    })
}

function serverMaker(
  system: ContainerSystem,
  { layout, settingOf }: AdministeredNodes,
  upgrade: Upgrade | undefined,
  signal: AbortSignal,
): ServerMaker {
  const revealed = (word: string): string => withSecretsNoted(word, process.env)
  return {
    serverOf(node, { version, joins, settings, environment, args }) {
      // A plan was checked before the run, but the steps of `cluster()` and of a directed scenario were not.
      if (version !== undefined && version !== layout.version && version !== upgrade?.version)
        throw noSuchVersion(version)
      resolveSettings(
        system.options,
        only(settings, (name) => partOf(name) === undefined),
      )
      const setting = settingOf(node)
      const server = upgrade !== undefined && version === upgrade.version ? upgrade.image : setting.images.server
      const own = {
        settings: { ...layout.settings, ...settings },
        ...(version && { version }),
        ...(joins && { joins }),
      }
      const spec = system.container({ ...layout, ...own }, node)
      const variables = Object.entries(environment).map(([name, value]) => [name, revealed(value)])
      return {
        setting: { ...setting, images: { ...setting.images, server }, args: args.map(revealed) },
        spec: { ...spec, environment: { ...spec.environment, ...Object.fromEntries(variables) } },
      }
    },
    async confirm(node, { settings }) {
      const probe = {
        ...serverProbe(layout.run, [node]),
        settings: { ...layout.settings, ...settings },
        isAttached: false,
      }
      return system.configuration && ignoredSetting(system.configuration, probe, Object.keys(settings), signal)
    },
  }
}

function withPorts(ports: AsyncPorts, members: MembersPort | undefined, versions: VersionPort | undefined): AsyncPorts {
  return {
    ...ports,
    names: ports.names.concat('server', members === undefined ? [] : 'admin', versions === undefined ? [] : 'version'),
    perform(step) {
      if (members !== undefined && step.port === 'admin') return members.perform(step)
      if (versions !== undefined && step.port === 'version') return versions.perform(step)
      return ports.perform(step)
    },
    async measure(check) {
      if (members !== undefined && check.port === 'admin') return members.measure(check)
      if (versions !== undefined && check.port === 'version') return versions.measure(check)
      return ports.measure(check)
    },
  }
}
