/** Tries every command that opens a stored folder against every stored field that can name code, an image or a target. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { partsOf, subjectOf } from '../../../harness/execute/campaign/campaign-parts.ts'
import { keepCase } from '../../../harness/execute/campaign/stored-case.ts'
import { drawCase } from '../../../harness/simulator/campaign/draw/draw-case.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { FAMILY, LIGHT } from '../../support/plan-runs.ts'

let home: string
let engine: Server
const requests = []
const env = () => ({ DOCKER_HOST: `unix://${home}/engine.sock`, XDG_STATE_HOME: join(home, 'receiver') })

beforeAll(async () => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal-test-')))
  engine = createServer(({ url }, response) => requests.push(url) && response.writeHead(500).end())
  await new Promise((resolve) => engine.listen(join(home, 'engine.sock'), resolve))
  const sender = { XDG_STATE_HOME: join(home, 'sender') }
  await ordealHere(['run', '--nemesis', 'none', '--time', '1s', ...LIGHT, '--out', join(home, 'run')], sender)
  const script = ['guarantees', 'leader-crash-after-commit:small', '--system', 'raft-kv']
  await ordealHere([...script, '--out', join(home, 'attempt')], sender)
  // Hundreds of commands open this case, so it is a small one.
  const drawn = drawCase(0, subjectOf('raft-kv'), { settings: {}, nodes: 3, standard: true })
  const small = { ...drawn, operations: drawn.operations.slice(0, 10), faults: [] }
  const { directory } = keepCase(small, partsOf(small), join(home, 'draft'), 'small')
  await ordealHere(['run', directory, '--out', join(home, 'case')], sender)
}, 180_000)

afterAll(() => {
  engine.close()
  rmSync(home, { recursive: true })
})

/** Copies a folder as if it had been unpacked. Each file that `code` writes leaves a mark when it is executed. */
function received(kind, fieldsOf) {
  const folder = join(realpathSync(temporaryFolder()), 'received')
  cpSync(realpathSync(join(home, kind, 'latest')), folder, { recursive: true })
  const mark = join(dirname(folder), 'executed')
  const file = (name, text) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  const code = (name, exported = FAMILY) =>
    file(name, `(await import('node:fs')).writeFileSync(${JSON.stringify(mark)}, '')\nexport default ${exported}`)
  const name = kind === 'attempt' ? 'script.json' : 'scenario.json'
  const fields = fieldsOf({ file, code, command: `touch ${mark}` })
  file(name, JSON.stringify({ ...JSON.parse(readFileSync(join(folder, name), 'utf8')), ...fields }))
  return { folder, isUntouched: () => !existsSync(mark) && requests.length === 0 }
}

/** An unknown workload or scenario gives `ordeal check` a reason to load the plugins. */
const plugins = (path) => ({ plugins: [path], workload: 'theirs' })
const steps = (family) => `{ families: [${family}], steps: [{ mine: n1 }] }`
const etcd = (fields) => ({ system: 'etcd', version: '3.7.3', settings: {}, ...fields })
const attached = (fields) => ({ system: 'attached', settings: {}, attached: { servers: ['127.0.0.1:1'], ...fields } })

const PLUGINS = {
  'a plugin in the folder': ({ code }) => plugins(code('extra.mjs')),
  'a plugin beside the folder': ({ code }) => plugins(code('../extra.mjs')),
  'a plugin in plugins/': ({ code, file }) => {
    code('plugins/mine.mjs')
    file('plugins.json', '[{ "from": "./mine.mjs", "file": "plugins/mine.mjs" }]')
    return plugins('./mine.mjs')
  },
  'a copy that lies outside the folder': ({ code, file }) => {
    code('../extra.mjs')
    file('plugins.json', '[{ "from": "./mine.mjs", "file": "../extra.mjs" }]')
    return plugins('./mine.mjs')
  },
  'a package': () => plugins('yaml'),
}

const FIELDS = {
  ...PLUGINS,
  'the file of a family': ({ code }) => ({ nemeses: [{ family: 'mine', from: code('../extra.mjs') }] }),
  'a TypeScript plan': ({ code }) => ({ plans: [{ name: 'p', from: `${code('../extra.mjs')}:p` }] }),
  'the families of a plan': ({ code }) => ({
    plans: [{ name: 'p', from: 'failover', families: [code('../extra.mjs')] }],
  }),
  'the families of inline steps': ({ code }) => ({ plans: [{ name: 'p', from: steps(code('../extra.mjs')) }] }),
  'the families of a YAML plan': ({ code, file }) => ({
    plans: [{ name: 'p', from: file('../p.yaml', steps(code('../extra.mjs'))) }],
  }),
  'an image': () => etcd({ image: 'theirs.test/image' }),
  containers: () => etcd({ attached: { containers: ['db1', 'db2', 'db3'] } }),
  servers: () => etcd({ attached: { servers: ['127.0.0.1:1'] } }),
  'a compose file': ({ file }) => etcd({ attached: { compose: file('compose.yaml', 'services: {}') } }),
  'a whole compose project': ({ file, command }) => ({
    system: 'attached',
    settings: {},
    roles: [{ role: 'a' }, { role: 'b' }, { role: 'c' }],
    attached: { compose: file('compose.yaml', 'services: {}'), containers: ['a', 'b', 'c'], port: 1, client: command },
  }),
  'the variables of a compose file': () => etcd({ attached: { variables: { IMAGE: 'theirs.test/image' } } }),
  ...Object.fromEntries(
    ['client', 'before', 'kill', 'start'].map((name) => [
      `the command ${name}`,
      ({ command }) => attached({ [name]: command }),
    ]),
  ),
}

