/** Gets the images for real-runs.test.ts. Most builds use one core or less, so they run beside each other and the quick tests. */
import { expect, it } from 'vitest'
import { connectEngine } from '../harness/runtime/docker/engine/engine.ts'
import { imageExists } from '../harness/runtime/docker/images/images.ts'
import { NO_TIMEOUT } from '../harness/vitest/test-run.ts'
import { imagesOrSkip } from './support/real-images.ts'

it.concurrent.for(['etcd', 'rabbitmq', 'kafka'])(
  'the engine has the image of %s once ordeal has pulled or built it',
  { timeout: NO_TIMEOUT },
  async (system, context) => {
    const { image } = await imagesOrSkip(system, context)
    context.task.meta.image = image
    expect(await imageExists((await connectEngine()).docker, image)).toBe(true)
  },
)
