import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { allOnAvailableVersion, onAvailableVersion } from '../../../harness/scenario/choose-version.ts'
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

async function chosen(options, published = '4.2.5') {
  await engineWith(published)
  const preparer = await loadRunPreparer({ system, ...options })
  const { scenario, versionWarnings = [] } = await onAvailableVersion(preparer.prepareOffline(1), {})
  return [scenario.version, ...versionWarnings]
}

describe('the version of RabbitMQ', () => {
  it('is 4.2.5 by default', async () => {
    expect(await chosen({})).toEqual(['4.2.5'])
  })

  it.each([{ set: ['ack=auto'] }, { set: ['queue-type=classic'] }, { client: './producer' }, { version: '4.2.5' }])(
    'stays 4.2.5 if a violation is expected of %j',
    async (options) => expect(await chosen({ expect: 'invalid', ...options })).toEqual(['4.2.5']),
  )

  it.each([
    ['the image is missing', {}, '4.0.5', /runs rabbitmq 4\.0\.5, because 4\.2\.5 .*could not be pulled/],
    ['only its bug explains the expected violation', { expect: 'invalid:lost' }, '4.2.5', /expects a violation/],
    ['a setting needs Mnesia', { set: ['partition-handling=autoheal'] }, '4.2.5', /Khepri/],
    ['4.2.5 is the goal of an upgrade', { upgradeTo: '4.2.5', nemesis: 'upgrade' }, '4.2.5', /second version/],
  ])('falls back with a warning if %s', async (_, options, published, why) => {
    expect(await chosen(options, published)).toEqual(['4.0.5', expect.stringMatching(why)])
  })

  it.each([{ version: '4.2.5' }, { upgradeTo: '4.3.6', nemesis: 'upgrade' }])(
    'never falls back with %j',
    async (options) => {
      expect(await chosen(options, '4.0.5')).toEqual(['4.2.5'])
    },
  )

  it.each([
    ['4.0.5', { scenario: 'deposed-leader-rejoins', expect: 'invalid' }],
    ['4.2.5', { scenario: 'deposed-leader-rejoins' }],
    ['4.2.5', { scenario: 'confirmed-message-survives', expect: 'invalid' }],
  ])('is %s in the cell %j', async (version, options) => {
    const { registry } = await engineWith('4.2.5')
    registry.set('rabbitmq:4.0.5', '4.0.5')
    expect(await (await cellRunner({ system, ...options })).getImages({})).toMatchObject({ version })
  })

  it('falls back for all directed scenarios after one failed pull', async () => {
    const { pulls } = await engineWith('4.0.5')
    const forms = await allOnAvailableVersion(prepareAttempts([], { system }, 1), {})
    expect(new Set(forms.map(({ spec }) => spec.version))).toEqual(new Set(['4.0.5']))
    expect([forms.length > 1, pulls.length]).toEqual([true, 1])
  })

  it.each([{}, { scenario: 'confirmed-message-survives' }])(
    'falls back in the cell %j, which keeps its old identity',
    async (more) => {
      await engineWith('4.0.5')
      const cell = await cellRunner({ system, ...more })
      expect(await cell.getImages({})).toMatchObject({ version: '4.0.5' })
      expect(cell.identity).toEqual((await cellRunner({ system, version: '4.0.5', ...more })).identity)
    },
  )
})
