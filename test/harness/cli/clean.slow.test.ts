import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { FakeEngine } from '../../support/fake-engine.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

let engine: FakeEngine
let env: Readonly<Record<string, string>>
beforeEach(async () => {
  engine = new FakeEngine()
  env = { DOCKER_HOST: await engine.listen() }
})
afterEach(() => engine.close())

const clean = (...args: readonly string[]) => ordealHere(['clean', ...args], env)
const HOUR_MS = 3_600_000
/**
 * The expected summary omits the number of temporary folders, because those of other dead processes may be removed too.
 */
const SUMMARY = (containers: number) => `${containers} containers, 0 networks, 0 volumes and `

/**
 * Adds a run of process 17 on another host. `lease` is the state of its lease container, which older releases did not
 * create.
 */
function addRun(run: string, hoursAgo: number, lease?: 'created' | 'running' | 'exited'): void {
  const createdAtMs = Date.now() - hoursAgo * HOUR_MS
  const maker = { 'ordeal.pid': '17', 'ordeal.pid-start': '1', 'ordeal.boot': 'b', 'ordeal.host': 'ci-7/m/pid:[1]' }
  const started = { 'ordeal.started': new Date(createdAtMs).toISOString() }
  const marks = { 'ordeal.cluster': run, 'ordeal.lease': `ordeal-${run}-lease` }
  const labels = { 'ordeal.run': run, ...maker, ...started, ...(lease && marks) }
  engine.containers.push({ name: `ordeal-${run}-n1`, labels, state: 'running', createdAtMs })
  if (lease) engine.containers.push({ name: `ordeal-${run}-lease`, labels, state: lease, createdAtMs })
}

const runsLeft = () => [...new Set(engine.containers.map(({ labels }) => labels['ordeal.run']))]

describe('ordeal clean --older-than', () => {
  it('removes the leftovers of killed runs of any host, never a live run, and explains why it skips the others', async () => {
    addRun('left', 3, 'exited')
    addRun('living', 3, 'running')
    addRun('recent', 1, 'exited')
    addRun('unmarked', 3)
    const { exitCode, stdout } = await clean('--older-than', '2h')
    expect(exitCode).toBe(0)
    expect(stdout.split('\n')).toEqual([
      'removed ordeal-left-lease',
      'removed ordeal-left-n1',
      'skipped living: in use by process 17 on ci-7',
      'skipped recent: left behind by process 17 on ci-7, but started less than 2h ago',
      expect.stringMatching(/^skipped unmarked: it may be in use by process 17 on ci-7.*ordeal clean unmarked$/),
      expect.stringContaining(SUMMARY(2)),
      '',
    ])
    expect(runsLeft()).toEqual(['living', 'recent', 'unmarked'])
  })

  it('keeps a run whose process reconnects to its lease', async () => {
    addRun('x', 3, 'exited')
    setTimeout(() => {
      engine.containers = engine.containers.map((each) => ({ ...each, state: 'running' }))
    }, 500)
    expect((await clean('--older-than', '2h')).stdout).toContain('skipped x: in use')
  })

  it('keeps a run that is still starting, however low the age limit is', async () => {
    addRun('x', 0.001, 'created')
    expect((await clean('--older-than', '1s')).stdout).toContain('skipped x: it may be starting')
  })

  it('refuses a malformed duration, as other options do', async () => {
    expect(await clean('--older-than', '2 weeks')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('--older-than 2 weeks: expected a length of time such as'),
    })
  })
})

