import { expect, it } from 'vitest'
import { noteSecrets } from '../../../harness/core/hide-secrets.ts'
import { spellsOutSecret } from '../../../harness/core/secrets.ts'
import { DataPort } from '../../../harness/runtime/docker/ports/data-port.ts'
import { InsidePort } from '../../../harness/runtime/docker/ports/inside-port.ts'
import { rehearsePlans } from '../../../harness/scenario/check-plans.ts'
import { requireMishapsPossible } from '../../../harness/scenario/mishap-steps.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'

const NAMES = ['n1', 'n2', 'n3']

/** Only n3 has a volume and a shell. `ran` collects the commands. */
function nodesOf(ran = []) {
  const Mounts = [{ Destination: '/data', Type: 'volume', Source: '/v', RW: true }]
  return NAMES.map((name) => ({
    name,
    server: {
      inspect: async () => ({ State: { Running: true }, Config: {}, Mounts: name === 'n3' ? Mounts : [] }),
      exec: async ({ Cmd }) =>
        ran.push(Cmd) && { start: async () => [], inspect: async () => ({ ExitCode: name === 'n3' ? 0 : 127 }) },
    },
  }))
}

it.each([
  ['wipe: [n1, n3]', /cannot work on n1: it has no volume of its own$/],
  ['backup: all', /cannot work on n1/],
  ['wipe: leader, folder: /srv', /no volume of its own at \/srv/],
  ['exec: n2, command: ls', /cannot work on n2: it has no shell/],
  ['wipe: n3', /^possible$/],
  ['wipe: leader', /^possible$/],
  ['exec: n3, command: ls', /^possible$/],
  ['exec: n2, command: [ls]', /^possible$/],
])('before the clients begin, { %s } gives %s', async (step, expected) => {
  const run = (await loadRunPreparer({ system: 'etcd', nodes: '3', nemesis: `[{ ${step} }]` })).prepareOffline(1)
  const of = { data: new DataPort(nodesOf()), inside: new InsidePort(nodesOf()) }
  const cluster = { nodes: NAMES, ports: { obstacle: (each, node) => of[each.port].obstacle(each, node) } }
  const error = await requireMishapsPossible(cluster, rehearsePlans(run, run.faultPlans)).catch((thrown) => thrown)
  expect(error?.message ?? 'possible').toMatch(expected)
})

it.each([
  ['etcdctl --password hunter2 defrag', true],
  ['etcdctl --user=root:hunter2 defrag', true],
  ["curl -u 'guest:hunter2' localhost", true],
  ['login swordfish-1', true],
  ['etcdctl --user "root:$PW" --password {secret:PW}', false],
  ['etcdctl --user root:{secret:PW}', false],
  ['etcdctl --user {secret:LOGIN}', false],
  ['redis-cli -u redis://n1:6379 save', false],
  ['psql -U postgres', false],
])('%s spells out a secret: %s', (command, expected) => {
  expect(spellsOutSecret(command, { MY_SECRET: 'swordfish-1', PGPASSWORD: 'postgres' })).toBe(expected)
})

it('a command is refused if the start of the nodes reveals that it spells out a secret', async () => {
  const mishaps = [{ port: 'inside', do: 'run', nodes: ['n1'], command: ['login', 'revealed-late-1'] }]
  const check = () => requireMishapsPossible({ nodes: NAMES, ports: {} }, { mishaps, steps: [] })
  await check()
  noteSecrets({ LATE_PASSWORD: 'revealed-late-1' })
  await expect(check()).rejects.toThrow('seems to contain a password')
})

it('a command gets its secret only when it runs', async ({ onTestFinished }) => {
  process.env.LOGIN_OF_TEST = 'open-sesame-7'
  onTestFinished(() => void delete process.env.LOGIN_OF_TEST)
  const ran = []
  await new InsidePort(nodesOf(ran)).perform({ do: 'run', nodes: ['n3'], command: ['login', '{secret:LOGIN_OF_TEST}'] })
  expect(ran).toEqual([['login', 'open-sesame-7']])
})

it.each([
  [['ORDEAL_EXEC_PATH=/tools', 'PATH=/bin'], ['PATH=/tools:/bin']],
  [['PATH=/bin'], []],
])('a command in a container with %j gets the variables %j', async (Env, expected) => {
  const given = []
  const server = {
    inspect: async () => ({ State: { Running: true }, Config: { Env }, Mounts: [] }),
    exec: async (options) => given.push(options.Env),
  }
  await new InsidePort([{ name: 'n1', server }]).perform({ do: 'run', nodes: ['n1'], command: ['rabbitmqctl'] })
  expect(given).toEqual([expected])
})