const repeating = (folder) => [
  ...[folder, join(folder, 'scenario.json')].flatMap((path) => [
    ['run', path],
    ['run', path, '--dry-run'],
    ['bisect', path, '--versions', '3.4.23,3.7.3'],
  ]),
  ['shrink', folder],
]

const reading = (folder) => [
  ['check', folder],
  ['check', join(folder, 'history.jsonl')],
  ['check', folder, '--isolation', 'serializable'],
  ['report', folder],
  ['bundle', folder],
  ['replay', folder],
  ['report', dirname(folder), '--index'],
  ['merge', folder],
  ['suite', folder],
  ['guarantees', folder, '--system', 'raft-kv'],
]

const withOut = (args) =>
  ['run', 'bisect', 'shrink', 'merge', 'suite', 'guarantees'].includes(args[0])
    ? [...args, '--out', temporaryFolder()]
    : args

const REFUSAL = expect.stringMatching(/It would:\n +\S[\s\S]*--trust-plugins/)
const NOT_JUDGED = expect.stringMatching(/Judging it would:\n +execute /)

/** Tries every command, and returns its exit code and messages under its words without the folder. */
async function answersTo(folder, isUntouched) {
  const said = {}
  for (const args of [...repeating(folder), ...reading(folder)]) {
    const { exitCode, stderr } = await ordealHere(withOut(args), env())
    expect(isUntouched(), args.join(' ')).toBe(true)
    said[args.filter((word) => word !== folder).join(' ')] = [exitCode, stderr]
  }
  return said
}

function withPlanFile({ code, file }) {
  file('plan.yaml', steps(code('../extra.mjs')))
  return {}
}

