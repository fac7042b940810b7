/** What is asked of a user's client before a run, and what comes of its answers. */
import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { Json } from '../../../harness/core/json.ts'
import { withClientChecked } from '../../../harness/execute/check-new-client.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import type { ClientOpener } from '../../../harness/plugins/system-definition.ts'
import { workloadOn } from '../../../harness/workloads/index.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** Connects for each operation. Without a connection it says `refused`, a JavaScript expression. */
function connecting(refused: string): ClientOpener {
  const code = `
    const [host, port] = process.env.ORDEAL_TARGET.split(':')
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, f } = JSON.parse(line)
      const answer = (type) => console.log(JSON.stringify({ id, type }))
      require('node:net').connect(port, host).on('error', () => answer(${refused})).on('connect', () => answer('ok'))
    })`
  return commandClient([process.execPath, '-e', code])
}
const HONEST = connecting(`f === 'read' ? 'fail' : 'info'`)

/** Starts a cluster whose client answers every read with `seen`; resolves with what happened. */
async function start(client: ClientOpener, seen: Json, workload = 'register') {
  const happened: string[] = []
  const answering: AsyncClient = {
    invoke: async ({ value }) => ({ type: 'ok', value: value ?? seen }),
    close: async () => {},
  }
  const cluster = { nodes: ['n1'], open: () => answering, stop: async () => void happened.push('stopped') }
  const runtime = withClientChecked(
    {
      kind: 'containers',
      hasLeader: false,
      start: async () => {
        happened.push('started')
        return cluster as unknown as AsyncCluster
      },
    },
    {
      system: defineSystem({ name: 'mine', image: 'mine', port: 7100, client }),
      schema: workloadOn({ plainValues: true }, workload).schema,
      settings: {},
      key: 'k',
      onChecked: (line) => happened.push(line),
    },
  )
  if (runtime.kind === 'sim') throw new Error('the runtime has changed its kind')
  await runtime.start([]).catch(({ exitCode, code, message }) => happened.push(`${exitCode} ${code} ${message}`))
  return happened
}

const TRUSTED = 'client     checked: 4 answers are as documented (ordeal client-check finds more)'

it('a client that tells what happened is trusted, in one line', async () => {
  expect(await start(HONEST, 1)).toEqual(['started', TRUSTED])
})

it.each([
  ['read', `'ok'`],
  ['write', `f === 'read' ? 'fail' : 'ok'`],
])(
  'a client that says ok to a %s though nothing listens ends the run before the cluster starts',
  async (f, refused) => {
    expect(await start(connecting(refused), 1)).toEqual([
      expect.stringMatching(
        `^4 CLIENT_FALSE_OK the client answered ok to a ${f} at 127.0.0.1:\\d+, where no server listens$`,
      ),
    ])
  },
)

it('nothing of the user is touched before the client is checked', async () => {
  const out = temporaryFolder()
  // It answers ok to everything.
  const client = `sed -u 's/,.*/,"type":"ok"}/'`
  const words = ['--servers', '127.0.0.1:1', '--client', client, '--before', `touch '${out}/before'`, '--out', out]
  const { exitCode, stderr } = await ordealHere(['run', '--nemesis', 'none', ...words])
  expect([exitCode, stderr]).toEqual([4, expect.stringContaining('where no server listens (CLIENT_FALSE_OK)')])
  expect(readdirSync(out)).not.toContain('before')
})

it('a client that gives text for a number ends the run, and the cluster', async () => {
  expect(await start(HONEST, '1')).toEqual([
    'started',
    'stopped',
    expect.stringMatching(/^4 CLIENT_BREACH .*'read': expected an integer, got "1"; the client must convert/),
  ])
})

it('a value that is not read back may be the mistake of the system, so the run continues', async () => {
  expect(await start(HONEST, null)).toEqual([
    'started',
    expect.stringContaining('client     doubtful: a read returned null after the write of 1, without any fault'),
  ])
})

it.each([
  ['counter', 1],
  ['plain-set', [1]],
  ['list', [1]],
  ['plain-queue', 1],
  ['stack', 1],
])('the client of a %s is asked in its own functions', async (workload, seen) => {
  const opened: ClientOpener = () => ({
    invoke: async ({ value }) => ({ type: 'fail', value, error: { code: 'refused', message: '' } }),
    close: async () => {},
  })
  expect(await start(opened, seen, workload)).toEqual(['started', TRUSTED])
})

it.each(['append', 'rw-register', 'bank'])(
  'a client that does not fill in the reads of %s is doubtful',
  async (workload) => {
    expect(await start(HONEST, null, workload)).toEqual([
      'started',
      expect.stringContaining('doubtful: a transaction returned null'),
    ])
  },
)
