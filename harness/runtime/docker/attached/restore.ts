/**
 * Restores attached containers to their original state: running, unpaused, with their own CPU limit, correct clocks and
 * none of ordeal's packet rules. It then removes the helpers. The watchdog process also calls this after ordeal was
 * killed, so it needs only the data in an `Attachment`.
 */
import type Docker from 'dockerode'
import { messageOf } from '../../../core/errors.ts'
import { type CpuLimit, cpuLimitOf } from '../cpu-limit.ts'
import { traitsOf } from '../engine/engine.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { type ExecResult, execIn } from '../exec.ts'
import type { Labels } from '../labels.ts'
import { cpuUpdate } from '../ports/cpu-port.ts'
import { resumeProcesses } from '../ports/stop-signals.ts'
import { removeCluster } from '../reaping/reaper.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { runOnce } from '../run-once.ts'
import { restoreClocks } from '../wall-clock/clock-helper.ts'
import { REMOVE_RULES, whyNotRemoved } from './network-rules.ts'

/** Everything needed to restore the attached containers. It is plain data, because it is sent to the watchdog process. */
export type Attachment = {
  readonly containers: readonly {
    readonly id: string
    readonly name: string
    /** The id of the helper container that shares this container's network namespace. */
    readonly helper: string
    readonly ownCpu?: CpuLimit
  }[]
  /** The labels of the helper containers. */
  readonly labels: Labels
  readonly helperImage: string
  /** True if the containers' clocks may have been skewed. */
  readonly hasClocks: boolean
  /** True if the containers may have been paused. */
  readonly hasPauses: boolean
}
type Attached = Attachment['containers'][number]

const DEADLINE_MS = 10_000

/** Restores all containers and resolves with a message for each failure. Calling it again is safe. */
export async function restore(docker: Docker, attachment: Attachment): Promise<readonly string[]> {
  const failures = await Promise.all(
    attachment.containers.map(async (attached) => {
      try {
        await restoreOne(docker, attachment, attached)
        return []
      } catch (error) {
        // A 404 means that the user removed the container.
        return statusOf(error) === 404 ? [] : [`${attached.name}: ${messageOf(error)}`]
      }
    }),
  )
  // Helpers are removed even if their container was not restored, because a retry creates its own helper.
  const removed = await removeCluster(docker, attachment.labels)
  return [...failures.flat(), ...removed.failures]
}

async function restoreOne(docker: Docker, attachment: Attachment, attached: Attached): Promise<void> {
  const server = docker.getContainer(attached.id)
  const { State, HostConfig } = await server.inspect()
  const failures: string[] = []
  const kind = { image: attachment.helperImage, labels: attachment.labels }
  if (State.Paused) await server.unpause()
  else if (!State.Running) await tolerating([304], server.start())
  else if (attachment.hasPauses && traitsOf(docker)?.canFreeze === false)
    // Resuming paused processes needs a new helper container. If that fails, the packet rules must still be removed.
    await resumeProcesses(server, kind).catch((error: unknown) =>
      failures.push(`could not resume its processes: ${messageOf(error)}`),
    )
  if (JSON.stringify(cpuLimitOf(HostConfig)) !== JSON.stringify(attached.ownCpu))
    await server.update(cpuUpdate(attached.ownCpu, undefined))
  if (attachment.hasClocks && State.Running && !State.Restarting)
    await restoreClocks(server, kind).catch((error: unknown) =>
      failures.push(`could not restore its clocks: ${messageOf(error)}`),
    )
  const why = whyNotRemoved(await removeRules(docker, attachment, attached))
  if (why !== undefined) failures.push(`could not remove the packet rules: ${why}`)
  if (failures.length > 0) throw new Error(failures.join('; '))
}

/**
 * Removes the packet rules through the helper container. If that cannot run the command, for example because it was
 * removed, a temporary helper is used.
 */
async function removeRules(docker: Docker, attachment: Attachment, { id, helper }: Attached): Promise<ExecResult> {
  try {
    return await execIn(docker.getContainer(helper), REMOVE_RULES)
  } catch {
    return runOnce(docker, {
      image: attachment.helperImage,
      labels: attachment.labels,
      command: REMOVE_RULES,
      rights: CONTAINER_KINDS.attachedHelper,
      place: { NetworkMode: `container:${id}` },
      deadlineMs: DEADLINE_MS,
    })
  }
}
