/** The image of the helper containers, which every container cluster needs in addition to its system's image. */

import { DEBIAN_BASE } from '../../../../systems/debian-base.ts'
import type { ImageRecipe } from '../../../contracts/container-system.ts'

export const LINKS_IMAGE: ImageRecipe = {
  name: 'links',
  version: '3',
  directory: 'harness/runtime/docker/helpers/links',
  base: DEBIAN_BASE,
}
