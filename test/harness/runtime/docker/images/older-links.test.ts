import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { getLinksImage } from '../../../../../harness/runtime/docker/images/cluster-images.ts'
import { imageTag } from '../../../../../harness/runtime/docker/images/image-tag.ts'
import {
  LINKS_IMAGE,
  linksTag,
  OLDER_LINKS,
  olderLinks,
} from '../../../../../harness/runtime/docker/images/links-image.ts'
import { tryPatch } from '../../../../../harness/runtime/docker/wall-clock/clock-helper.ts'
import { ImageEngine } from '../../../../support/image-engine.ts'

async function chosenAmong(...images) {
  onTestFinished(() => {
    olderLinks.host = undefined
  })
  const engine = await ImageEngine.start({ ORDEAL_GET_IMAGES: 'never' })
  for (const image of images) engine.add(image)
  const onMessage = vi.fn()
  await getLinksImage({ onMessage })
  await getLinksImage({ onMessage })
  return [linksTag(), ...onMessage.mock.calls.flat()]
}

describe('the helper image of the previous release', () => {
  it('is used, with one note, only where the current one cannot be had', async () => {
    expect(await chosenAmong(OLDER_LINKS)).toEqual([OLDER_LINKS, expect.stringContaining('older helper image')])
    expect(await chosenAmong(OLDER_LINKS, imageTag(LINKS_IMAGE))).toEqual([imageTag(LINKS_IMAGE)])
    await expect(chosenAmong('ordeal/links:3-0123456789ab')).rejects.toMatchObject({ code: 'IMAGE_MISSING' })
  })

  it('skews no clocks on arm64', async () => {
    const [image] = await chosenAmong(OLDER_LINKS)
    expect(await tryPatch((await connectEngine()).docker, { image, labels: {} })).toContain('musl on arm64')
  })

  it('was compared with the current one, and must be again if that changes', () => {
    expect(imageTag(LINKS_IMAGE)).toBe('ordeal/links:3-19c5dcce241c')
  })
})
