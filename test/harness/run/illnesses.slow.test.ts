/** Runs each illness through every entry to which it applies. An entry that lacks what the others know fails its column. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, it, vi } from 'vitest'
import { addParts } from '../../../harness/plugins/add-parts.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { crashing, healthy, lagging, readOnly } from '../../support/sick-store/raft-kv.ts'
import { underApp, underCluster } from '../../support/toy-broker/entries.ts'
import { sickBroker, toyBroker, toyService } from '../../support/toy-broker/system.ts'
import { refuse, sleep, start } from '../fixture/memory-cluster.ts'

vi.mock('../../../harness/runtime/start.ts', { spy: true })
vi.mock('../../../harness/execute/write-reports.ts', { spy: true })
afterEach(() => vi.useRealTimers())
const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
afterAll(() => rmSync(folder, { recursive: true }))

/**
 * An illness of the servers begins when a node restarts. `system` has it in the simulator, `servers` has it in the cluster of a test,
 * and `broker` names it for the toy broker. `service` is the style of a toy service that is ill itself.
 * `gives` has the verdict of each entry to which the illness applies, and the name under which that entry reports it.
 */
const ILLNESSES = {
  'no illness': {
    system: healthy,
    servers: {},
    gives: {
      run: 'valid',
      suite: 'valid',
      guarantees: 'valid',
      'cluster()': 'valid',
      '--app': 'valid',
      'app()': 'valid',
    },
  },
  'a crash': {
    system: crashing,
    broker: 'crash',
    servers: { afterRestart: ({ report }) => report('exit', 'n1') },
    gives: {
      run: 'unknown unexpected-exit',
      suite: 'unknown unexpected-exit',
      guarantees: 'unknown unexpected-exit',
      'cluster()': 'unknown unexpected-exit',
      '--app': 'unknown unexpected-exit',
    },
  },
  'a read-only store': {
    system: readOnly,
    broker: 'read-only',
    servers: { support: { tryWrite: refuse } },
    gives: {
      run: 'unknown not-recovered',
      suite: 'unknown not-recovered',
      guarantees: 'invalid no-write-served',
      'cluster()': 'unknown not-recovered',
      '--app': 'unknown not-recovered',
    },
  },
  'a lagging replica': {
    system: lagging,
    broker: 'lagging',
    servers: { inSync: async (node) => node !== 'n1' || refuse() },
    gives: {
      run: 'unknown replica-behind',
      suite: 'unknown replica-behind',
      guarantees: 'unknown replica-behind',
      'cluster()': 'unknown replica-behind',
      '--app': 'unknown replica-behind',
    },
  },
  // Only `--app` restarts the service, which proves that the service is at fault.
  'a stuck consumer': {
    service: 'no-resubscribe',
    gives: {
      '--app': 'invalid stuck-service',
      'a suite with app': 'invalid stuck-service',
      'app()': 'unknown stuck-consumer',
    },
  },
}

const RUN = { nodes: 3, nemesis: '{at: 1s, kill: n2, for: 1s}', time: '3s', rate: 30 }
/** It also limits the start of the toy service, so it must be enough for a busy machine. */
const PATIENCE = '6s'
const VERDICTS = { 0: 'valid', 1: 'invalid', 5: 'unknown' }

/** Each entry returns its verdict, and the text that its user reads. */
const ENTRIES = {
  run({ system }) {
    const flags = Object.entries(RUN).map(([name, value]) => `--${name}=${value}`)
    return command(['run', ...flags, ...flagsFor(system)])
  },
  suite({ system }) {
    const file = join(temporaryFolder(), 'suite.yaml')
    writeFileSync(file, JSON.stringify({ ...RUN, system: system.name, recoveryTime: '4s', seeds: [1] }))
    return command(['suite', file])
  },
  guarantees: ({ system }) => command(['guarantees', 'committed-write-survives:holders-crash', ...flagsFor(system)]),
  async 'cluster()'({ servers: { afterRestart, ...servers } }) {
    const started = await start(servers)
    await started.restart().then(() => sleep(2_000))
    afterRestart?.(started)
    const { verdict, message = '' } = await started.check()
    return { verdict, text: message }
  },
}

/** These entries run the toy service in real time, and mostly wait. */
const APP_ENTRIES = {
  async '--app'({ broker = 'none', service }, out) {
    const system = sickBroker(broker, out)
    return outcomeOf(await underApp(service ?? 'right', { ...appOptions(service, out), system, nodes: 2 }))
  },
  async 'a suite with app'({ service }, out) {
    const file = join(out, 'suite.yaml')
    const options = {
      system: toyBroker.name,
      nodes: 1,
      app: toyService(service),
      from: 'orders',
      to: 'invoices',
      rate: 40,
    }
    const more = { nemesis: 'service-steps:disconnect', recoveryTime: PATIENCE, settings: { quiet: '1s' }, seeds: [1] }
    writeFileSync(file, JSON.stringify({ ...options, ...more }))
    return command(['suite', file], out)
  },
  'app()': async ({ service }, out) =>
    outcomeOf(await underCluster(service ?? 'right', { ...appOptions(service, out), within: '4s' })),
}

function appOptions(service, out) {
  return { steps: service === undefined ? 'kill-brokers' : 'disconnect', recoveryTime: PATIENCE, out }
}

function outcomeOf({ verdict, doubts = [], results }) {
  const names = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
  return { verdict, text: [...doubts.map(({ code }) => code), ...names].join() }
}

function flagsFor({ name }) {
  return ['--system', name, '--seed', '1', '--recovery-time', '4s']
}

async function command(words, out = temporaryFolder()) {
  const { exitCode, stdout, stderr } = await ordealHere([...words, '--out', out])
  return { verdict: VERDICTS[exitCode] ?? stderr, text: stdout }
}

addParts([toyBroker, ...Object.values(ILLNESSES).flatMap(({ system }) => system ?? [])], import.meta.filename)

const CELLS = Object.entries(ILLNESSES).flatMap(([illness, { gives }]) =>
  Object.entries(gives).map(([entry, expected]) => [illness, entry, expected]),
)

async function tryCell([illness, entry, expected], { expect }) {
  const [verdict, name = ''] = expected.split(' ')
  const outcome = await { ...ENTRIES, ...APP_ENTRIES }[entry](ILLNESSES[illness], mkdtempSync(join(folder, 'out-')))
  expect(outcome).toEqual({ verdict, text: expect.stringContaining(name) })
}

it.for(CELLS.filter(([, entry]) => entry in ENTRIES))('with %s, %s gives %s', tryCell)
it.concurrent.for(CELLS.filter(([, entry]) => entry in APP_ENTRIES))('with %s, %s gives %s', tryCell)
