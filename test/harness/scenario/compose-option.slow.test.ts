/** Plans runs of a compose file. That needs compose, but no engine. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { restoreSecrets } from '../../../harness/core/secrets.ts'
import { readComposeFile } from '../../../harness/runtime/docker/compose/compose-file.ts'
import { runCompose } from '../../../harness/runtime/docker/compose/compose-program.ts'
import { isolateProject } from '../../../harness/runtime/docker/compose/isolate-project.ts'
import { projectPreview } from '../../../harness/scenario/attach-option.ts'
import { drawTest } from '../../../harness/scenario/exploration/draw-test.ts'
import { scopeOf } from '../../../harness/scenario/exploration/scope.ts'
import { loadSearchSpace } from '../../../harness/scenario/exploration/search-space.ts'
import { turnOf } from '../../../harness/scenario/exploration/turns.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { asTyped } from '../../../harness/suite/cell-options.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { withPathsFromHere } from '../../../harness/suite/suite-file.ts'
import { runFacts } from '../../../reports/run-sentences.ts'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'

const PROJECT = `
services:
  my-billing: { image: app, deploy: { replicas: '\${REPLICAS:-1}' }, environment: [FORWARDED] }
  orders: { image: app, environment: { A: '\${BUG:-}', B: '\${STRIPE_KEY:-}', C: '\${URL:-}', D: literal-secret, LANG: C } }
  seed: { image: app, x-ordeal: { once: true } }
  tracing: { image: app, profiles: [debug] }
`
const ECHO = `while read -r line; do echo '{"id":1,"type":"ok","value":"'$ORDEAL_TARGET $ORDEAL_TARGET_MY_BILLING'"}'; done`
const OPTIONS = { port: 'orders:80,my-billing:81', client: ECHO, workload: 'eventually', nemesis: 'kill:orders' }

describe('a compose file', needs(COMPOSE), () => {
  let folder = ''
  let compose = ''
  const planned = async (options = {}) =>
    (await loadRunPreparer({ compose, ...OPTIONS, ...options })).prepareOffline(1).scenario
  beforeEach(() => {
    vi.stubEnv('PATH', withCompose().PATH)
    folder = join(temporaryFolder(), 'my shop')
    compose = join(folder, 'compose.yaml')
    mkdirSync(folder)
    writeFileSync(compose, PROJECT)
  })
  afterEach(() => void vi.unstubAllEnvs())

  it('gives an exploration only tests that can run', async () => {
    writeFileSync(compose, 'services: { kv: { image: kv, volumes: [/data], deploy: { replicas: 3 } } }')
    const space = await loadSearchSpace({ compose, port: '1', client: ECHO, powerLoss: true })
    expect(scopeOf(space).subject).toBe(`the project in ${compose}`)
    for (const seed of [0, 1, 2, 3]) {
      const { options, test } = drawTest(space, seed, turnOf(seed, { early: [], others: [] }))
      expect((await loadRunPreparer(options)).prepareOffline(seed).scenario.nodes).toBe(test.nodes)
    }
  })

  it.each([
    ['*Orchid', ''],
    ['!!int Orchid', ''],
    [`Orchid\${`, ''],
    ['a', 'PASSWORD="Orchid'],
    ['a', 'PASSWORD Orchid!'],
    ['a', `PASSWORD=Orchid\${`],
  ])('is refused without quoting the value %s or the .env file "%s"', async (value, variables) => {
    writeFileSync(compose, `services:\n  a:\n    image: app\n    environment:\n      PASSWORD: ${value}\n`)
    writeFileSync(join(folder, '.env'), variables)
    const message = expect.not.stringContaining('Orchid')
    await expect(readComposeFile(compose)).rejects.toMatchObject({ code: 'COMPOSE_FILE', message })
  })

  it.each([
    ['/data', true],
    ['kept:/data', true],
    ['kept:/data:ro', false],
    ['./code:/app', false],
  ])('restarts all nodes by default if each can write to a volume: %s', async (mount, restarts) => {
    const services = { a: { image: 'app', volumes: ['/data'] }, b: { image: 'app', volumes: [mount] } }
    writeFileSync(compose, JSON.stringify({ services, volumes: { kept: {} } }))
    const { nemeses } = await planned({ port: '80', nemesis: undefined })
    expect(nemeses.some(({ target }) => target === 'all')).toBe(restarts)
  })

  it('has a node for each container that stays, and clients only on the first service of --port', async () => {
    const { attached, roles } = await planned({ env: ['REPLICAS=2'] })
    expect(attached?.containers).toEqual(['orders', 'my-billing-1', 'my-billing-2'])
    expect(roles).toEqual([{ role: 'orders' }, ...Array(2).fill({ role: 'my-billing', clients: false })])
  })

  it('has clients on every service but those of --others if the port is a number', async () => {
    const scenario = await planned({ port: '80', others: 'orders' })
    expect(scenario.roles).toEqual([{ role: 'my-billing' }, { role: 'orders', clients: false, needed: 'unknown' }])
    expect(replayCommand(scenario)).toContain('--others orders --port 80 ')
  })

  it.each([
    [
      { port: 'e1:1,e2:2,e3:3' },
      ['e1:1'],
      "' --port e1:1,e2:2,e3:3",
      '(no own clients: e2, e3; + in place of a comma in --port gives them some)',
    ],
    [{ port: 'e1:1+e3:3' }, ['e1:1', 'e3:3'], "' --port e1:1+e3:3", '(no clients: e2)'],
  ])('spreads the clients only over services that a plus sign joins: %j', async (options, clients, replay, idle) => {
    writeFileSync(compose, 'services: { e1: { image: kv }, e2: { image: kv }, e3: { image: other } }')
    const scenario = await planned({ ...options, nemesis: 'none' })
    expect(await projectPreview(scenario)).toMatchObject({ clients })
    expect(replayCommand(scenario)).toContain(replay)
    expect(runFacts({ scenario, versions: {} })).toContain(`3 nodes ${idle}`)
  })

  it.each([
    [{ system: 'etcd' }, 'no'],
    [{ port: 'kv:80', client: 'true' }, 'unknown'],
  ])('knows which services the servers need, with %j', async (options, unnamed) => {
    writeFileSync(join(folder, 'kv.conf'), 'connect=keeper:2181')
    const image = 'app'
    const services = {
      kv: { image: 'etcd', depends_on: ['proxy', 'logs'], volumes: ['./kv.conf:/kv.conf'], command: 'etcd --quiet' },
      proxy: { image, environment: { TO: 'sql://db:5432' } },
      db: { image },
      zk: { image, hostname: 'keeper' },
      ui: { image, depends_on: ['kv'] },
      logs: { image, 'x-ordeal': { needed: false } },
      worker: { image, 'x-ordeal': { needed: true } },
    }
    writeFileSync(compose, JSON.stringify({ services }))
    const { roles } = (await loadRunPreparer({ compose, nemesis: 'none', ...options })).draft()
    expect(Object.fromEntries(roles.map(({ role, needed }) => [role, needed]))).toEqual({ ui: unnamed, logs: 'no' })
  })

  it('takes a plan for two leaders in a row if each member is a service', async () => {
    writeFileSync(compose, 'services: { a: { image: etcd }, b: { image: etcd }, c: { image: etcd } }')
    expect((await loadRunPreparer({ compose, system: 'etcd', nemesis: 'failover' })).draft().plans).toHaveLength(1)
  })

  it("is not reported under the version of ordeal's own image", async () => {
    const scenario = (await loadRunPreparer({ compose, system: 'etcd', nemesis: 'none' })).draft()
    expect(runFacts({ scenario, versions: {} })[0]).toBe('etcd')
  })

  it('is still valid after its rewriting, with settings that compose cannot read back', async () => {
    const build = { context: '.', ssh: ['k=./key'], additional_contexts: { a: 'service:none', b: 'service:two' } }
    const services = {
      app: { build, ulimits: { core: 0 }, memswap_limit: -1 },
      none: { build: './a', scale: 0 },
      two: { build: './b', scale: 2 },
    }
    writeFileSync(compose, JSON.stringify({ services }))
    const { config } = isolateProject(await readComposeFile(compose), {
      name: 'x',
      subnet: '198.19.0.0/24',
      labels: {},
      copies: [],
    })
    const input = JSON.stringify(config)
    expect(await runCompose(['--file', '-', 'config', '--quiet'], { input })).toMatchObject({ isOk: true, output: '' })
  })

  it('marks the stand-in for EventBridge, which gets no clients', async () => {
    writeFileSync(compose, 'services: { bus: { image: ordeal/eventbridge }, orders: { image: app } }')
    const { roles } = await planned({ port: '80' })
    expect(roles).toEqual([{ role: 'orders' }, { role: 'bus', clients: false, standIn: true }])
  })

  it('refuses the stand-in with a workload that does not wait for its messages', async () => {
    writeFileSync(compose, 'services: { bus: { image: ordeal/eventbridge }, orders: { image: app } }')
    await expect(planned({ port: '80', workload: 'set' })).rejects.toThrow('needs the workload eventually')
  })

  it("refuses the stand-in with --before, which would run with the user's credentials", async () => {
    writeFileSync(compose, 'services: { bus: { image: ordeal/eventbridge }, orders: { image: app } }')
    await expect(planned({ port: '80', before: 'true' })).rejects.toThrow('could reach AWS')
  })

  it("gives a client the stand-in's variables in place of the user's own", async () => {
    const orders = '{ image: app, environment: { AWS_REGION: eu-west-1 } }'
    writeFileSync(compose, `services: { bus: { image: ordeal/eventbridge }, orders: ${orders} }`)
    for (const name of ['ACCESS_KEY_ID', 'SESSION_TOKEN', 'PROFILE', 'REGION', 'CONFIG_FILE', 'ENDPOINT_URL_SQS'])
      vi.stubEnv(`AWS_${name}`, 'own')
    const client = `while read -r line; do echo '{"id":1,"type":"ok","value":"'$(env | grep ^AWS_)'"}'; done`
    expect(replayCommand(await planned({ port: '80', client }))).not.toMatch(/standIn|object/)
    const node = { name: 'orders', address: '127.0.0.2', services: { bus: '127.0.0.3:4566' } }
    const { system } = await loadRunPreparer({ compose, ...OPTIONS, port: '80', client })
    const opened = system.open(node, {})
    const { value } = await opened.invoke({ f: 'read', value: null }, 30_000).finally(() => opened.close())
    expect(value).not.toContain('=own')
    expect(Object.fromEntries(value.split(' ').map((each) => each.split('=')))).toMatchObject({
      AWS_ENDPOINT_URL: 'http://127.0.0.3:4566',
      AWS_REGION: 'eu-west-1',
      AWS_ACCESS_KEY_ID: 'dummy',
      AWS_SECRET_ACCESS_KEY: 'dummy',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_CONFIG_FILE: '/dev/null',
      AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    })
  })

  it('is repeated with the variables that it took from the environment, whose secrets are not stored', async () => {
    const variables = {
      BUG: 'dual-write',
      FORWARDED: '1',
      COMPOSE_PROFILES: 'debug',
      STRIPE_KEY: 'sk1',
      URL: 'sql://u:pw@db',
    }
    for (const [name, value] of Object.entries({ ...variables, UNUSED: 'x', LANG: 'C' })) vi.stubEnv(name, value)
    const scenario = await planned()
    expect(scenario.attached?.containers).toContain('tracing')
    expect(scenario.attached?.variables).toEqual({
      ...variables,
      STRIPE_KEY: '{secret:STRIPE_KEY}',
      URL: '{secret:URL}',
    })
    expect(JSON.stringify(scenario)).not.toContain('literal-secret')
    expect(replayCommand(scenario)).toMatch(/--compose '.*' --env BUG=dual-write .* --port orders:80,my-billing:81 /)
  })

  it('stores no part of a secret in --env, whose values are not shell text', async () => {
    const secrets = { DB_PASSWORD: 'ab&cd', HASH_SALT: '$2b$10', STRIPE_KEY: 'sk1', URL: 'sql://u:$pw@db' }
    onTestFinished(() => {
      for (const name of Object.keys(process.env)) if (name.startsWith('ORDEAL_SECRET_')) delete process.env[name]
    })
    const typed = (variables) => Object.entries(variables).map(([name, value]) => `${name}=${value}`)
    const { variables } = (await planned({ env: typed({ ...secrets, BUG: 'a&b' }) })).attached
    for (const [name, value] of Object.entries(secrets)) {
      expect(variables[name]).toMatch(/^\{secret:\w+\}$/)
      expect(restoreSecrets(variables[name], process.env)).toBe(value)
    }
    expect(variables.BUG).toBe('a&b')
    expect((await planned({ env: typed(variables) })).attached.variables).toEqual(variables)
  })

  it('goes to the engine that ordeal chose, whatever the docker context is', async () => {
    vi.stubEnv('DOCKER_CONTEXT', 'default')
    writeFileSync(compose, `services: { a: { image: app, command: ['$DOCKER_HOST', '\${DOCKER_CONTEXT-unset}'] } }`)
    const host = `unix://${join(temporaryFolder(), 'engine.sock')}`
    const { stdout } = await runCompose(['--file', compose, 'config', '--format', 'json'], { host })
    expect(JSON.parse(stdout).services.a.command).toEqual([host, 'unset'])
  })

  it('gives a client the address of each service, and during the client check only the closed one', async () => {
    const { system } = await loadRunPreparer({ compose, ...OPTIONS })
    const seen = async (node) => {
      const client = system.open({ name: 'orders', ...node }, {})
      return (await client.invoke({ f: 'read', value: null }, 30_000).finally(() => client.close())).value
    }
    const services = { orders: '127.0.0.2:80', 'my-billing': '127.0.0.3:81' }
    expect(await seen({ address: '127.0.0.2', services })).toBe('127.0.0.2:80 127.0.0.3:81')
    expect(await seen({ address: '127.0.0.1:1' })).toBe('127.0.0.1:1 127.0.0.1:1')
  })

  it.each([
    [{ port: 'order:80' }, "'order'"],
    [{ port: 'orders:80,81' }, '--port 81: expected SERVICE:PORT'],
    [{ port: 'orders:80,orders:81' }, 'would both set ORDEAL_TARGET_ORDERS'],
    [{ others: 'orders' }, 'no service left that clients could call'],
    [{ env: ['BUG'] }, '--env BUG: expected NAME=VALUE'],
    [{ env: ['REPLICAS=many'] }, 'compose cannot read'],
    [{ compose: './nowhere.yaml' }, 'there is no compose file ./nowhere.yaml'],
    [{ compose: 'shop:kv', env: ['A=1'] }, '--env needs a compose file'],
  ])('is refused with %j', async (options, message) => {
    await expect(planned(options)).rejects.toThrow(message)
  })

  it('is found beside a suite, whose cells keep their own variables and clients', async () => {
    const matrix = { env: [{ REPLICAS: 1 }, { REPLICAS: 2 }], workload: ['eventually', 'register'] }
    const { cells } = expandSuite({ ...OPTIONS, compose: 'compose.yaml', client: 'true', matrix })
    const preparers = []
    for (const { options } of cells)
      preparers.push(await loadRunPreparer(asTyped(withPathsFromHere(options, join(folder, 'suite.yaml')))))
    expect(cells[3]?.name).toBe('register kill:orders REPLICAS=2')
    expect(preparers.map((preparer) => preparer.draft().nodes)).toEqual([2, 2, 3, 3])
    expect(preparers[0].draft().attached.client).toMatch(/^cd '.*my shop' .*; true$/)
  })
})

it('a machine without compose is told what to install', async () => {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'compose.yaml'), PROJECT)
  const args = ['run', '--compose', 'compose.yaml', '--port', '80', '--client', 'true']
  const { exitCode, stderr } = await ordeal(args, { cwd, env: { PATH: cwd } })
  expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/NO_COMPOSE.*Install Docker Compose 2/s)])
})
