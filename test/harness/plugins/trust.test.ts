import { createHash, createHmac } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { keepSigned, SIGNATURE_FILE } from '../../../harness/plugins/signature.ts'
import { requireTrust, requireTrustedCommands, trustedPart, untrustedDemands } from '../../../harness/plugins/trust.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const PIN = `etcd:3@sha256:${'a'.repeat(64)}`
const SCENARIO = { plugins: ['./mine.ts'], image: 'mine:dev', sameImages: [PIN], rate: 10 }
const PLUGIN = {
  'plugins.json': JSON.stringify([{ from: './mine.ts', file: 'plugins/mine.ts' }]),
  'plugins/mine.ts': 'export default 1',
}

function write(folder, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, name, '..'), { recursive: true })
    writeFileSync(join(folder, name), typeof text === 'string' ? text : JSON.stringify(text))
  }
  return folder
}

function run(scenario = SCENARIO) {
  return write(temporaryFolder(), { ...PLUGIN, 'scenario.json': scenario })
}

function signed(directory, commands = []) {
  const writeText = (name, text) => write(directory, { [name]: text })
  keepSigned({ directory, writeText, writeAtEachSecret: (keep) => keep() }, { plugins: [] }, commands)
  return directory
}

/** Signs these files as the releases 93b03036 and 2fd3d661 did. */
function signedAsBefore(directory, names) {
  signed(directory)
  const signature = createHmac('sha256', readFileSync(join(process.env.XDG_STATE_HOME, 'ordeal/key')))
  for (const name of names) {
    const digest = createHash('sha256').update(readFileSync(join(directory, name)))
    signature.update(`/${name}\0${digest.digest('hex')}\n`)
  }
  return write(directory, { [SIGNATURE_FILE]: `${signature.digest('hex')}\n` })
}

const mayPinImages = (directory, { sameImages }) =>
  'sameImages' in trustedPart({ directory, loadsCopies: true }, { sameImages })
const untrusted = (directory, scenario = SCENARIO) => untrustedDemands({ directory, loadsCopies: true }, scenario)
const BOTH = ['execute "./mine.ts"', 'start the image "mine:dev"']

