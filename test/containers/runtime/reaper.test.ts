import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { reap } from '../../../harness/runtime/docker/reaping/reaper.ts'
import { ordealHere } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { hostNameOption, useOwnHostName } from '../own-host-name.ts'
import { LISTENER, nextRun, optionsOf, startListeners } from './listener-system.ts'

/** Starts a cluster in a separate process. */
async function clusterOfAnotherProcess(run: string, options: readonly string[] = []) {
  const child = spawn(process.execPath, [...options, join(import.meta.dirname, 'left-behind.ts'), run])
  onTestFinished(() => void child.kill('SIGKILL'))
  const errors: string[] = []
  child.stderr.on('data', (data) => errors.push(String(data)))
  const ended = once(child, 'exit').then(() => Promise.reject(new Error(`the child ended: ${errors.join('')}`)))
  await Promise.race([once(child.stdout, 'data'), ended])
  ended.catch(() => {})
  return child
}

/** This option simulates a CI job in its own container, whose host name differs from that of the next job. */
const ON_ANOTHER_HOST = hostNameOption('other-job')

const namesOf = (run: string) => ({
  containers: ['lease', 'n1', 'n1-net', 'n2', 'n2-net'].map((name) => `ordeal-${run}-${name}`),
  networks: [`ordeal-${run}`],
  volumes: ['n1', 'n2'].map((name) => `ordeal-${run}-${name}-data0`),
})

/** Returns the names of this run's containers, networks and volumes. */
async function present(run: string) {
  const { docker } = await connectEngine()
  const filters = { label: [`ordeal.run=${run}`] }
  const containers = await docker.listContainers({ all: true, filters })
  const networks = await docker.listNetworks({ filters })
  const { Volumes } = await docker.listVolumes({ filters })
  return {
    containers: containers.map(({ Names }) => (Names[0] ?? '').slice(1)).sort(),
    networks: networks.map(({ Name }) => Name),
    volumes: (Volumes ?? []).map(({ Name }) => Name).sort(),
  }
}

const NOTHING = { containers: [], networks: [], volumes: [] }

useOwnHostName('reaper')

describeWithEngine('the clean-up of dead runs', () => {
  it('removes everything that a killed process left, and nothing else', async () => {
    const { docker } = await connectEngine()
    const { image } = await optionsOf(1)
    const name = `foreign-${nextRun()}`
    const foreign = await docker.createContainer({ name, Image: image, Labels: { run: 'x' } })
    const network = await docker.createNetwork({ Name: name, Labels: { 'ordeal.other': 'x' } })
    await docker.createVolume({ Name: name })
    onTestFinished(async () => {
      await foreign.remove({ force: true })
      await network.remove()
      await docker.getVolume(name).remove()
    })
    const living = await startListeners(1)
    onTestFinished(() => living.cluster.stop())
    const run = nextRun()
    const child = await clusterOfAnotherProcess(run)

    await reap(docker)
    expect(await present(run)).toEqual(namesOf(run)) // Nothing is removed while the run's process is alive.

    child.kill('SIGKILL')
    await once(child, 'close')
    expect(await present(run)).toEqual(namesOf(run)) // A SIGKILL leaves all of the run's resources behind.
    const removed = await reap(docker)
    expect(removed.failures).toEqual([])
    const { containers, networks, volumes } = namesOf(run)
    expect(removed.containers).toEqual(expect.arrayContaining(containers))
    expect(removed.networks).toEqual(expect.arrayContaining(networks))
    expect(removed.volumes).toEqual(expect.arrayContaining(volumes))
    expect(await present(run)).toEqual(NOTHING)

    expect((await foreign.inspect()).Name).toBe(`/${name}`)
    expect((await network.inspect()).Name).toBe(name)
    expect((await docker.getVolume(name).inspect()).Name).toBe(name)
    expect((await present(living.run)).containers).toHaveLength(3)
    const again = await reap(docker)
    for (const each of Object.values(namesOf(run)).flat()) expect(Object.values(again).flat()).not.toContain(each)
  })

  it('keeps resources that another machine created or whose labels are incomplete', async () => {
    const { docker } = await connectEngine()
    const runs = [nextRun(), nextRun()]
    const elsewhere = { 'ordeal.pid': '1', 'ordeal.pid-start': '1', 'ordeal.boot': 'b', 'ordeal.host': 'elsewhere' }
    await docker.createVolume({ Name: `x-${runs[0]}`, Labels: { 'ordeal.run': runs[0] ?? '', ...elsewhere } })
    await docker.createVolume({ Name: `x-${runs[1]}`, Labels: { 'ordeal.run': runs[1] ?? '' } })
    onTestFinished(async () => {
      for (const run of runs) await docker.getVolume(`x-${run}`).remove()
    })
    await reap(docker)
    for (const run of runs) expect((await present(run)).volumes).toEqual([`x-${run}`])
  })

  it('removes a run that died under another host name only with ordeal clean --older-than', async () => {
    const run = nextRun()
    const child = await clusterOfAnotherProcess(run, [ON_ANOTHER_HOST])
    const { docker } = await connectEngine()
    const clean = (...args: readonly string[]) => ordealHere(['clean', ...args])
    const line = (text: string) => expect.stringContaining(text)
    expect((await clean('--older-than', '1ms')).stdout).toEqual(line(`skipped ${run}: in use by process`))

    child.kill('SIGKILL')
    await once(child, 'close')
    const lease = docker.getContainer(`ordeal-${run}-lease`)
    await expect.poll(async () => (await lease.inspect()).State.Running, { timeout: 10_000 }).toBe(false)
    expect((await reap(docker)).containers).toEqual([])
    expect((await clean()).stdout).toEqual(line(`To remove it: ordeal clean ${run}`))
    expect((await clean('--older-than', '1h')).stdout).toEqual(line('but started less than 1h ago'))
    expect(await present(run)).toEqual(namesOf(run))
    expect((await clean('--older-than', '1ms')).stdout).toEqual(line(`removed ordeal-${run}-n1\n`))
    expect(await present(run)).toEqual(NOTHING)
  })
})

