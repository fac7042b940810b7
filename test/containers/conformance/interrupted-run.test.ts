/**
 * Interrupts `ordeal run` on etcd in its main phase. The recorded history must stay readable, and clean-up must remove
 * all of the run's containers, networks and volumes and no others.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { isClientOp } from '../../../harness/core/history/op.ts'
import { readHistoryFile } from '../../../harness/run/store/reader.ts'
import { HISTORY_FILE } from '../../../harness/run/store/store.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { useOwnHostName } from '../own-host-name.ts'
import { nextRun } from '../runtime/listener-system.ts'

const COMMAND = join(import.meta.dirname, '../../../harness/cli/ordeal.js')
const NODES = 3
/**
 * A history file of this size has a few hundred ops, which shows that the run has begun its main phase of one minute.
 */
const RECORDED_BYTES = 40_000

/** Starts the ordeal command. `ended` resolves with its output, and with its exit code or the signal that killed it. */
function ordeal(...args: readonly string[]) {
  const child = spawn(process.execPath, [COMMAND, ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += String(data)))
  const ended = once(child, 'close').then(([code, signal]) => ({ end: (code ?? signal) as number | string, output }))
  return { child, ended }
}

/** Starts a run, and waits until it is in its main phase and has written ops to disk. */
async function runUnderWay() {
  const out = await mkdtemp(join(tmpdir(), 'ordeal-interrupted-'))
  const choices = ['--system', 'etcd', '--nodes', String(NODES), '--time', '60s', '--rate', '200', '--seed', '7']
  const { child, ended } = ordeal('run', ...choices, '--out', out)
  const history = join(out, 'latest', HISTORY_FILE)
  let early: string | undefined
  ended.then(({ output }) => {
    early = output
  })
  await expect
    .poll(
      () => {
        if (early !== undefined) return `ended: ${early}`
        return existsSync(history) && statSync(history).size > RECORDED_BYTES
      },
      { timeout: 120_000, interval: 50 },
    )
    .toBe(true)
  const directory = realpathSync(join(out, 'latest'))
  const run = await runNamed(`${basename(directory)}-${child.pid}-`)
  onTestFinished(async () => {
    await ordeal('clean').ended
    await rm(out, { recursive: true })
  })
  return { child, ended, directory, run }
}

/**
 * Returns the full name under which the engine knows a run. It must be looked up, because it ends with a random suffix.
 */
async function runNamed(beginning: string): Promise<string> {
  const { docker } = await connectEngine()
  const containers = await docker.listContainers({ all: true, filters: { label: ['ordeal.run'] } })
  const names = new Set(containers.flatMap(({ Labels }) => Labels['ordeal.run'] ?? []))
  return [...names].find((name) => name.startsWith(beginning)) ?? `no run ${beginning}`
}

/** Returns the numbers of containers, networks and volumes that match the name or label. */
async function count(filters: { readonly label?: string[]; readonly name?: string[] }): Promise<readonly number[]> {
  const { docker } = await connectEngine()
  const [containers, networks, { Volumes }] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters }),
  ])
  return [containers.length, networks.length, (Volumes ?? []).length]
}

const ofRun = (run: string) => count({ label: [`ordeal.run=${run}`] })
/** A running cluster has two containers per node plus one for the lease, one network, and one volume per node. */
const WHOLE = [2 * NODES + 1, 1, NODES]
const NOTHING = [0, 0, 0]

/** Creates a container, a network and a volume whose names look like ordeal's, but which lack its labels. */
async function makeUnrelated(): Promise<string> {
  const { docker } = await connectEngine()
  const name = `ordeal-foreign-${nextRun()}`
  const container = await docker.createContainer({ name, Image: await buildImage(docker, LINKS_IMAGE) })
  const network = await docker.createNetwork({ Name: name, Labels: { 'ordeal.other': 'x' } })
  await docker.createVolume({ Name: name })
  onTestFinished(async () => {
    await container.remove({ force: true })
    await network.remove()
    await docker.getVolume(name).remove()
  })
  return name
}

useOwnHostName('interrupted-run')

describeWithEngine('a run on etcd that is interrupted', () => {
  beforeAll(async () => {
    const { docker } = await connectEngine()
    const [version = ''] = etcd.versions
    await buildImage(docker, LINKS_IMAGE)
    await buildImage(docker, etcd.image(version))
  })

  it('by SIGKILL leaves a history that can be checked, and `ordeal clean` then removes the run’s containers and no others', async () => {
    const foreign = await makeUnrelated()
    const { child, ended, directory, run } = await runUnderWay()
    expect(await ofRun(run)).toEqual(WHOLE)
    expect((await ordeal('clean').ended).end).toBe(0)
    expect(await ofRun(run), 'a living run is left alone').toEqual(WHOLE)

    child.kill('SIGKILL')
    expect((await ended).end).toBe('SIGKILL')
    const { history } = readHistoryFile(join(directory, HISTORY_FILE))
    expect([...history.ops()].filter((op) => isClientOp(op) && op.type === 'ok').length).toBeGreaterThan(50)
    const checked = await ordeal('check', directory).ended
    expect([0, 5], checked.output).toContain(checked.end)

    const cleaned = await ordeal('clean').ended
    expect(cleaned.end, cleaned.output).toBe(0)
    expect(cleaned.output).not.toContain(foreign)
    expect(await ofRun(run)).toEqual(NOTHING)
    expect(await count({ name: [foreign] })).toEqual([1, 1, 1])
  })

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)(
    'by %s removes everything that it created, keeps its history, and exits with %d',
    async (signal, exitCode) => {
      const { child, ended, directory, run } = await runUnderWay()
      expect(await ofRun(run)).toEqual(WHOLE)
      child.kill(signal)
      const { end, output } = await ended
      expect(end, output).toBe(exitCode)
      expect(await ofRun(run)).toEqual(NOTHING)
      const { tornBytes, history } = readHistoryFile(join(directory, HISTORY_FILE))
      expect(tornBytes).toBe(0)
      expect(history.length).toBeGreaterThan(100)
    },
  )
})
