import { expect, it, onTestFinished, vi } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { Random } from '../../../harness/core/random.ts'
import { prepareCluster } from '../../../harness/execute/prepare-cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

const WITHIN_MS = 60_000

describeWithEngine('a prepared cluster', () => {
  it('starts, loses its leader, heals and stops without a workload', async ({ signal }) => {
    const kill = faultFamily('kill')
    const spec = { nodes: 3, settings: resolveSettings(etcd.options, {}) }
    const prepared = await prepareCluster(etcd, spec, { families: [kill] }, { signal })
    const cluster = await prepared.start(temporaryFolder())
    onTestFinished(() => cluster.stop())
    const { nodes, ports } = cluster

    const leader = await vi.waitUntil(() => cluster.leader(), WITHIN_MS)
    const fault = { id: 1, fault: kill.plan(Random.stream(1, 'kill'), 'leader'), hit: [leader], nodes }
    const measure = () => Promise.all(kill.verify(fault).map((check) => ports.measure(check)))
    for (const step of kill.apply(fault)) await ports.perform(step)
    expect(await measure()).toMatchObject([{ holds: true }])
    await expect.poll(() => cluster.leader(), { timeout: WITHIN_MS }).toBeOneOf(nodes.filter((node) => node !== leader))

    for (const step of kill.heal(fault)) await ports.perform(step)
    await cluster.ready(WITHIN_MS)
    expect(await measure()).toMatchObject([{ holds: false }])

    const { docker } = await connectEngine()
    const containers = () => docker.listContainers({ all: true, filters: { name: [cluster.probe.run] } })
    expect(await containers()).not.toEqual([])
    await cluster.stop()
    expect(await containers()).toEqual([])
  })
})
