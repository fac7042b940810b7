/**
 * Brings attached containers back to how they were: running, not paused, with their own CPU limit, true clocks, and without rules of
 * ours in their network. Then removes the helpers. Used at the end of a run, and by the keeper when ordeal was killed; so
 * it needs nothing but what an `Attachment` holds.
 */
import type Docker from 'dockerode'
import { messageOf } from '../../../core/errors.ts'
import { type CpuLimit, cpuLimitOf } from '../cpu-limit.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { type ExecResult, execIn } from '../exec.ts'
import type { Labels } from '../labels.ts'
import { cpuUpdate } from '../ports/cpu-port.ts'
import { removeCluster } from '../reaper.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { runOnce } from '../run-once.ts'
import { processesOf } from '../wall-clock/container-processes.ts'
import { NodeClock } from '../wall-clock/node-clock.ts'
import { REMOVE_RULES, whyNotRemoved } from './network-rules.ts'

/** Plain data: it is sent to the keeper. */
export type Attachment = {
  readonly containers: readonly {
    readonly id: string
    readonly name: string
    /** The id of the helper in its network. */
    readonly helper: string
    readonly ownCpu?: CpuLimit
  }[]
  /** Of the helpers. */
  readonly labels: Labels
  readonly helperImage: string
  /** Whether clocks may have been changed. */
  readonly hasClocks: boolean
}
type Attached = Attachment['containers'][number]

const DEADLINE_MS = 10_000

/** Resolves with sentences on what could not be restored. May be repeated. */
export async function restore(docker: Docker, attachment: Attachment): Promise<readonly string[]> {
  const failures = await Promise.all(
    attachment.containers.map(async (attached) => {
      try {
        await restoreOne(docker, attachment, attached)
        return []
      } catch (error) {
        return statusOf(error) === 404 ? [] : [`${attached.name}: ${messageOf(error)}`] // 404: its owner removed it
      }
    }),
  )
  // Helpers of containers that are not restored go, too: the next try makes one for itself.
  const removed = await removeCluster(docker, attachment.labels)
  return [...failures.flat(), ...removed.failures]
}

async function restoreOne(docker: Docker, attachment: Attachment, attached: Attached): Promise<void> {
  const server = docker.getContainer(attached.id)
  const { State, HostConfig } = await server.inspect()
  if (State.Paused) await server.unpause()
  else if (!State.Running) await tolerating([304], server.start())
  if (JSON.stringify(cpuLimitOf(HostConfig)) !== JSON.stringify(attached.ownCpu))
    await server.update(cpuUpdate(attached.ownCpu, undefined))
  if (attachment.hasClocks) await restoreClocks(server)
  const why = whyNotRemoved(await removeRules(docker, attachment, attached))
  if (why !== undefined) throw new Error(`could not remove the packet rules: ${why}`)
}

/** Somebody may have removed the helper; then another one is made for this. */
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

async function restoreClocks(server: Docker.Container): Promise<void> {
  const clock = new NodeClock(await processesOf(server, undefined))
  clock.follow() // finds what another process has changed, too
  clock.revert()
}
