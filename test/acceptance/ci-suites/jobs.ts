/** Runs the example files of docs/examples/ci, unchanged, on a real Docker Swarm and a real Kubernetes. */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { ordeal, ROOT } from '../support/ordeal.ts'
import { JOB_ID, MACHINE_SCRIPTS, until, withSecondMachine } from './second-machine.ts'

const SIMULATED = `time: 10s
rate: 100
seeds: 1..8
include:
  - { system: raft-kv, nemesis: partition }
  - { system: raft-kv, campaign: true, seeds: 1..24 }
`
const WITH_CLUSTER = `${SIMULATED}  - { system: etcd, nemesis: partition, seeds: [1] }\n`

/** Returns a function that compares the simulated runs of a result with those of the unsharded suite. */
function prepare(out) {
  cpSync(join(ROOT, 'docs', 'examples', 'ci'), out, { recursive: true })
  writeFileSync(join(out, 'suite.yaml'), WITH_CLUSTER)
  writeFileSync(join(out, 'simulated.yaml'), SIMULATED)
  const simulatedRuns = ({ cells }) =>
    cells.flatMap(({ name, runs }) =>
      runs.flatMap(({ seed, verdict, fingerprint }) => (fingerprint ? { name, seed, verdict, fingerprint } : [])),
    )
  const unsharded = simulatedRuns(ordeal('suite simulated.yaml --out unsharded --json', out).record)
  return ({ status, record }) => ({
    exit: status,
    runs: record.cells.flatMap(({ runs }) => runs).length,
    equalsUnsharded: unsharded.length === 32 && isDeepStrictEqual(simulatedRuns(record), unsharded),
  })
}

export async function swarm(out) {
  const compared = prepare(out)
  return withSecondMachine(out, async ({ docker, folder, runner }) => {
    docker('network create --subnet 198.18.129.0/24 docker_gwbridge')
    docker('swarm init --advertise-addr 198.18.128.1 --default-addr-pool 198.18.208.0/20')
    docker('stack deploy --detach --resolve-image never --compose-file swarm.yaml ordeal')
    // The task in slot 2 runs shard 3. This loop kills it each time that Swarm starts it.
    let kills = 0
    await until('three shards to complete', () => {
      const victim = docker('ps --quiet --filter name=ordeal_shard\\.2\\.')
      if (victim !== '' && docker(`kill ${victim}`)) kills += 1
      const states = docker('service ps ordeal_shard --format {{.CurrentState}}').split('\n')
      return states.filter((state) => state.startsWith('Complete')).length >= 3
    })
    docker('service rm ordeal_shard')
    const merge = () =>
      ordeal(`merge ${folder}/root/var/lib/docker/volumes/ordeal_shards/_data/${JOB_ID} --out merged --json`, out)
    const { status, record } = merge()
    const missing = record.cells.flatMap(({ name, notRun }) =>
      notRun.map(({ why, seeds }) => `${name}, seeds ${seeds}: ${why}`),
    )
    const volumes = `--volume ordeal_shards:/shards --volume ${out}/suite.yaml:/suite/suite.yaml`
    docker(
      `run --rm --network none --env ORDEAL_JOB_ID ${volumes} ${runner} suite suite.yaml --out /shards/${JOB_ID} --shard 3/4`,
    )
    const again = compared(merge())
    const networks = JSON.parse(docker(`network inspect ${docker('network ls --quiet').replaceAll('\n', ' ')}`))
    const subnets = networks.flatMap(({ IPAM }) => IPAM.Config ?? []).map(({ Subnet }) => Subnet)
    const isNamed = missing.length > 0 && missing.every((line) => line.includes('shard 3/4'))
    return {
      figures: { engine: docker('version --format {{.Server.Version}}'), kills, exit: status, missing, again, subnets },
      met:
        status === 5 &&
        isNamed &&
        again.exit === 0 &&
        again.equalsUnsharded &&
        subnets.every((subnet) => /^198\.1[89]\./.test(subnet)),
    }
  })
}

export async function kubernetes(out) {
  const programs = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ordeal', 'kubernetes')
  execFileSync(join(MACHINE_SCRIPTS, 'build-kubernetes'), [programs], { stdio: ['ignore', 2, 2] })
  const compared = prepare(out)
  return withSecondMachine(out, async ({ docker, folder, etcd, runner, start, inNetwork }) => {
    docker(`create --name pause --entrypoint sleep ${runner} infinity`)
    docker('commit pause ordeal/pause:1')
    docker(`save --output ${folder}/images.tar ordeal/pause:1 ${runner}`)
    docker(`run --detach --network host ${etcd} etcd --unsafe-no-fsync`)
    start(`'${MACHINE_SCRIPTS}/start-kubernetes' '${folder}' '${programs}'`)
    await until('the API server', () => existsSync(join(folder, 'kubelet.log')))
    const kubectl = (line, input) =>
      inNetwork(`kubectl --kubeconfig ${folder}/kubeconfig --cache-dir ${folder}/cache ${line}`, input)
    await until('the node', () => kubectl('wait node/second --for condition=Ready'))
    const shards = join(folder, 'shards')
    mkdirSync(shards)
    kubectl('create -f -', claimOf(shards))
    const runJob = async (suite, manifest) => {
      kubectl(`create configmap ordeal-suite --from-file suite.yaml=${suite}`)
      kubectl('create -f -', kubectl(`set image --local -f - shard=${runner} -o yaml`, manifest))
      await until(`the Job of ${suite}`, () => kubectl('wait job/ordeal --for condition=SuccessCriteriaMet'))
      const indexes = kubectl('get job/ordeal -o jsonpath={.status.completedIndexes}')
      const id = kubectl('get job/ordeal -o jsonpath={.metadata.uid}')
      const merged = compared(ordeal(`merge ${shards}/${id} --out merged-${suite} --json`, out))
      kubectl('delete job/ordeal configmap/ordeal-suite --cascade=foreground')
      return { indexes, ...merged }
    }
    const simulated = await runJob('simulated.yaml', readFileSync(join(out, 'kubernetes.yaml')))
    const withCluster = await runJob(
      'suite.yaml',
      kubectl('patch --local -f kubernetes.yaml --patch-file kubernetes-engine.yaml -o yaml'),
    )
    return {
      figures: {
        kubernetes: kubectl('get node/second -o jsonpath={.status.nodeInfo.kubeletVersion}'),
        simulated,
        withCluster,
      },
      met: [simulated, withCluster].every(
        ({ indexes, exit, equalsUnsharded }) => indexes === '0-3' && exit === 0 && equalsUnsharded,
      ),
    }
  })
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
