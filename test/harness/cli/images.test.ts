import { expect, it } from 'vitest'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { ImageEngine } from '../../support/image-engine.ts'
import { ordeal } from '../../support/ordeal-command.ts'

it.each(['auto', 'pull'])(
  "with %s, `images build` pulls the vendor's image, and `images list` shows it",
  async (mode) => {
    const engine = await ImageEngine.start({ ORDEAL_GET_IMAGES: mode })
    const published = etcd.vendorImage('3.5.16')
    engine.add(imageTag(LINKS_IMAGE))
    engine.registry.set(published, 'etcd')
    const listed = async () =>
      /^ *etcd:3\.5\.16 +(\S+) +(.*)$/m.exec((await ordeal(['images', 'list'])).stdout).slice(1)
    expect(await listed()).toEqual([imageTag(etcd.image('3.5.16')), 'not built'])
    expect(await ordeal(['images', 'build', 'etcd:3.5.16'])).toMatchObject({ exitCode: 0 })
    expect([engine.pulls.map(({ name }) => name), engine.builds]).toEqual([[published], []])
    expect(await listed()).toEqual([published, 'pulled'])
  },
)
