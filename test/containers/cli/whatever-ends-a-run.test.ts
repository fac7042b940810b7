/** Whatever ends a run of a cluster in containers: nothing of it stays, or what stays is named with the command that removes it. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { openGateway } from '../../support/engine-gateway.ts'
import { SHIM, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { useOwnHostName } from '../own-host-name.ts'
import { nextRun } from '../runtime/listener-system.ts'

const RUN = ['run', '--system', 'etcd', '--nodes', '3', '--time', '1s', '--rate', '50', '--seed', '7']

/** The command in a process of its own; `ended` tells how, what it said, and which run it made. */
function ordeal(words: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const child = spawn(process.execPath, [SHIM, ...words], { cwd: ROOT, env: { ...process.env, ...env } })
  onTestFinished(() => void child.kill('SIGKILL'))
  let said = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said += String(text)))
  const ended = once(child, 'close').then(([code, signal]) => ({
    end: (code ?? signal) as number | string,
    said,
    run: /making the network ordeal-(\S+)/.exec(said)?.[1] ?? said,
  }))
  return { child, ended }
}

/** Names of all that the engine has of this run. */
async function present(run: string): Promise<readonly string[]> {
  const { docker } = await connectEngine()
  const filters = { label: [`ordeal.run=${run}`] }
  const containers = await docker.listContainers({ all: true, filters })
  const networks = await docker.listNetworks({ filters })
  const { Volumes } = await docker.listVolumes({ filters })
  return [
    ...containers.map(({ Names }) => Names[0] ?? ''),
    ...[...networks, ...(Volumes ?? [])].map(({ Name }) => Name),
  ]
}

const mounted: string[] = []
afterEach(() => {
  for (const folder of mounted.splice(0)) spawnSync('umount', ['--lazy', folder])
})

/** A file system of 4 MB. */
function smallDisk(): string {
  const folder = temporaryFolder()
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', folder])
  if (status !== 0) throw new Error('root cannot mount a tmpfs here')
  mounted.push(folder)
  return folder
}

function fill(disk: string): void {
  expect(() => writeFileSync(join(disk, 'filler'), Buffer.alloc(8 << 20))).toThrow('ENOSPC')
}

useOwnHostName('whatever-ends-a-run')

describeWithEngine('whatever ends a run', () => {
  beforeAll(async () => {
    const { docker } = await connectEngine()
    const [version = ''] = etcd.versions
    await buildImage(docker, LINKS_IMAGE)
    await buildImage(docker, etcd.image(version))
  })

  it.each([
    ['servers are killed for their logs', '/kill?', 'SIGTERM', 143],
    ['logs are saved', /\/logs\?(?!\S*follow=true)/, 'SIGHUP', 129],
    ['the cluster is being removed', 'DELETE /containers', 'SIGTERM', 143],
    ['its network is being removed', 'DELETE /networks', 'SIGINT', 130],
  ] as const)(
    'a signal while %s: all is removed, and the exit code is the signal’s',
    async (_, moment, signal, code) => {
      const gateway = await openGateway()
      const { child, ended } = ordeal([...RUN, '--nemesis', 'partition', '--out', temporaryFolder()], {
        DOCKER_HOST: gateway.address,
      })
      await gateway.asked(moment)
      child.kill(signal)
      const { end, said, run } = await ended
      expect([end, await present(run)], said).toEqual([code, []])
    },
  )

  it.each([
    ['answers no more', 'hang', undefined, 3],
    ['is gone', 'vanish', undefined, 3],
    ['answers no more, and a signal', 'hang', 'SIGTERM', 143],
  ] as const)('an engine that %s: the run ends, and names what is left', async (_, how, signal, code) => {
    const gateway = await openGateway()
    const { child, ended } = ordeal([...RUN, '--out', temporaryFolder()], { DOCKER_HOST: gateway.address })
    await gateway.asked('/kill?')
    const sinceMs = performance.now()
    gateway[how]()
    if (signal !== undefined) child.kill(signal)
    const { end, said, run } = await ended
    expect(end, said).toBe(code)
    expect(performance.now() - sinceMs).toBeLessThan(90_000)
    expect(said).toContain(`remove them with: ordeal clean ${run}`)
    expect(await present(run)).not.toEqual([])
    // Its process is dead, and the engine answers again.
    const cleaned = await ordeal(['clean']).ended
    expect([cleaned.end, await present(run)], cleaned.said).toEqual([0, []])
  })

  it.skipIf(process.getuid?.() !== 0)('a disk that is full when evidence is written', async () => {
    const [gateway, out] = [await openGateway(), smallDisk()]
    const words = [...RUN, '--nemesis', 'partition', '--out', out]
    const { ended } = ordeal(words, { DOCKER_HOST: gateway.address })
    await gateway.asked('/kill?') // of the servers, whose logs are copied then; it is answered through this process
    fill(out)
    const { end, said, run } = await ended
    expect([end, await present(run)], said).toEqual([3, []])
    expect(said).toContain('STORE_FULL')
  })

  it.skipIf(process.getuid?.() !== 0)(
    'a disk that is full at once: what a dead run left is removed first',
    async () => {
      const name = nextRun()
      const dead = spawn(process.execPath, [join(import.meta.dirname, '../runtime/left-behind.ts'), name])
      await once(dead.stdout, 'data')
      dead.kill('SIGKILL')
      await once(dead, 'exit')
      expect(await present(name)).not.toEqual([])
      const out = smallDisk()
      fill(out)
      const { end, said } = await ordeal([...RUN, '--out', out]).ended
      expect([end, await present(name)], said).toEqual([3, []])
      expect(said).toContain('STORE_FULL')
    },
  )

  it('an error that a plugin throws when nobody can catch it', async () => {
    const file = join(temporaryFolder(), 'late.mjs')
    writeFileSync(
      file,
      `export default {
        type: 'late', summary: 'throws from a timer', needs: ['process'], targets: ['one'],
        plan: (_, target) => ({ type: 'late', target, parameters: {} }),
        apply: () => { setTimeout(() => { throw new Error('thrown too late') }, 10); return [] },
        verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'running' }],
        heal: () => [],
      }`,
    )
    const { end, said, run } = await ordeal([...RUN, '--nemesis', file, '--out', temporaryFolder()]).ended
    expect([end, await present(run)], said).toEqual([70, []])
    expect(said).toContain('thrown too late')
  })
})
