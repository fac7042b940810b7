/** Lets directed scenarios run on the user's compose file, which each try starts anew. */
import { isLocal, type System } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { attachedSystem, withoutSecrets } from '../../plugins/attached-system.ts'
import { attachedBy, isComposeFile } from '../../scenario/attach-option.ts'
import type { RunningCluster, ScenarioOptions } from '../../scenario/scenario-options.ts'

/** Reads the compose file that the options name, if any, and adds its nodes to them as `project`. Rejects with UsageError. */
export async function withProject<Options extends ScenarioOptions>(
  options: Options,
): Promise<Options & { readonly project?: RunningCluster }> {
  const { attach, compose, servers, kill, start, port, client, others, before } = options
  if ((servers ?? kill ?? start) !== undefined)
    throw needsFile('ordeal cannot cut the links between servers outside containers')
  if (attach !== undefined || (compose !== undefined && !isComposeFile(compose))) throw needsFile(NOT_FRESH)
  const [alone] = Object.entries({ port, client, others, before }).find(([, value]) => value !== undefined) ?? []
  if (compose === undefined && alone !== undefined) throw needsFile(`--${alone} needs a compose file`)
  const project = await attachedBy(options)
  return { ...options, ...(project && { project }) }
}

const NOT_FRESH = 'each try of a scenario needs a fresh cluster, so it cannot use one that is already running'

function needsFile(reason: string): UsageError {
  return new UsageError('ATTACH', reason, {
    hint:
      "Let ordeal start the nodes: --compose ./compose.yaml --port 8080 --client 'python3 client.py'\n" +
      '`ordeal run` can test a cluster that is already running.',
  })
}

/** Returns the compose project without its secrets, for storing. Throws UsageError if it is unusable, as after an edit by hand. */
export function storedProject({ attached, roles }: RunningCluster): RunningCluster {
  const { compose, containers, servers, standIn } = attached
  if (compose === undefined || containers === undefined || servers !== undefined) throw needsFile(NOT_FRESH)
  if (standIn !== undefined)
    throw new UsageError('NOT_TOGETHER', 'a scenario cannot use the stand-in for EventBridge', {
      hint: 'Test this project with `ordeal run --workload eventually`.',
    })
  return { attached: withoutSecrets(attached), ...(roles && { roles }) }
}

/** Returns the system under test, built from `--client` or else returned by `named()`, with the compose file's node roles added. */
export function systemOfProject({ attached, roles }: RunningCluster, named: () => System): System {
  const ofCommand = attachedSystem(attached, 'register')
  const system = ofCommand ?? named()
  if (system.runtime === 'sim' || isLocal(system))
    throw new UsageError('NOT_TOGETHER', `${system.name} does not run in containers, so it cannot use a compose file`, {
      hint: 'Leave out --compose, or give --port and --client in place of --system.',
    })
  // Drop the Raft log reader unless it works in a user's containers. A `--client` program declares no operations, so allow all.
  const { raftLog: _, ...withoutLogs } = system
  return {
    ...(system.usersCluster ? system : withoutLogs),
    ...(roles && { roles }),
    ...(ofCommand && { acceptsAnyFunction: true }),
  }
}
