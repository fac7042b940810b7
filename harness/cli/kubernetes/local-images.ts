/** Implements `--send-images`, for pods that reach no registry, and for images that only this machine has. */
import type { Observer } from '../../execute/observer.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import type { ClusterImages } from '../../runtime/docker/images/cluster-images.ts'
import { DISK_IMAGE } from '../../runtime/docker/images/disk-image.ts'
import { EVENTBRIDGE_IMAGE } from '../../runtime/docker/images/eventbridge-image.ts'
import { imageTag } from '../../runtime/docker/images/image-tag.ts'
import { imageExists } from '../../runtime/docker/images/images.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import type { ReadyCell } from '../../suite/suite-plan.ts'

/** Gets a cell's images into this machine's engine, and returns their names. `named` are those of its compose file. */
export async function localImages(
  cell: ReadyCell,
  named: readonly string[],
  observer: Observer,
): Promise<readonly string[]> {
  const {
    image,
    roleImages = {},
    clientImage,
    upgrade,
  } = ((await cell.getImages(observer)) ?? {}) as Partial<ClusterImages>
  const helpers = [LINKS_IMAGE, DISK_IMAGE, ...(named.includes('ordeal/eventbridge') ? [EVENTBRIDGE_IMAGE] : [])].map(
    imageTag,
  )
  const { docker } = await connectEngine()
  const names: string[] = []
  for (const name of [image, clientImage, upgrade?.image, ...Object.values(roleImages), ...named, ...helpers])
    if (name !== undefined && (await imageExists(docker, name))) names.push(name)
  return names
}

/** Returns one archive for all these images, so that the layers that they share are sent once. */
export async function savedImages(names: readonly string[]): Promise<NodeJS.ReadableStream> {
  const { docker } = await connectEngine()
  const request = {
    path: '/images/get?',
    options: { names },
    method: 'GET',
    isStream: true,
    statusCodes: { 200: true },
  }
  return new Promise((resolve, reject) =>
    docker.modem.dial(request, (error, stream) => (error ? reject(error) : resolve(stream as NodeJS.ReadableStream))),
  )
}
