/** The commands and inputs that pin.ts gives to a release. The pins keep a copy, so a change here concerns only new pins. */

const SMALL = '--system raft-kv --nodes 3 --rate 5'

/** The folders that these commands write are stored. A release that lacks a command's `needs` leaves it out. */
export const STORED = [
  { name: 'valid-run', kind: 'run', command: `run ${SMALL} --nemesis kill --time 8s --seed 1` },
  {
    name: 'invalid-run',
    kind: 'run',
    command:
      'run --system raft-kv --nodes 3 --rate 15 --set reads=serializable --nemesis partition --time 10s --seed 1',
  },
  { name: 'planned-run', kind: 'run', needs: 'plan', command: `run ${SMALL} --nemesis ./my-plan.yaml --seed 1` },
  {
    name: 'attempt',
    kind: 'attempt',
    command: 'guarantees leader-crash-after-commit:small --system raft-kv --repeat 1 --seed 1',
  },
  {
    name: 'case',
    kind: 'case',
    command: 'explore --bug vote-without-log-check --nodes 3 --seeds 50 --until-failure --workers 1',
  },
  { name: 'suite', kind: 'suite', needs: 'suite', command: 'suite suite.yaml' },
  { name: 'baseline', kind: 'baseline', needs: 'suite', command: 'suite failing.yaml' },
  {
    name: 'long-outage',
    kind: 'run',
    command: `run ${SMALL} --set elections=slow --nemesis kill:leader --time 8s --max-outage 1s --seed 1`,
  },
  {
    name: 'elections',
    kind: 'elections',
    needs: 'elections',
    command: 'elections bully --faults kill --time 10s --seed 1 --no-defects',
  },
]

export const SUITE = `name: pinned
time: 6s
rate: 2
nodes: 3
seeds: [1]
matrix:
  system: [raft-kv]
  nemesis: [kill, pause]
exclude:
  - { nemesis: pause }
`

/** The result of this suite is stored as a baseline. Two cells fail, one has a known bug, and one passes. */
export const FAILING_SUITE = `name: failing
system: raft-kv
time: 8s
rate: 15
nodes: 3
seeds: [1]
include:
  - { name: stale, nemesis: partition, settings: { reads: serializable } }
  - { name: slow, nemesis: 'kill:leader', settings: { elections: slow }, maxOutage: 1s }
  - { name: excused, nemesis: partition, seeds: [2], settings: { reads: serializable }, known: { stale-read: Reads are local. } }
  - { name: healthy, nemesis: kill, maxOutage: 5s }
`

/** Each of these commands ends with another exit code. */
export const ENDINGS = [
  `run ${SMALL} --time 1s --seed 1`,
  `run ${SMALL} --time 1s --seed 1 --expect invalid`,
  `run ${SMALL} --time 1ms --seed 1`,
  'run --system no-such-system',
  'run --no-such-option',
]

const APP = '--app ./billing={brokers} --from orders --dry-run'

/** The first three of these commands describe the test of a service on a real broker, and the last one lacks its results. */
export const APP_ENDINGS = [
  `run --system kafka ${APP} --to invoices --message order-{id} --encode ./encode --decode ./decode --stall-time 9s`,
  `run --system rabbitmq ${APP} --results ./invoices --nemesis service-steps:disconnect+shutdown --set quiet=20s`,
  `run --system rabbitmq ${APP} --to exchange:shop:invoice --nemesis kill:app1,partition --set duplicates=forbidden`,
  `run --system kafka ${APP}`,
]

/** The command that tries the file which `ordeal new KIND my-KIND` writes. */
export const TEMPLATES = {
  workload: `run ${SMALL} --workload ./my-workload.ts --time 2s --seed 1`,
  checker: `run ${SMALL} --workload ./my-checker.ts --time 2s --seed 1`,
  model: `run ${SMALL} --workload ./my-model.ts --time 2s --seed 1`,
  nemesis: `run ${SMALL} --nemesis ./my-nemesis.ts --time 8s --seed 1`,
  scenario: 'guarantees ./my-scenario.ts --system raft-kv --repeat 1 --seed 1',
  system: 'run --system ./my-system.ts --nemesis none --time 1s --deadline 20s --concurrency 1 --seed 1',
  plan: `run ${SMALL} --nemesis ./my-plan.yaml --seed 1`,
}
