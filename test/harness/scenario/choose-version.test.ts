import { describe, expect, it } from 'vitest'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { onAvailableVersion } from '../../../harness/scenario/choose-version.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { ImageEngine } from '../../support/image-engine.ts'

const system = 'rabbitmq'

async function engineWith(version) {
  const engine = await ImageEngine.start({ ORDEAL_GET_IMAGES: 'pull' })
  engine.add(imageTag(LINKS_IMAGE))
  engine.registry.set(`rabbitmq:${version}`, version)
  return engine
}

async function chosen(options) {
  await engineWith('4.2.5')
  const preparer = await loadRunPreparer({ system, ...options })
  const { scenario, versionWarnings = [] } = await onAvailableVersion(preparer.prepareOffline(1), {})
  return [scenario.version, ...versionWarnings]
}

describe('the version of RabbitMQ', () => {
  it('is 4.2.5 by default', async () => {
    expect(await chosen({})).toEqual(['4.2.5'])
  })

  it('does not depend on what a run or a scenario expects', async () => {
    expect(await chosen({ expect: 'invalid:lost' })).toEqual(['4.2.5'])
    const cell = await cellRunner({ system, scenario: 'deposed-leader-rejoins', expect: 'invalid' })
    expect(await cell.getImages({})).toMatchObject({ version: '4.2.5' })
  })

  it('is not replaced by an older one if its image is unavailable', async () => {
    const { pulls } = await engineWith('4.0.5')
    await expect((await cellRunner({ system })).getImages({})).rejects.toMatchObject({ code: 'IMAGE_MISSING' })
    expect(JSON.stringify(pulls)).not.toContain('4.0.5')
  })

  it.each([
    [{ set: ['partition-handling=autoheal'] }, /Khepri/],
    [{ upgradeTo: '4.2.5', nemesis: 'upgrade' }, /second version/],
  ])('is not replaced by an older one that would accept %j', async (options, why) => {
    await expect(chosen(options)).rejects.toThrow(why)
  })
})
