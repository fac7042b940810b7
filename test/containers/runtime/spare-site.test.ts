import { expect, it, onTestFinished } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { findClusters } from '../../../harness/runtime/docker/reaping/found-clusters.ts'
import { SpareSite } from '../../../harness/runtime/docker/spare-site.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, startListeners } from './listener-system.ts'

const leftOf = async ({ run }) => findClusters((await connectEngine()).docker, `ordeal.run=${run}`)

describeWithEngine('a cluster that follows another', () => {
  it('keeps the network and helpers, but no data, log, fault or connection', async () => {
    const spare = new SpareSite()
    onTestFinished(spare.close)
    const first = await startListeners(2, LISTENER, spare)
    await first.logWith('n2', 'start 1 on n2')
    await first.runIn('n1', ['bash', '-c', 'echo unread > /dev/tcp/n2/7000'])
    await first.send('n1', 'n2', 'earlier')
    await first.cluster.ports.perform({ port: 'links', do: 'drop', fault: 1, grudge: { n2: ['n1'] } })
    await first.cluster.ports.perform({ port: 'process', do: 'pause', nodes: ['n1'] })
    await first.cluster.stop()

    const second = await startListeners(2, LISTENER, spare)
    onTestFinished(second.cluster.stop)
    expect(second.run).toBe(first.run)
    await second.logWith('n2', 'start 1 on n2')
    await second.send('n1', 'n2', 'later')
    expect(await second.logWith('n2', 'got later')).not.toContain('earlier')
    expect((await second.runIn('n1', ['ss', '-Htn', 'state', 'connected'])).stdout).toBe('')
    await second.cluster.stop()
    await spare.close()
    expect(await leftOf(first)).toEqual([])
  })

  it('gets a new site if a server has changed a file that it shares with its helper', async () => {
    const spare = new SpareSite()
    onTestFinished(spare.close)
    const first = await startListeners(1, LISTENER, spare)
    await execIn(first.containerOf('n1'), ['bash', '-c', 'echo 198.18.9.9 elsewhere >> /etc/hosts'])
    await first.cluster.stop()
    expect(await leftOf(first)).toEqual([])
  })
})
