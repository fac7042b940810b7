/** Runs etcd once, as part of `npm test`. The image is pulled or built as for a user's command. */
import { expect, it } from 'vitest'
import { NO_TIMEOUT } from '../harness/vitest/test-run.ts'
import { SHIPPED_SYSTEMS } from '../systems/index.ts'
import { listingModules } from './support/loaded-modules.ts'
import { expectValidUnderKill } from './support/short-real-run.ts'

const OTHER_SYSTEMS = SHIPPED_SYSTEMS.flatMap(({ name }) => (name === 'etcd' ? [] : `/systems/${name}/`))

it('a real cluster of etcd is valid when its leader is killed, and the run loads no simulator, scenario or other system', // A build takes minutes. The build and the run have time limits of their own.
{ timeout: NO_TIMEOUT }, async (context) => {
  const run = { system: 'etcd', workload: 'register', role: 'leader', env: listingModules() }
  const loaded = await expectValidUnderKill(run, context)
  expect(loaded).toContain('/systems/etcd/system.ts')
  expect(['/harness/simulator/', '/scenarios/', ...OTHER_SYSTEMS].filter((part) => loaded.includes(part))).toEqual([])
})
