/** Tests the launcher in containers, by what the servers log and leave in their files. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { startProject } from '../../../harness/runtime/docker/compose/compose-project.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { tryLauncher } from '../../../harness/runtime/docker/engine-support.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { DISK_IMAGE } from '../../../harness/runtime/docker/images/disk-image.ts'
import { CONTAINER_PORTS } from '../../../harness/runtime/docker/port-names.ts'
import { findClusters } from '../../../harness/runtime/docker/reaping/found-clusters.ts'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, optionsOf } from './listener-system.ts'

const PATIENCE = { timeout: 30_000, interval: 20 }
/** Each life logs its number and its user, and then notes in a synced file that it has passed that line. */
const SERVER = `
use IO::Handle; $| = 1; $SIG{TERM} = sub { exit 7 };
sub note { open(my $file, '>>', "/data/$_[0]") or die $!; print $file $_[1]; $file->flush; $file->sync; -s $file }
my $life = note('lives', 'x');
print "life $life as user $<\\n";
note('passed', $life);
print "passed $life\\n";
sleep 1 while 1`
/** The entrypoint stays as a wrapper, and drops root for the server. */
const COMMAND = [
  'sh',
  '-c',
  'chmod 777 /data; setpriv --reuid=99 --regid=99 --clear-groups perl -e "$0" & trap "kill $!; wait $!; exit \\$?" TERM; wait',
  SERVER,
]

/** Holds the second life at its first line, ends the third there with `end`, and stops the fourth gracefully. */
async function holdAndEnd(cluster, server, end, whileHeld = async () => {}) {
  const { nodes, ports } = cluster
  const events = []
  cluster.watch({ on: 'held-line' }, (event) => events.push(event))
  const log = async () => String(await server.logs({ stdout: true, stderr: true }))
  const logged = (text) => vi.waitUntil(async () => (await log()).includes(text), PATIENCE)
  const restartIntoTrap = async (trap) => {
    await ports.perform({ port: 'process', do: 'kill', nodes })
    await ports.perform({ port: 'lines', do: 'trap', trap, nodes, pattern: '^life \\d' })
    await ports.perform({ port: 'process', do: 'start', nodes })
    await vi.waitUntil(() => events.length > trap, PATIENCE)
  }
  await logged('passed 1')

  await restartIntoTrap(0)
  await ports.perform({ port: 'lines', do: 'hold', fault: 0, trap: 0, nodes })
  await ports.perform({ port: 'lines', do: 'release', trap: 0, nodes })
  await ports.perform({ port: 'process', do: 'pause', nodes })
  await ports.perform({ port: 'process', do: 'resume', nodes })
  expect(await ports.measure({ port: 'lines', fault: 0, nodes })).toMatchObject({ holds: true })
  await whileHeld()
  expect(await log()).not.toContain('life 2')
  await ports.perform({ port: 'lines', do: 'free', fault: 0, nodes })
  await logged('passed 2')

  await restartIntoTrap(1)
  await ports.perform({ port: 'process', do: end, nodes })
  await ports.perform({ port: 'lines', do: 'release', trap: 1, nodes })
  await ports.perform({ port: 'process', do: 'start', nodes })
  await logged('passed 4')
  expect((await log()).match(/life \d/g)).toEqual(['life 1', 'life 2', 'life 4'])
  expect((await execIn(server, ['cat', '/data/passed'])).stdout).toBe('124')
  expect(events.map(({ text }) => text)).toEqual(['life 2 as user 99', 'life 3 as user 99'])

  await ports.perform({ port: 'shutdown', do: 'request', nodes })
  expect(Object.values((await ports.measure({ port: 'shutdown', nodes })).detail)).toEqual(['shut down, exit code 7'])
}

describeWithEngine('the launcher', () => {
  it('holds and kills a server at its first line, also while its clock is skewed, and leaves nothing', async () => {
    const { docker } = await connectEngine()
    const options = { ...(await optionsOf(1)), ports: ['lines', 'wall-clock'] }
    expect(await tryLauncher()).toEqual({})
    const container = () => ({ command: COMMAND, environment: {}, dataPaths: ['/data'] })
    const cluster = await startCluster({ ...LISTENER, container }, options)
    onTestFinished(() => cluster.stop())
    const levelOf = async (name) =>
      (await docker.getContainer(`ordeal-${options.run}${name}`).inspect()).HostConfig.SecurityOpt.at(-1)
    expect(await levelOf('-n1')).toMatch(/^label=level:s0:c\d+,c\d+$/)
    expect(await levelOf('-n1')).toBe(await levelOf('.lines'))
    const skew = { offsetUs: 86_400e6, ratePpm: 0, periodUs: 0 }
    const clock = { port: 'wall-clock', fault: 9, nodes: ['n1'], skew }
    await cluster.ports.perform({ ...clock, do: 'set' })

    await holdAndEnd(cluster, docker.getContainer(`ordeal-${options.run}-n1`), 'kill', async () =>
      expect(await cluster.ports.measure(clock)).toMatchObject({ holds: true }),
    )
    expect(await cluster.clockDoubts()).toEqual([])
    expect(cluster.lost.aborted).toBe(false)
    await docker.getContainer(`ordeal-${options.run}.lines`).kill()
    await vi.waitFor(() => expect(cluster.lost.reason).toMatchObject({ code: 'LAUNCHER_FAILED' }), PATIENCE)
    await cluster.stop()
    expect(await findClusters(docker, `ordeal.run=${options.run}`)).toEqual([])
  })

  it("cuts the power of a compose project's service at its first line", needs(COMPOSE), async () => {
    vi.stubEnv('PATH', withCompose().PATH)
    onTestFinished(() => void vi.unstubAllEnvs())
    const { docker } = await connectEngine()
    await buildImage(docker, DISK_IMAGE)
    const { run, image } = await optionsOf(1)
    const [program, ...command] = COMMAND.map((word) => word.replaceAll('$', '$$$$'))
    const file = join(temporaryFolder(), 'compose.json')
    const db = { image, entrypoint: [program], command, init: true, volumes: ['/data'] }
    writeFileSync(file, JSON.stringify({ services: { db } }))
    const ports = [...CONTAINER_PORTS, 'disk', 'lines']
    const options = { run, file, ports, containers: ['db'], settings: {}, logs: temporaryFolder(), onWarning() {} }
    const cluster = await startProject(LISTENER, options)
    onTestFinished(() => cluster.stop())
    const label = [`ordeal.run=${run}`, 'com.docker.compose.service=db']
    const [{ Id }] = await docker.listContainers({ filters: { label } })

    await holdAndEnd(cluster, docker.getContainer(Id), 'power')
    await cluster.stop()
    expect(await findClusters(docker, `ordeal.run=${run}`)).toEqual([])
  })
})