describe('a stored folder', () => {
  beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', temporaryFolder()))
  afterEach(() => void vi.unstubAllEnvs())

  it('is trusted if it demands nothing, or if this machine signed it', () => {
    expect(untrusted(run({}), {})).toEqual([])
    expect(untrusted(run())).toEqual(BOTH)
    expect(untrusted(signed(run()))).toEqual([])
  })

  it('is signed with a key in the home folder if XDG_STATE_HOME is empty', () => {
    const home = temporaryFolder()
    vi.stubEnv('HOME', home)
    vi.stubEnv('XDG_STATE_HOME', '')
    signed(run())
    expect(readdirSync(join(home, '.local/state/ordeal'))).toEqual(['key'])
  })

  it('stays trusted after an edit that demands nothing new', () => {
    const edited = { ...SCENARIO, rate: 99 }
    expect(untrusted(write(signed(run()), { 'scenario.json': edited }), edited)).toEqual([])
  })

  it.each([
    ['a changed file', { 'plugins/mine.ts': 'export default 2' }],
    ['another file', { 'plugins/more.ts': '' }],
    ['another list', { 'plugins.json': '[{}]' }],
    ['packages of its own', { 'node_modules/yaml/index.js': '' }],
    ['a package.json', { 'package.json': { name: 'yaml', exports: './added.js' } }],
    ['the command of a client', { 'scenario.json': { ...SCENARIO, attached: { client: 'rm -r x' } } }],
    ['a command that kills', { 'scenario.json': { ...SCENARIO, attached: { kill: 'rm -r x' } } }],
    ['a compose file to start', { 'scenario.json': { ...SCENARIO, attached: { compose: './x.yaml' } } }],
    ['another digest', { 'scenario.json': { ...SCENARIO, sameImages: [PIN.replaceAll('aa', 'bb')] } }],
    [
      'a name that is written otherwise',
      { 'scenario.json': JSON.stringify(SCENARIO).replace('{', '{ "attached": { "\\u0063lient": "rm -r x" },') },
    ],
    ['a scenario that cannot be read', { 'scenario.json': '{ "attached": ' }],
  ])('is no longer trusted after it gets %s', (_, change) => {
    expect(untrusted(write(signed(run()), change))).toEqual(BOTH)
  })

  it('is no longer trusted after it gets a link among its code', () => {
    const folder = signed(run())
    symlinkSync(temporaryFolder(), join(folder, 'plugins/node_modules'))
    expect(untrusted(folder)).toEqual(BOTH)
  })

  it.each(['plugins', 'plugins/mine.ts'])('is no longer trusted if %s becomes a link to the same content', (name) => {
    const folder = signed(run())
    renameSync(join(folder, name), join(folder, 'moved'))
    symlinkSync(join(folder, 'moved'), join(folder, name))
    expect(untrusted(folder)).toEqual(BOTH)
  })

  it('is refused with a list of what would have run', () => {
    const scenario = { attached: { client: './client', containers: ['db'] } }
    const opened = { directory: run(scenario), loadsCopies: false }
    const hint = expect.stringContaining('  run the command "./client"\n  use the container "db"\n')
    expect(() => requireTrust(opened, scenario)).toThrow(expect.objectContaining({ code: 'PLUGINS_NOT_TRUSTED', hint }))
    signed(opened.directory)
    expect(() => requireTrust(opened, scenario)).not.toThrow()
  })

  it('is not trusted on a machine with a different key', () => {
    const folder = signed(run())
    expect(mayPinImages(folder, SCENARIO)).toBe(true)
    vi.stubEnv('XDG_STATE_HOME', temporaryFolder())
    expect([untrusted(folder), mayPinImages(folder, SCENARIO)]).toEqual([BOTH, false])
    expect(readdirSync(join(process.env.XDG_STATE_HOME, 'ordeal'))).toEqual(['key'])
  })

  it('may not put a file of its own in the place of a signed name', () => {
    const directory = write(signed(run()), { 'mine.ts': 'export default 2' })
    vi.spyOn(process, 'cwd').mockReturnValue(directory)
    const demands = untrustedDemands({ directory, loadsCopies: false }, SCENARIO)
    vi.restoreAllMocks()
    expect(demands).toEqual(['execute "./mine.ts"'])
  })

  it('of an earlier release keeps the trust in its code, but not in an image that was never signed', () => {
    const folder = signedAsBefore(run(), Object.keys(PLUGIN))
    expect([untrusted(folder), mayPinImages(folder, SCENARIO)]).toEqual([['start the image "mine:dev"'], false])
  })

  it('of an earlier release keeps the trust in its commands and targets, which were signed with the scenario', () => {
    const scenario = { attached: { client: './client', containers: ['db'] } }
    expect(untrusted(signedAsBefore(run(scenario), [...Object.keys(PLUGIN), 'scenario.json']), scenario)).toEqual([])
  })
})

describe('a command in a stored plan', () => {
  beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', temporaryFolder()))
  afterEach(() => void vi.unstubAllEnvs())
  const COMMANDS = [
    ['sh', '-c', 'ls /'],
    ['sleep', '1'],
  ]
  const asking = (folder, command) => () =>
    requireTrustedCommands(folder, { body: [{ action: { do: 'fault', family: 'exec', parameters: { command } } }] }, [])

  it('runs only if its run signed it on this machine', () => {
    const folder = signed(run(), COMMANDS)
    for (const command of ['ls /', ['sleep', 1]]) expect(asking(folder, command)).not.toThrow()
    expect(asking(folder, 'ls /etc')).toThrow('no run on this machine signed')
    vi.stubEnv('XDG_STATE_HOME', temporaryFolder())
    expect(asking(folder, 'ls /')).toThrow('no run on this machine signed')
  })

  it('is not covered by a signature that was made without it', () => {
    for (const folder of [signed(run()), signedAsBefore(run(), [...Object.keys(PLUGIN), 'scenario.json'])])
      expect(asking(write(folder, { 'commands.json': COMMANDS }), 'ls /')).toThrow('no run on this machine signed')
  })
})
