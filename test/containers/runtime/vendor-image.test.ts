import { expect, it, onTestFinished, vi } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { getImages, startServers } from '../../../harness/runtime/start.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** The helper image has a shell, but no etcd. */
const WITHOUT_ETCD = imageTag(LINKS_IMAGE)

describeWithEngine('an image that ordeal did not choose', () => {
  it('is asked for the version of its server, and keeps its name if it tells none', async () => {
    const notes: string[] = []
    const observer = { onMessage: (line: string) => notes.push(line) }
    const { image = '', version } = (await getImages(etcd, {}, {})) ?? {}
    expect(await getImages(etcd, { image }, observer)).toMatchObject({ version })
    expect(notes).toEqual([])
    expect(await getImages(etcd, { image: WITHOUT_ETCD }, observer)).toMatchObject({ version: WITHOUT_ETCD })
    expect(notes).toEqual([expect.stringContaining('does not tell its version of etcd')])
  })

  it("names the option that builds one, if it is the vendor's and does not start", async () => {
    await getImages(etcd, {}, {})
    // The engine has this image, so nothing is pulled. If it had not, only this closed port would be asked.
    vi.stubEnv('ORDEAL_GET_IMAGES', 'pull').stubEnv('ORDEAL_REGISTRY_MIRROR', '127.0.0.1:1')
    onTestFinished(() => void vi.unstubAllEnvs())
    const system = { ...etcd, vendorImage: () => WITHOUT_ETCD }
    const scenario = { nodes: 1, settings: resolveSettings(etcd.options, {}) }
    const images = await getImages(system, {}, {})
    const options = { directory: temporaryFolder(), signal: new AbortController().signal, onProgress: () => {}, images }
    await expect(startServers(system, scenario, options)).rejects.toMatchObject({
      code: 'NODE_NOT_STARTED',
      hint: expect.stringContaining('--get-images build'),
    })
  })
})
