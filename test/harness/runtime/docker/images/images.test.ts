import type Docker from 'dockerode'
import { expect, it } from 'vitest'
import { imageTag } from '../../../../../harness/runtime/docker/images/image-tag.ts'
import { requireImage } from '../../../../../harness/runtime/docker/images/images.ts'
import { LINKS_IMAGE } from '../../../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../../../systems/etcd/system.ts'
import { rabbitmq } from '../../../../../systems/rabbitmq/system.ts'

/** A fake engine that has no images. */
const EMPTY = {
  getImage: () => ({ inspect: () => Promise.reject(Object.assign(new Error('no such image'), { statusCode: 404 })) }),
} as unknown as Docker

it.each([
  [imageTag(etcd.image('3.5.16')), 'build it first: ordeal images build etcd:3.5.16 --get-images build'],
  [imageTag(rabbitmq.image('4.3.6')), 'build it first: ordeal images build rabbitmq:4.3.6 --get-images build'],
  [imageTag(LINKS_IMAGE), 'build it first: ordeal images build links'],
  ['ordeal/etcd:none', 'build it first: ordeal images build etcd'],
  ['mine:1', 'get it first: docker pull mine:1'],
  ['sha256:0123', 'somebody removed it just after it was built: run the command again'],
])('the error for the missing image %s gives the command that gets exactly that image', async (tag, hint) => {
  await expect(requireImage(EMPTY, tag)).rejects.toMatchObject({ code: 'IMAGE_MISSING', hint })
})
