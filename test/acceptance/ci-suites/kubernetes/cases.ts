/** Runs suites on three nodes of Kubernetes, with `--on kubernetes` and with the plain Job of docs/examples/ci. */
import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parse } from 'yaml'
import { imageTag } from '../../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../../harness/runtime/docker/images/links-image.ts'
import { runnerImage } from '../../../../harness/runtime/docker/images/runner-image.ts'
import { readJournals } from '../../../../harness/suite/journal.ts'
import { etcd } from '../../../../systems/etcd/system.ts'
import { ordeal, ROOT } from '../../support/ordeal.ts'
import { buildImages } from '../../support/records.ts'
import { until } from '../second-machine.ts'
import { MIRROR, prepareBed, withBed } from './bed.ts'

export const CASES = {
  'suite-on-kubernetes': lostNode,
  'suite-kubernetes-endings': endings,
  'suite-kubernetes': plainJob,
  'explore-on-kubernetes': exploration,
}

const SIMULATED = `time: 10s
rate: 50
nodes: 3
nemesis: partition
seeds: [1]
include:
  - { system: raft-kv, seeds: 1..6 }
  - { system: raft-kv, nemesis: ./plan.yaml, seeds: 1..6 }
`
const FILES = {
  'plan.yaml': 'steps: [{ at: 2s, kill: leader, for: 3s }]',
  'simulated.yaml': SIMULATED,
  'suite.yaml': `${SIMULATED}  - { system: etcd }`,
  'mixed.yaml': `${SIMULATED}  - { system: etcd, settings: { reads: serializable }, rate: 200, seeds: [1, 2] }
  - { system: rabbitmq }
  - { system: kafka, time: 30s }`,
  'own.yaml': 'compose: ./compose.yaml\nport: 7100\nclient: ./client\nnemesis: pause\ntime: 8s\nrate: 50\nseeds: [1]',
  'compose.yaml': `x-node: &node
  image: ${imageTag(LINKS_IMAGE)}
  command: [/server]
  volumes: ['./server:/server:ro', /data]
  environment: { PEERS: 'kv1:7100,kv2:7100,kv3:7100', QUORUM: 'yes' }
services: { kv1: *node, kv2: *node, kv3: *node }`,
}

function writeFiles(out) {
  mkdirSync(join(out, 'tests'))
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(out, 'tests', name), text)
}

const runsOf = ({ cells }) => cells.flatMap(({ name, runs }) => runs.map((run) => ({ name, ...run })))
const verdictsOf = (result) =>
  runsOf(result).map(({ name, seed, verdict, fingerprint }) => ({ name, seed, verdict, fingerprint }))
const machinesOf = (result) => [...new Set(runsOf(result).map(({ machine }) => machine))].sort()

async function secondsUntil(what, ask) {
  const startMs = performance.now()
  await until(what, ask)
  return Math.round((performance.now() - startMs) / 1000)
}

/** Kills the first shard's node after its first verdict. That shard has two of the four runs on real servers. */
async function lostNode(out) {
  await prepareBed()
  writeFiles(out)
  const figures = await withBed(out, async ({ suite, kill, left, version }) => {
    const command = suite('tests/mixed.yaml --shards 3 --privileged --send-images --out pods')
    const orEnded = (ask) => () => ask() || command.child.exitCode !== null
    const journals = () => readJournals([join(out, 'pods')])
    const victim = await until(
      'a verdict of the first shard',
      orEnded(() => journals().find(({ shard, attempts }) => shard.index === 1 && attempts.length > 0)),
    )
    kill(victim.machine)
    const successor = () =>
      journals().find(
        ({ id, shard, attempts }) => id !== victim.id && shard.index === victim.shard.index && attempts.length > 0,
      )
    const continuedSeconds = await secondsUntil(
      'the shard to continue',
      orEnded(() => command.stderr.includes('shard 1/3 continues')),
    )
    const nextVerdictSeconds = continuedSeconds + (await secondsUntil('its next verdict', orEnded(successor)))
    const load = loadavg()[0]
    const ended = await command.ended
    await until('the pods to go', () => left('default') === '')
    const attempts = journals().flatMap((each) => each.attempts).length
    return {
      version,
      killed: victim.machine,
      continuedOn: successor()?.machine,
      continuedSeconds,
      nextVerdictSeconds,
      load,
      attempts,
      ...ended,
    }
  })
  const { result, ...rest } = figures
  const local = ordeal('suite tests/mixed.yaml --out local --json', out)
  const equalsLocal = isDeepStrictEqual(verdictsOf(result), verdictsOf(local.record))
  const real = runsOf(result).flatMap(({ name, verdict, machine, fingerprint }) =>
    fingerprint ? [] : `${name}: ${verdict} on ${machine}`,
  )
  const [runs, machines] = [runsOf(result).length, machinesOf(result)]
  return {
    figures: { ...rest, runs, machines, real, equalsLocal },
    met:
      equalsLocal &&
      runs === 16 &&
      machines.length === 3 &&
      rest.continuedOn !== undefined &&
      rest.continuedSeconds <= 60,
  }
}

/** Both shards should meet the bug of etcd 3.5.16's watches, which the one analysis must list once. */
async function exploration(out) {
  await prepareBed()
  const line =
    '--system etcd --version 3.5.16 --workload watch --nodes 3 --budget 3m --shards 2 --privileged --send-images --out pods'
  const { exit, result } = await withBed(out, ({ suite }) => suite(line, 'explore').ended)
  const { findings = [], concluded } = result.cells[0]?.exploration ?? {}
  const machines = machinesOf(result)
  const found = findings.map(({ name, seeds }) => `${name} in ${seeds.length}`)
  const hasPage = globSync('pods/index.html', { cwd: out }).length === 1
  const isMerged = new Set(findings.map(({ name }) => name)).size === findings.length
  return {
    figures: { exit, concluded, machines, found },
    met: exit === 1 && machines.length === 2 && hasPage && isMerged,
  }
}

