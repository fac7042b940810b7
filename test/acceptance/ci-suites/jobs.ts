/** Runs the example file of docs/examples/ci, unchanged, on a real Docker Swarm. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { ordeal, ROOT } from '../support/ordeal.ts'
import { JOB_ID, until, withSecondMachine } from './second-machine.ts'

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
