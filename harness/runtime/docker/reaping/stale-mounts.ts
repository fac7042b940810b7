/**
 * Removes a volume that a disk's helper has mounted its file system in. A helper that was killed leaves that mount behind,
 * and the engine then cannot remove the volume.
 *
 * Linux detaches a mount everywhere when its folder is removed in a namespace that does not have the mount. A bind that
 * is not recursive gives a container such a view, so the cleanup needs no capability and unmounts nothing by itself.
 */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { ownIdentity } from '../../host/process-identity.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { execIn } from '../exec.ts'
import { imageExists } from '../images/images.ts'
import { linksTag } from '../images/links-image.ts'
import { runLabels } from '../labels.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { runOnce } from '../run-once.ts'

/** The name of the mount point in the volume. */
export const MOUNT_FOLDER = 'mount'

/** The path at which the volume is mounted in the container that injects disk faults. */
export const VOLUME = '/disk'

const DEADLINE_MS = 20_000

/**
 * Force-unmounts the FUSE file system in this container, so that a kill cannot leave it stuck in the kernel
 * (helpers/disk/caches.h). The unmount usually fails, because the FUSE program has already done it.
 */
export async function abortMount(helper: Docker.Container): Promise<void> {
  const umount = ['umount', '--force', '--no-canonicalize', `${VOLUME}/${MOUNT_FOLDER}`]
  await execIn(helper, ['timeout', '--signal=KILL', '5', ...umount]).catch(() => {})
}

/** Removes a disk's volume, whose containers must be gone. `image` is the disk helper's image. Engine errors are passed on. */
export async function removeDiskVolume(docker: Docker, name: string, image: string): Promise<void> {
  const volume = docker.getVolume(name)
  try {
    await volume.remove()
  } catch (error) {
    // With 409, a container still uses the volume, so its mount may be live.
    if (statusOf(error) === 404 || statusOf(error) === 409) throw error
    const BindOptions = { NonRecursive: true, Propagation: 'rslave' } as const
    const { exitCode, stderr } = await runOnce(docker, {
      image: (await imageExists(docker, image)) ? image : linksTag(),
      labels: runLabels(`mounts-${process.pid}`, ownIdentity(), new Date().toISOString()),
      command: ['rmdir', `${VOLUME}/${MOUNT_FOLDER}`],
      rights: CONTAINER_KINDS.staleMount,
      place: {
        NetworkMode: 'none',
        Mounts: [{ Type: 'bind', Source: (await volume.inspect()).Mountpoint, Target: VOLUME, BindOptions }],
      },
      deadlineMs: DEADLINE_MS,
    })
    // Another process may have removed the folder first.
    if (exitCode !== 0 && !stderr.includes('No such file'))
      throw new EnvironmentError('NOT_REMOVED', `the mount in ${name} could not be removed: ${stderr.trim()}`)
    await volume.remove()
  }
}
