import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { startProject } from '../../../harness/runtime/docker/compose/compose-project.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { findClusters } from '../../../harness/runtime/docker/reaping/found-clusters.ts'
import { SpareSite } from '../../../harness/runtime/docker/spare-site.ts'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun, optionsOf, startListeners } from './listener-system.ts'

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

  it('keeps the image and network of a compose project, but none of its data', needs(COMPOSE), async () => {
    vi.stubEnv('PATH', withCompose().PATH)
    onTestFinished(() => void vi.unstubAllEnvs())
    const { docker } = await connectEngine()
    const { run, image } = await optionsOf(1)
    const folder = temporaryFolder()
    const file = join(folder, 'compose.json')
    const command = ['bash', '-c', 'echo start >> /data/starts; exec sleep infinity']
    const db = { build: '.', entrypoint: command, init: true, volumes: ['data:/data'] }
    writeFileSync(file, JSON.stringify({ services: { db }, volumes: { data: {} } }))
    const spare = new SpareSite()
    onTestFinished(spare.close)
    const startWithBuild = async (build, name) => {
      writeFileSync(join(folder, 'Dockerfile'), `FROM ${image}\nENV BUILD=${build}\n`)
      const options = { run: name, file, containers: ['db'], settings: {}, logs: folder, onWarning() {} }
      const cluster = await startProject(LISTENER, options, spare)
      const label = [`ordeal.run=${run}`, 'com.docker.compose.service=db']
      const [{ Id, Image }] = await docker.listContainers({ filters: { label } })
      const { stdout } = await execIn(docker.getContainer(Id), ['bash', '-c', 'echo $BUILD $(< /data/starts)'])
      await cluster.stop()
      return { tag: Image, seen: stdout.trim() }
    }

    const first = await startWithBuild('first', run)
    expect(first.seen).toBe('first start')
    expect(await startWithBuild('second', nextRun())).toEqual(first)
    await spare.close()
    expect(await leftOf({ run })).toEqual([])
    await expect(docker.getImage(first.tag).inspect()).rejects.toMatchObject({ statusCode: 404 })
  })
})
