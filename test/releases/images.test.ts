import { expect, it } from 'vitest'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { kafka } from '../../systems/kafka/system.ts'

// If an edit changes what an image contains, remove that image here and from RELEASED_AS in image-tag.ts.
it('keeps the tags of 4d4da58b for the recipes that have only become faster', () => {
  expect([DEBIAN_BASE, ...['4.3.1', '4.4.0', '3.9.1'].map(kafka.image)].map(imageTag)).toEqual([
    'ordeal/debian:trixie-7f22b83b3f39',
    'ordeal/kafka:4.3.1-a94652ad5a6e',
    'ordeal/kafka:4.4.0-5c7d5c4dff19',
    'ordeal/kafka:3.9.1-dcb3cb7319cb',
  ])
})
