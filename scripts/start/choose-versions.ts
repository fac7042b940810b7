/** Finds out which versions of etcd and RabbitMQ `npm start` can have soon on this machine. */
import { spawnSync } from 'node:child_process'
import { HarnessError } from '../../harness/core/errors.ts'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { getImage, pullShowing } from '../../harness/runtime/docker/images/get-image.ts'
import { namesOf } from '../../harness/runtime/docker/images/image-name.ts'
import { imagePolicy } from '../../harness/runtime/docker/images/image-policy.ts'
import type { ImageObserver } from '../../harness/runtime/docker/images/image-progress.ts'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { imageExists } from '../../harness/runtime/docker/images/images.ts'
import { ANSWER_MS, pullFirst } from '../../harness/runtime/docker/images/pull-image.ts'
import { getImages } from '../../harness/runtime/start.ts'
import { image, vendorImage, versions } from '../../systems/etcd/images.ts'
import { systemNamed } from '../../systems/lookup.ts'
import { PACKAGED_ETCD } from './first-suite.ts'

/** Gets the default etcd if that needs no compiler. Otherwise it builds Debian's, and returns the reason. */
export async function whyPackagedEtcd(observer: ImageObserver): Promise<string | undefined> {
  const { mode, mirror } = imagePolicy()
  if (mode !== 'auto' && mode !== 'build') return undefined
  const { docker } = await connectEngine()
  const [usual = ''] = versions
  const published = mode === 'auto' ? namesOf(vendorImage(usual) ?? '', mirror) : []
  for (const name of [imageTag(image(usual)), ...published]) if (await imageExists(docker, name)) return undefined
  const { pulled, why } = await pullFirst(published, (name) => pullShowing(docker, name, observer, ANSWER_MS))
  if (pulled !== undefined) return undefined
  // The suite reports a build that fails.
  await getImage(docker, { title: `etcd ${PACKAGED_ETCD}`, recipe: image(PACKAGED_ETCD) }, observer).catch(() => {})
  return why || 'ORDEAL_GET_IMAGES is build'
}

/**
 * Returns why the default RabbitMQ image is unavailable, or undefined. If this machine can build it, the suite does so
 * later and shows other verdicts meanwhile. On any other machine, only a pull shows whether a registry has the image.
 */
export async function whyNoFixedRabbitmq(observer: ImageObserver): Promise<string | undefined> {
  const mayBuild = ['auto', 'build'].includes(imagePolicy().mode)
  if (mayBuild && spawnSync('micromamba', ['--version']).status === 0) return undefined
  try {
    await getImages(systemNamed('rabbitmq'), {}, observer)
    return undefined
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    return error.message
  }
}
