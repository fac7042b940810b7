/**
 * Says which folder may import which. `a/` is a folder with all that lies below it, and `a/*` means only the files directly
 * in it. A star before a slash stands for any one folder. A file obeys the most specific row that covers it, and may always import the other files of that row. An entry
 * may also name a package or a module of Node.
 */
import manifest from '../../package.json' with { type: 'json' }

const CORE = 'harness/core/'
/** Plugins are written against these two folders. */
const BASE = [CORE, 'harness/contracts/']
const PARTS = ['systems/', 'nemesis/', 'checkers/']
const NEMESIS_AT_WORK = ['nemesis/tasks/', 'nemesis/interpreter/']
/** A scenario acts through a workload's operations, and states its facts in the words of the checkers. */
const OF_SCENARIOS = [...BASE, 'harness/workloads/', 'checkers/raft/facts/']
const CLIENT_LIBRARIES = [...Object.keys(manifest.optionalDependencies), '@platformatic/kafka']

const harness = (...folders: string[]): string[] => folders.map((folder) => `harness/${folder}`)

export const IMPORT_TABLE: { readonly [folder: string]: readonly string[] } = {
  [CORE]: ['valibot', 'pure-rand/', 'porcupine-ts', 'isolation-ts'],
  'harness/contracts/': [CORE],
  'harness/generator/': BASE,
  'harness/conductor/': [...BASE, ...NEMESIS_AT_WORK],
  'harness/workloads/': [...BASE, 'harness/generator/', 'valibot'],
  'harness/observers/': [...BASE, 'node:'],
  'harness/command-client/': [...BASE, 'harness/runtime/host/', 'node:'],
  'harness/client-check/': [...BASE, 'reports/text/', 'node:'],
  'harness/simulator/trace/': [...BASE, 'harness/simulator/runtime/*'],

  'nemesis/': [...BASE, 'node:util'],
  'nemesis/tasks/': BASE,
  'nemesis/interpreter/': [...BASE, 'nemesis/tasks/'],
  'nemesis/scenarios/': OF_SCENARIOS,

  // The first row covers every system in containers, so a new one needs no row. Simulated systems may use no package.
  'systems/': [...BASE, ...CLIENT_LIBRARIES, '@grpc/', '@bufbuild/protobuf', 'node:'],
  'systems/*/scenarios/': [...OF_SCENARIOS, 'nemesis/scenarios/', 'checkers/watch/'],
  'systems/*': [...BASE, 'systems/', 'nemesis/', 'node:'],
  'systems/raft-kv/': [...BASE, 'systems/*'],
  'systems/elections/': [...BASE, 'systems/'],
  'systems/txn-kv/': [...BASE, 'systems/'],

  'checkers/': [...BASE, 'porcupine-ts', 'isolation-ts'],
  'checkers/isolation-ts/src/': [],
  'checkers/porcupine-ts/src/': [],
  'checkers/porcupine-ts/workers/': ['checkers/porcupine-ts/src/', 'node:'],

  // Reports ask the parts for what records do not store. Only the files at the top read and write files.
  'reports/': [CORE, 'checkers/*'],
  'reports/*': [...BASE, 'reports/', 'harness/workloads/*', 'systems/*', 'checkers/*', 'node:'],
  'reports/diagnosis/': [...BASE, 'reports/', 'checkers/*', 'nemesis/*'],
  'reports/suspects/': [...BASE, 'reports/', 'nemesis/*'],
  'reports/html/': [
    CORE,
    'reports/',
    'checkers/*',
    'checkers/linearizability/',
    'nemesis/*',
    'node:crypto',
    'node:zlib',
  ],

  'harness/runtime/': [...BASE, 'node:'],
  'harness/runtime/host/': [...BASE, 'execa', 'node:'],
  'harness/simulator/runtime/': BASE,
  'harness/runtime/docker/': [
    ...BASE,
    ...harness('runtime/*', 'runtime/proxies/', 'runtime/host/'),
    'systems/',
    'node:',
    'testcontainers',
    'dockerode',
    '@balena/dockerignore',
    '@bufbuild/protobuf',
    'tar-stream',
    'valibot',
    'yaml',
  ],

  'harness/run/': [
    ...BASE,
    ...harness('command-client/', 'conductor/', 'generator/', 'observers/'),
    'systems/*',
    'nemesis/',
  ],
  'harness/run/closing/': [
    ...BASE,
    'nemesis/families/',
    'nemesis/tasks/',
    'checkers/',
    ...harness('conductor/', 'generator/', 'observers/', 'run/', 'workloads/'),
    'node:zlib',
  ],
  'harness/run/store/': [...BASE, 'tar-stream', 'node:'],
  'harness/run/attempt/': [
    ...BASE,
    ...harness('conductor/', 'observers/', 'run/', 'workloads/'),
    'nemesis/',
    'checkers/',
    'node:',
  ],
  'harness/plugins/': [
    ...BASE,
    ...PARTS,
    'porcupine-ts/workers',
    'valibot',
    'yaml',
    'node:',
    ...harness('command-client/', 'run/store/', 'runtime/*', 'workloads/*'),
  ],
  'harness/simulator/campaign/': [
    ...BASE,
    ...PARTS,
    'fast-check',
    'node:worker_threads',
    ...harness('conductor/', 'generator/', 'run/', 'simulator/'),
  ],
  'harness/app/': [
    ...BASE,
    ...NEMESIS_AT_WORK,
    'checkers/eventually/',
    'node:',
    ...harness('conductor/', 'generator/', 'observers/', 'plugins/', 'run/', 'runtime/'),
  ],
  'harness/scenario/': [
    ...BASE,
    'nemesis/',
    'checkers/',
    '@babel/',
    'node:',
    ...harness('plugins/', 'run/', 'runtime/', 'app/', 'workloads/'),
  ],
  'harness/execute/': [
    ...BASE,
    ...PARTS,
    'reports/',
    'isolation-ts',
    'node:',
    ...harness('client-check/', 'observers/', 'plugins/', 'run/', 'runtime/', 'simulator/'),
    ...harness('command-client/', 'scenario/', 'app/', 'workloads/'),
  ],
  'harness/suite/': [
    ...BASE,
    'checkers/*',
    'systems/*',
    'reports/',
    'valibot',
    'node:',
    ...harness('execute/', 'plugins/', 'run/', 'scenario/', 'simulator/campaign/'),
  ],

  // Users enter through these folders.
  'harness/*': ['harness/', ...PARTS, 'reports/', 'vitest'],
  'harness/cli/': ['harness/', ...PARTS, 'reports/', 'commander', 'tar-stream', 'node:'],
  'harness/conformance/': ['harness/', 'nemesis/', 'valibot', 'vitest'],
  'harness/fixture/': ['harness/', 'nemesis/', 'checkers/', 'node:'],
  'harness/vitest/': ['harness/', 'systems/', 'reports/', 'vitest'],
}
