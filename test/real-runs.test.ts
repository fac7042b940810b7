/** Runs etcd once, as part of `npm test`. The image is pulled or built as for a user's command. */
import { expect, it } from 'vitest'
import { NO_TIMEOUT } from '../harness/vitest/test-run.ts'
import { SHIPPED_SYSTEMS } from '../systems/index.ts'
import { listingModules } from './support/loaded-modules.ts'
import { expectValidUnderKill } from './support/short-real-run.ts'

const OTHER_SYSTEMS = SHIPPED_SYSTEMS.flatMap(({ name }) => (name === 'etcd' ? [] : `/systems/${name}/`))

// A build takes minutes. The build and the run have time limits of their own.
const UNLIMITED = { timeout: NO_TIMEOUT }

it('a run of real etcd is valid, and loads no other system and no simulator', UNLIMITED, async (context) => {
  const run = { system: 'etcd', workload: 'register', role: 'leader', env: listingModules() }
  const loaded = await expectValidUnderKill(run, context)
  expect(loaded).toContain('/systems/etcd/system.ts')
  expect(['/harness/simulator/', '/scenarios/', ...OTHER_SYSTEMS].filter((part) => loaded.includes(part))).toEqual([])
})
