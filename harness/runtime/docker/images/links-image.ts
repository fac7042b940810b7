/** The image of the helper containers, which every container cluster needs in addition to its system's image. */

import { DEBIAN_BASE } from '../../../../systems/debian-base.ts'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { imageTag } from './image-tag.ts'

export const LINKS_IMAGE: ImageRecipe = {
  name: 'links',
  version: '3',
  directory: 'harness/runtime/docker/helpers/links',
  base: DEBIAN_BASE,
}

/** The image of ordeal 0.5.0. It does all that today's does, except that its clock faults miss programs with musl on arm64. */
export const OLDER_LINKS = 'ordeal/links:3-ee0f70a4b1d7'

/** `host` is the engine in use if that has only the older image. `getLinksImage` keeps it current. */
export const olderLinks: { host: string | undefined } = { host: undefined }

export function linksTag(): string {
  return olderLinks.host === undefined ? imageTag(LINKS_IMAGE) : OLDER_LINKS
}
