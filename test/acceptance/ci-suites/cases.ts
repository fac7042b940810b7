/** Cases for the features that CI uses: suite files, shards on Swarm and Kubernetes, `bisect`, and `beside`. */

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { median, rounded } from '../../bench/numbers.ts'
import { ordeal } from '../support/ordeal.ts'
import { buildImages, recorded } from '../support/records.ts'
import { swarm } from './jobs.ts'
import { CASES as kubernetes } from './kubernetes/cases.ts'
import { withSecondMachine } from './second-machine.ts'

export const CASES = {
  'suite-matrix': matrix,
  'suite-swarm': swarm,
  ...kubernetes,
  'suite-bisect': bisect,
  'suite-beside': beside,
}

const MATRIX = `seeds: [1, 2]
rate: 200
matrix:
  system:
    - raft-kv
    - etcd
    - { system: rabbitmq, workload: queue, image: 'ordeal-test/missing:1' }
  nemesis: [kill, pause, partition]
exclude:
  - { system: etcd, nemesis: partition }
`
const FAILING_CELL = `include:
  - { system: etcd, nemesis: partition, settings: { reads: serializable } }
`

function matrix(out) {
  const run = (name, text) => {
    writeFileSync(join(out, `${name}.yaml`), text)
    const github = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(out, `${name}.md`) }
    return ordeal(`suite ${name}.yaml --time 15s --budget 10m --out ${name} --json`, out, github)
  }
  const [whole, without] = [run('whole', MATRIX + FAILING_CELL), run('without', MATRIX)]
  const read = (file) => readFileSync(join(out, file), 'utf8')
  const rowsOf = (pattern) =>
    read('whole.md')
      .split('<details>')[0]
      .split('\n')
      .filter((line) => pattern.test(line))
  const [failing, notRun] = [rowsOf(/^\| ✗/), rowsOf(/^\| !/)]
  const junit = /tests="\d+" failures="\d+" errors="\d+"/.exec(read('whole/junit.xml'))[0]
  const checks = [
    whole.status === 1 && without.status === 5,
    failing.length === 1 && failing[0].split('|')[3].includes('reads=serializable'),
    notRun.length === 1 && /6 not run(.*seeds 1,2){3}.*has no image/.test(notRun[0]),
    junit === 'tests="18" failures="2" errors="6"',
    read('whole/index.html').includes('2 failed, 6 not run, 10 passed'),
  ]
  return {
    figures: { exit: whole.status, exitWithout: without.status, seconds: whole.seconds, junit, failing, notRun },
    met: checks.every(Boolean),
  }
}

/**
 * Checks that `ordeal bisect` finds the etcd versions that fixed two stale-read bugs. etcd fixed the first in 3.5.28,
 * but the expected answer is 3.5.30, the next version that ordeal builds.
 */
function bisect(out) {
  const versions = ['3.5.16', '3.5.30', '3.5.35', '3.5.36']
  buildImages(
    versions.map((version) => `etcd:${version}`),
    out,
  )
  const { status, record, seconds } = recorded(
    `bisect stale-read-after-retry stale-read-at-removed-leader --versions ${versions}`,
    out,
  )
  const searches = record.map(({ subject, boundaries, versions: tested }) => ({
    subject,
    found: boundaries.map((boundary) => `${boundary.change} in ${boundary.in}`).join(),
    attempts: tested.map(
      ({ version, invalid, valid, unknown }) => `${version}: ${invalid} invalid, ${valid} valid, ${unknown} unknown`,
    ),
  }))
  return {
    figures: { exit: status, seconds, searches },
    met: status === 0 && searches.map(({ found }) => found).join() === 'fixed in 3.5.30,fixed in 3.5.36',
  }
}

/**
 * Compares runs from the host on the local engine with runs of `ordeal beside` on a second engine, whose nodes the host
 * cannot reach.
 */
function beside(out) {
  return withSecondMachine(out, ({ host }) => {
    const context = { DOCKER_HOST: '', DOCKER_CONFIG: join(out, 'docker'), DOCKER_CONTEXT: 'second' }
    execFileSync(
      'docker',
      ['--config', context.DOCKER_CONFIG, 'context', 'create', 'second', '--docker', `host=${host}`],
      { stdio: 'ignore' },
    )
    const both = (args) => [ordeal(`${args} --json`, out), ordeal(`beside ${args} --json`, out, context)]
    const faulty = 'run --system etcd --nemesis partition --time 15s --rate 200 --seed 1'
    const exitsOf = (args) => both(args).map(({ status }) => status)
    const exits = {
      linearizable: exitsOf(faulty),
      serializable: exitsOf(`${faulty} --set reads=serializable`),
      proxied: exitsOf('guarantees leader-crash-after-commit:full'),
    }
    // No client can reach this rate, so the runs measure the clients' maximum throughput.
    const rounds = [1, 2, 3].map((seed) =>
      both(`run --system etcd --nemesis none --time 5s --rate 100000 --seed ${seed}`).map(({ record }) =>
        Math.round(record.counts.all.ok / 5),
      ),
    )
    const [onHost, inContainer] = [0, 1].map((side) => rounds.map((round) => round[side]))
    const ratio = rounded(median(rounds.map(([first, second]) => second / first)), 2)
    return {
      figures: { exits, perSecond: { onHost, inContainer }, ratio },
      met: Object.values(exits).join() === '0,0,1,1,0,0' && ratio >= 0.5,
    }
  })
}