describeWithEngine('a second cluster with the same run name', () => {
  it.each(['of this process', 'of another process'])(
    'as a cluster %s fails to start, and the first cluster keeps running',
    async (whose) => {
      const run = nextRun()
      const first =
        whose === 'of another process'
          ? await clusterOfAnotherProcess(run)
          : await startCluster(LISTENER, await optionsOf(2, run))
      onTestFinished(async () => void (await ordealHere(['clean', run])))
      await expect(startCluster(LISTENER, await optionsOf(1, run))).rejects.toMatchObject({
        code: 'RUN_NAME_TAKEN',
        hint: expect.stringContaining(`ordeal clean ${run}`),
      })
      expect(await present(run)).toEqual(namesOf(run))
      if ('stop' in first) await first.stop()
    },
  )

  it('fails if both start at the same moment, so that exactly one keeps running', async () => {
    const options = await optionsOf(1)
    const started = await Promise.allSettled([startCluster(LISTENER, options), startCluster(LISTENER, options)])
    const living = started.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
    const refused = started.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
    expect(living).toHaveLength(1)
    expect(refused).toMatchObject([{ code: 'RUN_NAME_TAKEN' }])
    expect((await present(options.run)).containers).toHaveLength(3)
    await living[0]?.stop()
    expect(await present(options.run)).toEqual(NOTHING)
  })

  it('replaces a cluster that a killed process left behind', async () => {
    const run = nextRun()
    const child = await clusterOfAnotherProcess(run)
    child.kill('SIGKILL')
    await once(child, 'close')
    const cluster = await startCluster(LISTENER, await optionsOf(1, run))
    expect((await present(run)).containers).toHaveLength(3)
    await cluster.stop()
    expect(await present(run)).toEqual(NOTHING)
  })
})

describeWithEngine('the lease container of a cluster', () => {
  it('is restarted if it is killed, and the cluster is reported as lost after ordeal clean removes it', async () => {
    const { docker } = await connectEngine()
    const { cluster, run } = await startListeners(1)
    onTestFinished(() => cluster.stop())
    const lease = docker.getContainer(`ordeal-${run}-lease`)
    const { State } = await lease.inspect()
    await lease.kill()
    await expect.poll(async () => (await lease.inspect()).State, { timeout: 10_000 }).toMatchObject({ Running: true })
    expect((await lease.inspect()).State.StartedAt).not.toBe(State.StartedAt)
    expect(cluster.lost?.aborted).toBe(false)

    await ordealHere(['clean', run])
    await expect.poll(() => cluster.lost?.reason, { timeout: 10_000 }).toMatchObject({ code: 'CLUSTER_REMOVED' })
  })
})
