import type Docker from 'dockerode'
import { connectEngine, quickRemoval } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { DISK_IMAGE } from '../../../harness/runtime/docker/images/disk-image.ts'
import { runLabels } from '../../../harness/runtime/docker/labels.ts'
import { ownIdentity } from '../../../harness/runtime/host/process-identity.ts'
import { nextRun } from '../runtime/listener-system.ts'

/** Starts a container that may mount. Its mounts stay inside it, and end with it. */
export async function startHelper(): Promise<Docker.Container> {
  const { docker } = await connectEngine()
  const run = nextRun()
  const helper = await docker.createContainer({
    name: `ordeal-${run}-disk`,
    Image: await buildImage(docker, DISK_IMAGE),
    Labels: { ...runLabels(run, ownIdentity(), new Date().toISOString()) },
    ...quickRemoval(docker),
    HostConfig: {
      NetworkMode: 'none',
      CapAdd: ['SYS_ADMIN'],
      SecurityOpt: ['apparmor=unconfined'],
      Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rw' }],
    },
  })
  await helper.start()
  return helper
}
