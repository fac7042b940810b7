import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { NodeLimits } from '../../../harness/core/node-limits.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { optionsOf, withCommand } from './listener-system.ts'

const MEMORY_EATER = `perl -e 'my @eaten; push @eaten, "x" x 1e6 while 1'`
const WAIT_MS = 20_000

describeWithEngine('the resource limits of a node', () => {
  let cluster: AsyncCluster | undefined
  let run = ''
  afterEach(() => cluster?.stop())

  /** Starts two nodes that run the shell script and count as ready at once. */
  async function start(script: string, limits: NodeLimits = {}): Promise<AsyncCluster> {
    const options = await optionsOf(2)
    run = options.run
    const system = { ...withCommand(['bash', '-c', script]), ready: async () => {} }
    cluster = await startCluster(system, { ...options, limits })
    return cluster
  }
  const inspect = async (node: string) => (await connectEngine()).docker.getContainer(`ordeal-${run}-${node}`).inspect()

  it('are applied to its container, and override Docker’s default log rotation', async () => {
    await start('sleep infinity', { memoryBytes: 64 * 2 ** 20, processes: 50, logBytes: 2 ** 20 })
    const { HostConfig } = await inspect('n1')
    expect(HostConfig).toMatchObject({ Memory: 64 * 2 ** 20, PidsLimit: 50 })
    expect(HostConfig.LogConfig).toEqual({
      Type: 'json-file',
      Config: { 'max-size': String(2 ** 23), 'max-file': '1', compress: 'false', mode: 'blocking' },
    })
  })

  it('end the run once the node’s output across restarts exceeds the log limit, and keep the whole log', async () => {
    const print =
      'if [ "$HOSTNAME" = n2 ]; then echo first; head -c 700000 /dev/zero | tr "\\0" x | fold -w 99; fi; sleep 100'
    const { lost, ports, saveLogs } = await start(print, { logBytes: 2 ** 20 })
    const directory = await mkdtemp(join(tmpdir(), 'ordeal-test-'))
    const log = async () => {
      await saveLogs(directory)
      return readFile(join(directory, 'n2', 'server.log'), 'utf8')
    }
    const printed = async () => (await log()).match(/ x+$/gm)?.length
    // The test waits until all lines are logged before the kill, except for the last one, which has no newline.
    await expect.poll(printed, { timeout: WAIT_MS }).toBe(Math.floor(700_000 / 99))
    expect(lost?.aborted).toBe(false)
    for (const what of ['kill', 'start'] as const) await ports.perform({ port: 'process', do: what, nodes: ['n2'] })
    await expect.poll(() => lost?.aborted, { timeout: WAIT_MS }).toBe(true)
    expect(lost?.reason).toMatchObject({
      code: 'NODE_LOG_FULL',
      message: 'n2 has printed 1m, the most that the log of a node may have',
      hint: expect.stringContaining('--node-log'),
    })
    expect((await log()).match(/ first$/gm)).toHaveLength(2)
    expect(await printed()).toBeGreaterThan(700_000 / 99)
    await rm(directory, { recursive: true })
  })

  it('are reported if the kernel kills the server or one of its children for lack of memory', async () => {
    const { limitsReached, ports } = await start(`[ "$HOSTNAME" = n1 ] && ${MEMORY_EATER}; sleep infinity`, {
      memoryBytes: 40 * 2 ** 20,
    })
    // This deliberate kill must not be reported as a lack of memory.
    await ports.perform({ port: 'process', do: 'kill', nodes: ['n2'] })
    await expect.poll(() => limitsReached?.(), { timeout: WAIT_MS }).toHaveLength(1)
    expect(limitsReached?.()[0]).toMatch(
      /^the kernel killed a process of n1 for want of memory \(it may have 40m, and --node-memory allows more\), first at 20\S+Z$/,
    )
  })

  it('are reported if the node could not start another process', async () => {
    // The limit leaves room for runc's own threads, which count while the container starts.
    const fork = `perl -e 'for (1..60) { my $p = fork; if (!defined $p) { print "fork: $!\\n" } elsif (!$p) { sleep 9; exit } }'`
    const { limitsReached } = await start(`[ "$HOSTNAME" = n1 ] && ${fork}; sleep infinity`, { processes: 40 })
    await expect.poll(() => limitsReached?.(), { timeout: WAIT_MS }).toHaveLength(1)
    expect(limitsReached?.()[0]).toMatch(
      /^n1 was refused a process or thread \(it may have 40, and --node-processes allows more\), first at 20\S+Z$/,
    )
  })

  it('are reported if they keep the node from starting', async () => {
    const options = await optionsOf(1)
    const start = startCluster(withCommand(['bash', '-c', `exec ${MEMORY_EATER}`]), {
      ...options,
      limits: { memoryBytes: 20 * 2 ** 20 },
    })
    await expect(start).rejects.toMatchObject({ code: 'NODE_DIED', hint: expect.stringContaining('--node-memory') })
  })
})
