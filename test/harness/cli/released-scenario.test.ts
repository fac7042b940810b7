import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { prepareStoredRun } from '../../../harness/scenario/prepare-stored-run.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

/** The configuration of a run, exactly as ordeal 0.1.0 stored it. */
const STORED = {
  format: 1,
  name: 'etcd-register-calm',
  system: 'etcd',
  image: 'ordeal/etcd:3.7.3-1dcb92ba38d0',
  settings: {
    reads: 'linearizable',
    fsync: 'on',
    snapshots: 'rare',
    peers: 'direct',
    elections: 'default',
    'watch-progress': 'default',
  },
  nodes: 1,
  workload: 'register',
  nemeses: [],
  concurrency: 4,
  rate: 20,
  timeMs: 2000,
  deadlineMs: 2000,
  seed: 1,
}

it('runs a stored scenario with the defaults of settings that were added later', async () => {
  const file = join(temporaryFolder(), 'scenario.json')
  writeFileSync(file, JSON.stringify(STORED))
  // It names an image, so it needs trust.
  const { scenario } = await prepareStoredRun(file, true)
  expect(scenario).toMatchObject(STORED)
  expect(scenario.settings['compaction']).toBe('default')
})
