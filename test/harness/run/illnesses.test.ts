/** Runs each illness through every entry to which it applies. An entry that lacks what the others know fails its column. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { addParts } from '../../../harness/plugins/load-plugins.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { crashing, healthy, lagging, readOnly } from '../../support/sick-store/raft-kv.ts'
import { refuse, sleep, start } from '../fixture/memory-cluster.ts'

vi.mock('../../../harness/runtime/start.ts', { spy: true })
vi.mock('../../../harness/execute/write-reports.ts', { spy: true })
afterEach(() => vi.useRealTimers())

/**
 * Each illness begins when a node restarts. `system` has it in the simulator, and `servers` has it in the cluster of a test.
 * `gives` has the verdict of each entry to which the illness applies, and the name under which that entry reports it.
 */
const ILLNESSES = {
  'no illness': {
    system: healthy,
    servers: {},
    gives: { run: 'valid', suite: 'valid', guarantees: 'valid', 'cluster()': 'valid' },
  },
  'a crash': {
    system: crashing,
    servers: { afterRestart: ({ report }) => report('exit', 'n1') },
    gives: {
      run: 'unknown unexpected-exit',
      suite: 'unknown unexpected-exit',
      guarantees: 'unknown unexpected-exit',
      'cluster()': 'unknown unexpected-exit',
    },
  },
  'a read-only store': {
    system: readOnly,
    servers: { support: { tryWrite: refuse } },
    gives: {
      run: 'unknown not-recovered',
      suite: 'unknown not-recovered',
      guarantees: 'invalid no-write-served',
      'cluster()': 'unknown not-recovered',
    },
  },
  'a lagging replica': {
    system: lagging,
    servers: { inSync: async (node) => node !== 'n1' || refuse() },
    gives: {
      run: 'unknown replica-behind',
      suite: 'unknown replica-behind',
      guarantees: 'unknown replica-behind',
      'cluster()': 'unknown replica-behind',
    },
  },
}

const RUN = { nodes: 3, nemesis: '{at: 1s, kill: n2, for: 1s}', time: '3s', rate: 30 }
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

function flagsFor({ name }) {
  return ['--system', name, '--seed', '1', '--recovery-time', '4s']
}

async function command(words) {
  const { exitCode, stdout, stderr } = await ordealHere([...words, '--out', temporaryFolder()])
  return { verdict: VERDICTS[exitCode] ?? stderr, text: stdout }
}

addParts(
  Object.values(ILLNESSES).flatMap(({ system }) => system ?? []),
  import.meta.filename,
)

describe.each(Object.entries(ILLNESSES))('with %s', (_, illness) => {
  it.each(Object.entries(illness.gives))('%s gives %s', async (entry, expected) => {
    const [verdict, name = ''] = expected.split(' ')
    expect(await ENTRIES[entry](illness)).toEqual({ verdict, text: expect.stringContaining(name) })
  })
})