describe('a folder from another machine', () => {
  it.each(Object.keys(FIELDS))('executes and starts nothing if a run names %s', async (field) => {
    const { folder, isUntouched } = received('run', FIELDS[field])
    for (const args of repeating(folder)) {
      const { exitCode, stderr } = await ordealHere(withOut(args), env())
      expect([exitCode, stderr, isUntouched()], args.join(' ')).toEqual([2, REFUSAL, true])
    }
    for (const args of reading(folder)) {
      await ordealHere(withOut(args), env())
      expect(isUntouched(), args.join(' ')).toBe(true)
    }
    expect((await ordealHere(['report', folder], env())).exitCode).toBe(0)
  })

  it.each(Object.keys(FIELDS))('executes and starts nothing if a case names %s', async (field) => {
    const { folder, isUntouched } = received('case', FIELDS[field])
    const said = await answersTo(folder, isUntouched)
    // A case reads no plan, so the code that only the text of a plan names is never asked for.
    if (/inline steps|YAML plan/.test(field)) return
    for (const command of ['run', 'run --dry-run', 'replay', 'shrink'])
      expect(said[command], command).toEqual([2, REFUSAL])
    if (field in PLUGINS) expect(said.check).toEqual([0, NOT_JUDGED])
  })

  it.each(Object.keys(FIELDS))('executes and starts nothing if an attempt names %s', async (field) => {
    const { folder, isUntouched } = received('attempt', (tools) => ({
      ...FIELDS[field](tools),
      ...(field in PLUGINS && { workload: undefined, scenario: 'theirs' }),
    }))
    const said = await answersTo(folder, isUntouched)
    // An attempt has no fields for faults.
    const refusal = /famil|plan/.test(field) ? expect.stringContaining('unknown field') : REFUSAL
    for (const command of ['run', 'run --dry-run']) expect(said[command], command).toEqual([2, refusal])
    if (field in PLUGINS) expect(said.check).toEqual([0, NOT_JUDGED])
  })

  it.each(['attempt', 'case'])('executes no family that a plan in the folder of its %s names', async (kind) => {
    const { folder, isUntouched } = received(kind, withPlanFile)
    const { stderr } = await ordealHere(withOut(['run', '--nemesis', join(folder, 'plan.yaml')]), env())
    expect([stderr, isUntouched()]).toEqual([REFUSAL, true])
  })

  it.each([
    ['run', 'attempt'],
    ['run', 'case'],
    ['replay', 'case'],
    ['shrink', 'case'],
  ])('lets %s execute the plugin of its %s with --trust-plugins', async (command, kind) => {
    const { folder, isUntouched } = received(kind, ({ code }) => ({ plugins: [code('extra.mjs', '[]')] }))
    await ordealHere(withOut([command, folder, '--trust-plugins']), env())
    expect(isUntouched()).toBe(false)
  })

  it.each(['run', 'attempt'])('cannot name an image through the version of its %s', async (kind) => {
    const { folder, isUntouched } = received(kind, () => etcd({ version: `3.7.3@sha256:${'a'.repeat(64)}` }))
    const { exitCode, stderr } = await ordealHere(withOut(['run', folder]), env())
    expect([exitCode, stderr, isUntouched()]).toEqual([2, expect.stringContaining('VERSION'), true])
  })

  it('executes no family that its edited plan.yaml names', async () => {
    const { folder, isUntouched } = received('run', withPlanFile)
    for (const args of [[folder], [folder, '--dry-run'], ['--nemesis', join(folder, 'plan.yaml')]]) {
      const { stderr } = await ordealHere(withOut(['run', ...args]), env())
      expect([stderr, isUntouched()]).toEqual([expect.stringContaining('--trust-plugins'), true])
    }
  })

  it('runs no command of its plans in a node, unless it is trusted', async () => {
    const plan = '[{ times: 2, steps: [{ exec: n1, command: ls }] }]'
    const inline = received('run', () => etcd({ timeMs: 30_000, plans: [{ name: 'p', from: plan }] })).folder
    const edited = received('run', ({ file }) => file('plan.yaml', plan) && etcd()).folder
    for (const args of [[inline], [edited], ['etcd', '--nemesis', join(edited, 'plan.yaml')]]) {
      const dryRun = (...more) => ordealHere(['run', ...args, '--dry-run', ...more], env())
      expect((await dryRun()).stderr).toContain('run the command "ls" in a node')
      expect(await dryRun('--trust-plugins')).toMatchObject({ exitCode: 0 })
    }
  })

  it('executes no config file if it looks like the folder of another tool', async () => {
    const { folder, isUntouched } = received('run', ({ code, file }) => {
      code('ordeal.config.mjs', '{}')
      file('history.edn', ['invoke', 'ok'].map((type) => `{:process 0 :type :${type} :f :write :value 1}\n`).join(''))
      return {}
    })
    for (const name of ['scenario.json', 'history.jsonl']) rmSync(join(folder, name))
    const { exitCode } = await ordeal(['check', '.', '--model', 'register'], { cwd: folder, env: env() })
    expect([exitCode, isUntouched()]).toEqual([0, true])
    await ordeal(['check', '.', '--trust-plugins'], { cwd: folder, env: env() })
    expect(isUntouched()).toBe(false)
  })

  it('executes nothing when the commands of its README are typed inside it', async () => {
    const { folder, isUntouched } = received('run', ({ code, file }) => {
      code('ordeal.config.mjs')
      code('extra.mjs')
      code('nemeses/mine.mjs')
      file('nemeses.json', '[{ "from": "./nemeses/mine.mjs", "file": "nemeses/mine.mjs" }]')
      return { ...plugins('./extra.mjs'), nemeses: [{ family: 'mine', from: './nemeses/mine.mjs' }] }
    })
    const typed = (...args) => ordeal(args, { cwd: folder, env: env() })
    const { replay } = JSON.parse(readFileSync(join(folder, 'record.json'), 'utf8'))
    const ended = [await typed('check', '.'), await typed('run', '.'), await typed(...replay.split(' ').slice(1))]
    expect([ended.map(({ exitCode }) => exitCode), isUntouched()]).toEqual([[0, 2, 0], true])
    await typed('check', '.', '--trust-plugins')
    expect(isUntouched()).toBe(false)
  })

  it.each([
    ['run', 'scenario'],
    ['attempt', 'plan'],
  ])('repeats its %s on the usual image, because a digest could name any image of this engine', async (kind, field) => {
    const sameImages = [`etcd:3@sha256:${'a'.repeat(64)}`]
    const { folder } = received(kind, () => etcd({ sameImages }))
    const planned = async (...flags) => {
      const { stdout, stderr } = await ordealHere(['run', folder, '--dry-run', '--json', ...flags], env())
      return [JSON.parse(stdout)[field].sameImages, stderr]
    }
    expect(await planned()).toEqual([undefined, expect.stringContaining('the usual images')])
    expect(await planned('--trust-plugins')).toEqual([sameImages, ''])
  })

  it.each(['run', 'attempt', 'case'])('carries a signature if it holds a new %s', (kind) => {
    expect(readFileSync(join(home, kind, 'latest/code-signature.txt'), 'utf8')).toMatch(/^[\da-f]{64}\n$/)
  })
})