describe('ordeal clean', () => {
  it('keeps the runs of other hosts, and prints the command that removes them', async () => {
    addRun('left', 3, 'exited')
    const { stdout } = await clean()
    expect(stdout).toContain(
      `skipped left: left behind by process 17 on ci-7. To remove it: ordeal clean left\n${SUMMARY(0)}`,
    )
  })

  it('--all removes every run', async () => {
    addRun('a', 0, 'running')
    addRun('b', 0)
    expect((await clean('--all')).stdout).toContain(SUMMARY(3))
    expect(runsLeft()).toEqual([])
  })

  it('prints a line with the reason for each object that it could not remove, and exits with 3', async () => {
    addRun('a', 0)
    const labels = engine.containers[0]?.labels ?? {}
    engine.volumes.push({ name: 'data', labels })
    engine.containers.push({ name: 'foreign', labels: {}, state: 'running', volume: 'data' })
    const { exitCode, stdout, stderr } = await clean('a')
    expect([exitCode, stdout]).toEqual([3, expect.stringContaining(`removed ordeal-a-n1\n${SUMMARY(1)}`)])
    expect(stderr).toContain('not removed: data: remove data: volume is in use - [c1]\n')
    expect(stderr).toContain('(NOT_CLEAN)')
  })

  it.each([
    ['x', '--all'],
    ['x', '--older-than', '1h'],
    ['--all', '--older-than', '1h'],
  ])('refuses %s with %s', async (...args) => {
    expect(await clean(...args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('only one of them') })
  })
})

describe('ordeal clean RUN', () => {
  const FOLDER = '20260101T000000-7'
  const RUN = `${FOLDER}-123-ab12`

  it.each([RUN, FOLDER, `runs/x/${FOLDER}/`, `ordeal-${RUN}`, `ordeal-${RUN}-n1`])(
    'removes the run when it is named as %s',
    async (name) => {
      addRun(RUN, 0, 'running')
      addRun('other', 0, 'exited')
      expect(await clean(name)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(SUMMARY(2)) })
      expect(runsLeft()).toEqual(['other'])
    },
  )

  it('accepts a symbolic link to the folder of the run', async () => {
    addRun(RUN, 0)
    const folder = temporaryFolder()
    mkdirSync(join(folder, FOLDER))
    symlinkSync(FOLDER, join(folder, 'latest'))
    await clean(join(folder, 'latest'))
    expect(runsLeft()).toEqual([])
  })

  it('accepts several runs, and reports those that do not exist', async () => {
    addRun('a', 0)
    addRun('b', 0)
    addRun('c', 0)
    const { exitCode, stdout } = await clean('a', 'b', 'lost')
    expect(exitCode).toBe(0)
    expect(stdout).toContain('skipped lost: the engine holds nothing of such a run. Runs that it holds: a, b, c\n')
    expect(runsLeft()).toEqual(['c'])
  })

  it('refuses a folder name that matches several runs', async () => {
    addRun(RUN, 0)
    addRun(`${FOLDER}-9-00ff`, 0)
    expect(await clean(FOLDER)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('fits several runs') })
    expect(runsLeft()).toHaveLength(2)
  })
})

describe('ordeal clean --images', () => {
  it('lists and removes the images and build stages of ordeal that no container uses', async () => {
    const debian = { id: 'i0', tag: 'ordeal/debian:trixie-0123456789ab', layers: ['a'] }
    const used = { id: 'i1', tag: 'ordeal/links:3-0123456789ab', layers: ['a', 'b'] }
    const unused = { id: 'i2', tag: 'ordeal/etcd:3.5.16-0123456789ab', layers: ['c'] }
    const built = { id: 'i3', tag: 'ordeal/x:1-0123456789ab', layers: ['c', 'd'] }
    const stage = { id: 'i4', labels: { 'ordeal.image': 'links' }, layers: ['a', 'e'] }
    const unrelated = [
      { id: 'i5', layers: ['f'] },
      { id: 'i6', tag: 'ordeal/mine:latest', layers: ['g'] },
    ]
    engine.images = [debian, used, unused, built, stage, ...unrelated]
    engine.containers = [{ name: 'c', labels: {}, state: 'exited', image: 'i1' }]
    const removals: string[] = []
    engine.onRequest = (request) => void (request.startsWith('DELETE') && removals.push(request.slice(15)))
    const { exitCode, stdout } = await clean('--images')
    expect(exitCode).toBe(0)
    expect(stdout).toContain(`  ${unused.tag}`)
    expect(stdout).toContain('3 images removed')
    expect(removals.toSorted()).toEqual([built.tag, unused.tag, stage.id].sort())
    expect(removals.at(-1), 'after the image that is built on it').toBe(unused.tag)
    expect(engine.images).toEqual([debian, used, ...unrelated])
  })
})
