import { describe, expect, it } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { defaultWorkload } from '../../../harness/scenario/default-workload.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { timelineOf } from '../../../harness/scenario/timeline.ts'
import { SHIPPED_SYSTEMS } from '../../../systems/index.ts'

describe('the default workload', () => {
  it('lets every shipped system run with no other option', async () => {
    const workloads = {}
    for (const { name } of SHIPPED_SYSTEMS)
      workloads[name] = timelineOf((await loadRunPreparer({ system: name })).prepareOffline(1)).scenario.workload
    expect(workloads).toMatchObject({
      'raft-kv': 'register',
      'txn-kv': 'append',
      etcd: 'register',
      zookeeper: 'register',
      rabbitmq: 'queue',
      kafka: 'log',
    })
  })

  it.each([
    [undefined, 'plain-register'],
    [['read', 'write'], 'plain-register'],
    [['add', 'read'], 'plain-set'],
    [['enqueue', 'dequeue'], 'plain-queue'],
    [['transaction'], 'append'],
    [['frobnicate'], 'plain-register'],
  ])("of a user's system with the functions %j is %s", (functions, workload) => {
    const system = defineSystem({ name: 'own', image: 'own', port: 1, client: () => ({}), functions })
    expect(defaultWorkload(system).name).toBe(workload)
  })
})
