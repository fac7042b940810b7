/** Tests which real containers attachCluster refuses. The unit tests cover the complete list of reasons. */
import type Docker from 'dockerode'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { type AttachOptions, attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { containersOfProject } from '../../../harness/runtime/docker/attached/containers-of-project.ts'
import { ordealHere } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'
import { startUsersContainers, stateOf, type UsersContainers } from './users-containers.ts'

describeWithEngine('attaching to containers that the user started', () => {
  let users: UsersContainers
  let before: Awaited<ReturnType<typeof stateOf>>
  let project: string
  beforeAll(async () => {
    project = `shop-${nextRun()}`
    const labels = { 'com.docker.compose.project': project, 'com.docker.compose.service': `db-of-${project}` }
    users = await startUsersContainers(2, { labels })
    before = await stateOf(users)
  })
  afterAll(() => users?.remove())

  const attach = (containers: readonly string[], options: Partial<AttachOptions> = {}) =>
    attachCluster(LISTENER, { run: nextRun(), containers, settings: {}, ...options })

  async function startAnother(HostConfig: Docker.HostConfig): Promise<string> {
    const name = `${users.prefix}-other-${nextRun()}`
    const container = await users.docker.createContainer({ name, Image: users.image, HostConfig })
    // A failure to remove the container is ignored, because one that was started with --rm may be gone already.
    onTestFinished(() => container.remove({ force: true }).catch(() => {}))
    await container.start()
    return name
  }

  it.each<[string, () => Docker.HostConfig, string]>([
    ['the network of the host', () => ({ NetworkMode: 'host' }), 'uses the network of the host'],
    [
      'the network of another container',
      () => ({ NetworkMode: `container:${users.names[0]}` }),
      'shares the network of',
    ],
    ['--rm', () => ({ NetworkMode: users.prefix, AutoRemove: true }), 'would remove'],
    ['no common network', () => ({ NetworkMode: 'none' }), 'has no network'],
  ])('is refused for a container with %s', async (_, hostConfig, why) => {
    const other = await startAnother(hostConfig())
    await expect(attach([...users.names, other])).rejects.toMatchObject({
      code: 'CANNOT_ATTACH',
      message: expect.stringContaining(why),
    })
    expect(await stateOf(users)).toEqual(before)
  })

  it('is refused for a container that does not exist', async () => {
    await expect(attach(['no-such-container'])).rejects.toMatchObject({ code: 'NO_CONTAINER' })
  })

  it('finds the containers by their Compose service', async () => {
    expect(new Set(await containersOfProject(users.docker, `db-of-${project}`))).toEqual(new Set(users.names))
    expect(await containersOfProject(users.docker, `${project}:db-of-${project}`)).toHaveLength(2)
    await expect(containersOfProject(users.docker, `${project}:web`)).rejects.toMatchObject({ code: 'NO_SERVICE' })
  })

  it('leaves the containers unchanged if a node does not answer', async () => {
    const silent = { ...LISTENER, ready: () => Promise.reject(new Error('no answer')) }
    const options = { run: nextRun(), containers: users.names, settings: {}, readyDeadlineMs: 300 }
    await expect(attachCluster(silent, options)).rejects.toMatchObject({ code: 'NOT_READY' })
    expect(await stateOf(users)).toEqual(before)
  })

  it('succeeds for exactly one of two simultaneous runs, and the other does not disturb it', async () => {
    const results = await Promise.allSettled([attach(users.names), attach(users.names)])
    const [cluster, ...others] = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
    onTestFinished(() => cluster?.stop())
    expect(others).toEqual([])
    const refused = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
    expect(refused).toMatchObject([{ code: 'ALREADY_ATTACHED' }])
    expect(await cluster?.ports.measure({ port: 'links', grudge: {} })).toMatchObject({ holds: true })
    await cluster?.stop()
    expect(await stateOf(users)).toEqual(before)
  })

  it('is refused while another run uses one of the containers, and `ordeal clean` removes only that run’s helpers', async () => {
    const run = nextRun()
    const cluster = await attach(users.names, { run })
    onTestFinished(() => cluster.stop())
    const [first = '', second = ''] = users.names
    await expect(attach([first])).rejects.toMatchObject({ code: 'ALREADY_ATTACHED', facts: { run } })
    await cluster.ports.perform({ port: 'links', do: 'drop', fault: 1, grudge: { [first]: [second] } })
    await cluster.ports.perform({ port: 'process', do: 'pause', nodes: [second] })

    const { stdout } = await ordealHere(['clean', run])
    expect(stdout).toContain(`removed ordeal-attached-${first}\n`)
    expect(stdout).not.toContain(`removed ${first}\n`)
    await expect.poll(() => cluster.lost?.reason, { timeout: 10_000 }).toMatchObject({ code: 'CLUSTER_REMOVED' })
    await cluster.stop()
    expect(await stateOf(users)).toEqual(before)
  })
})
