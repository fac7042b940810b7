/** These tests cover the check of a user's client before a run, and what each kind of answer leads to. */
import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import type { Json } from '../../../harness/core/json.ts'
import { beginClientCheck } from '../../../harness/execute/check-new-client.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import type { ClientOpener } from '../../../harness/plugins/system-definition.ts'
import { workloadOn } from '../../../harness/workloads/index.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/**
 * Returns a client that connects for each operation. If it cannot connect, it answers with the JavaScript expression
 * `refused`.
 */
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

/** Starts a fake cluster whose client answers every read with `seen`. Resolves with a log of what happened. */
async function start(client: ClientOpener, seen: Json, workload = 'register', followers = []) {
  const happened: string[] = []
  const answering: AsyncClient = {
    invoke: async ({ value }) => ({ type: 'ok', value: value ?? seen }),
    close: async () => {},
  }
  const refusing = { ...answering, invoke: async () => ({ type: 'fail', error: { code: 'NOT_LEADER' } }) }
  const cluster = {
    nodes: ['n1', 'n2'],
    open: (node) => (followers.includes(node) ? refusing : answering),
  }
  const system = defineSystem({ name: 'mine', image: 'mine', port: 7100, client })
  const run = {
    scenario: { settings: {} },
    workload: workloadOn({ plainValues: true }, workload),
    store: { directory: 'k' },
  }
  try {
    const check = await beginClientCheck(system, run, (line) => happened.push(line))
    happened.push('started')
    await check?.finish(cluster)
  } catch ({ exitCode, code, message }) {
    happened.push(`${exitCode} ${code} ${message}`)
  }
  return happened
}

const TRUSTED = 'client     checked: 4 answers are as documented (ordeal client-check finds more)'

it('a client that reports outcomes correctly passes the check, which prints one line', async () => {
  expect(await start(HONEST, 1)).toEqual(['started', TRUSTED])
})

it.each([
  [['n1'], 'checked: 4 answers are as documented with n2, but on n1 a write ended with fail NOT_LEADER'],
  [['n1', 'n2'], 'doubtful: without any fault, a write ended with fail NOT_LEADER'],
])('the check tries each node in turn if %j refuse', async (followers, line) => {
  expect(await start(HONEST, 1, 'register', followers)).toEqual(['started', expect.stringContaining(line)])
})

it.each([
  ['read', `'ok'`],
  ['write', `f === 'read' ? 'fail' : 'ok'`],
])(
  'a client that answers ok to a %s although no server listens ends the run before the cluster starts',
  async (f, refused) => {
    expect(await start(connecting(refused), 1)).toEqual([
      expect.stringMatching(
        `^4 CLIENT_FALSE_OK the client answered ok to a ${f} at 127.0.0.1:\\d+, where no server listens$`,
      ),
    ])
  },
)

it('the --before command does not run if the client fails its check', async () => {
  const out = temporaryFolder()
  // This client answers ok to everything.
  const client = `sed -u 's/,.*/,"type":"ok"}/'`
  const args = ['--servers', '127.0.0.1:1', '--client', client, '--before', `touch '${out}/before'`, '--out', out]
  const { exitCode, stderr } = await ordealHere(['run', '--nemesis', 'none', ...args])
  expect([exitCode, stderr]).toEqual([4, expect.stringContaining('where no server listens (CLIENT_FALSE_OK)')])
  expect(stderr).toContain('To call a second service, name it in --port')
  expect(readdirSync(out)).not.toContain('before')
})

it('a client that returns a string instead of a number ends the run', async () => {
  expect(await start(HONEST, '1')).toEqual([
    'started',
    expect.stringMatching(/^4 CLIENT_BREACH .*'read': expected an integer, got "1"; the client must convert/),
  ])
})

it('a value that is not read back only causes a warning, because the system may be at fault', async () => {
  expect(await start(HONEST, null)).toEqual([
    'started',
    expect.stringContaining('client     doubtful: without any fault, a read returned null after the write of 1'),
  ])
})

it('an add that is not read back points to the workload for late effects', async () => {
  expect((await start(HONEST, [], 'plain-set'))[1]).toContain('use --workload eventually')
})

it.each([
  ['counter', 1],
  ['plain-set', [1]],
  ['list', [1]],
  ['plain-queue', 1],
  ['stack', 1],
])('the client of the workload %s is checked with the functions of that workload', async (workload, seen) => {
  const opened: ClientOpener = () => ({
    invoke: async ({ value }) => ({ type: 'fail', value, error: { code: 'refused', message: '' } }),
    close: async () => {},
  })
  expect(await start(opened, seen, workload)).toEqual(['started', TRUSTED])
})

it.each(['append', 'rw-register', 'bank'])(
  'a client that does not fill in the read values of %s is reported as doubtful',
  async (workload) => {
    expect(await start(HONEST, null, workload)).toEqual([
      'started',
      expect.stringMatching(/a transaction read null from the key that .* had just written; the client must return/),
    ])
  },
)
