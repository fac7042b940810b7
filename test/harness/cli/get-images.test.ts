import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ImageEngine } from '../../support/image-engine.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

it('a run pulls from the mirror that its options name, with the credentials of docker login', async () => {
  const { pulls } = await ImageEngine.start({ ORDEAL_GET_IMAGES: 'never' })
  const [config, out] = [temporaryFolder(), temporaryFolder()]
  const auths = { 'm.test': { auth: btoa('me:secret') }, 'other.test': { auth: btoa('you:other') } }
  writeFileSync(join(config, 'config.json'), JSON.stringify({ auths }))
  const args =
    'run --system rabbitmq --workload queue --version 4.0.99 --get-images pull --registry-mirror m.test'.split(' ')
  const { exitCode, stderr } = await ordeal([...args, '--out', out], {
    env: { DOCKER_CONFIG: config, DOCKER_AUTH_CONFIG: '' },
  })
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/UNKNOWN_VERSION.*4\.0\.5.*manifest unknown/s)])
  expect(pulls).toMatchObject([
    {
      name: 'm.test/library/rabbitmq:4.0.99',
      credentials: { username: 'me', password: 'secret' },
      url: expect.not.stringContaining('secret'),
    },
  ])
  expect(readdirSync(out)).toEqual([])
})

it('a wrong way to get images is refused before anything runs', async () => {
  const { exitCode, stderr } = await ordeal(['suite', 'none.yaml', '--get-images', 'nevre'])
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining("Did you mean 'never'?")])
})