/** Tries a refusal, Ctrl-C and SIGKILL. While the killed command's lease runs out, a compose file is tested in another namespace. */
async function endings(out) {
  await prepareBed()
  writeFiles(out)
  for (const name of ['server', 'client'])
    execFileSync('go', ['build', '-o', join(out, 'tests', name), join(ROOT, `docs/examples/kv/${name}.go`)], {
      env: { ...process.env, CGO_ENABLED: '0' },
    })
  writeFileSync(
    join(out, 'seat.yaml'),
    'spec: { template: { spec: { containers: [{ name: shard, resources: { requests: { example.com/seat: 1 }, limits: { example.com/seat: 1 } } }] } } }',
  )
  return withBed(out, async ({ suite, run, left }) => {
    const refused = suite('tests/suite.yaml --privileged --namespace restricted')
    const isRefused =
      (await refused.ended).exit === 3 && /violates PodSecurity/.test(refused.stderr) && left('restricted') === ''
    // The cluster has room for one pod at a time, so that the others wait.
    run('kubectl patch node/node1 --subresource status --patch {"status":{"capacity":{"example.com/seat":"1"}}}')
    const queued = 'tests/simulated.yaml --shards 2 --namespace restricted --pod-patch seat.yaml'
    const inTurn = await suite(`${queued} --seeds 1`).ended
    const stopped = async (signal, meanwhile) => {
      const command = suite(`${queued} --seeds 1..1000`)
      await until('a verdict', () => / s on node/.test(command.stderr) || command.child.exitCode !== null)
      command.child.kill(signal)
      const [seconds, other] = await Promise.all([
        secondsUntil('the pods to go', () => left('restricted') === ''),
        meanwhile?.(),
      ])
      const { exit, result } = await command.ended
      return { exit, runs: runsOf(result).length, seconds, other }
    }
    const interrupted = await stopped('SIGINT')
    const { seconds, other } = await stopped(
      'SIGKILL',
      () => suite('tests/own.yaml --shards 1 --privileged --send-images --out own').ended,
    )
    const compose = runsOf(other.result)[0]?.verdict
    return {
      figures: { isRefused, queuedExit: inTurn.exit, interrupted, secondsAfterKill: seconds, compose },
      met:
        isRefused &&
        inTurn.exit === 0 &&
        interrupted.exit === 130 &&
        interrupted.runs > 0 &&
        seconds <= 120 &&
        compose === 'valid',
    }
  })
}

async function plainJob(out) {
  const runner = runnerImage()
  await prepareBed(runner)
  buildImages(['etcd'], out)
  writeFiles(out)
  cpSync(join(ROOT, 'docs/examples/ci'), out, { recursive: true })
  const claim = join(out, 'claim')
  mkdirSync(claim)
  chmodSync(claim, 0o777)
  execFileSync('docker', [
    'save',
    '--output',
    join(claim, 'images.tar'),
    ...[LINKS_IMAGE, etcd.image(etcd.versions[0])].map(imageTag),
  ])
  writeFileSync(join(out, 'offline.json'), offline(parse(readFileSync(join(out, 'kubernetes-engine.yaml'), 'utf8'))))
  const local = verdictsOf(ordeal('suite tests/simulated.yaml --out local --json', out).record)
  return withBed(out, async ({ run, kill, version }) => {
    run(
      'kubectl create --namespace restricted --dry-run=server --warnings-as-errors -f kubernetes.yaml -f kubernetes-results.yaml',
    )
    run('kubectl create -f -', claimOf(claim))
    run(`sh kubernetes.sh start ${imageTag(runner)} tests offline.json`)
    const victim = await until('a shard to begin', () =>
      readJournals([claim]).find(({ shard, attempts }) => shard.index > 1 && attempts.length < 2),
    )
    kill(victim.machine)
    const restartedSeconds = await secondsUntil(
      'it to begin again',
      () => globSync(`${claim}/*/shard-${victim.shard.index}-*`).length > 1,
    )
    run('sh kubernetes.sh collect shards')
    const { status, record } = ordeal('merge shards --out merged --json', out)
    const [runs, equalsLocal] = [runsOf(record).length, isDeepStrictEqual(verdictsOf(record).slice(0, -1), local)]
    return {
      figures: { version, exit: status, runs, equalsLocal, restartedSeconds, machines: machinesOf(record) },
      met: status === 0 && runs === 13 && equalsLocal && restartedSeconds < 300,
    }
  })
}

/** Changes the engine's patch for nodes without a registry: the first shard, which has etcd, loads its images from the claim. */
function offline(patch) {
  const { initContainers } = patch.spec.template.spec
  const [engine] = initContainers
  engine.image = `${MIRROR}/library/${engine.image}`
  const command = ['sh', '-c', '[ $JOB_COMPLETION_INDEX != 0 ] || docker load --input /shards/images.tar']
  const volumeMounts = [...engine.volumeMounts, { name: 'shards', mountPath: '/shards' }]
  initContainers.push({ name: 'load', image: engine.image, env: engine.env, command, volumeMounts })
  return JSON.stringify(patch)
}

function claimOf(path) {
  const [accessModes, size] = [['ReadWriteMany'], { storage: '1Gi' }]
  const named = (kind, spec) => ({ apiVersion: 'v1', kind, metadata: { name: 'ordeal-shards' }, spec })
  const items = [
    named('PersistentVolume', { accessModes, capacity: size, hostPath: { path } }),
    named('PersistentVolumeClaim', { accessModes, resources: { requests: size } }),
  ]
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
}
