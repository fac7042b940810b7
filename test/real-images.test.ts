/** Gets the image for real-runs.test.ts. The build mostly waits or uses one core, so it runs beside the quick tests. */
import { expect, it } from 'vitest'
import { connectEngine } from '../harness/runtime/docker/engine/engine.ts'
import { imageExists } from '../harness/runtime/docker/images/images.ts'
import { NO_TIMEOUT } from '../harness/vitest/test-run.ts'
import { imagesOrSkip } from './support/real-images.ts'

it('the engine has the image of etcd once ordeal has pulled or built it', { timeout: NO_TIMEOUT }, async (context) => {
  const { image } = await imagesOrSkip('etcd', context)
  context.task.meta.image = image
  expect(await imageExists((await connectEngine()).docker, image)).toBe(true)
})
