/** Builds the tour's first images on a machine that cannot pull them. The suite reports a build that fails. */
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { buildImage, downloadFor } from '../../harness/runtime/docker/images/build-image.ts'
import { getImage } from '../../harness/runtime/docker/images/get-image.ts'
import type { ImageObserver } from '../../harness/runtime/docker/images/image-progress.ts'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { imageExists } from '../../harness/runtime/docker/images/images.ts'
import * as etcd from '../../systems/etcd/images.ts'
import { kafka } from '../../systems/kafka/system.ts'
import { PACKAGED_ETCD } from './first-suite.ts'

/**
 * Builds Debian's etcd. The helper image keeps only one core busy, so the other one begins with Kafka's image. That work
 * ends once `helpers` has settled, so that it never delays the first verdict.
 */
export async function buildFirstImages(helpers: Promise<unknown>, observer: ImageObserver): Promise<void> {
  const { docker } = await connectEngine()
  const first = getImage(docker, { title: `etcd ${PACKAGED_ETCD}`, recipe: etcd.image(PACKAGED_ETCD) }, observer)
  const spare = new AbortController()
  const options = { signal: AbortSignal.any([spare.signal, observer.signal ?? []].flat()) }
  async function beginKafka(): Promise<void> {
    const recipe = kafka.image(kafka.versions[0] as string)
    if (await imageExists(docker, imageTag(recipe))) return
    await downloadFor(docker, recipe, options)
    await first
    if (recipe.base) await buildImage(docker, recipe.base, options)
  }
  await Promise.allSettled([beginKafka(), Promise.allSettled([first, helpers]).then(() => spare.abort())])
}
