/**
 * Tests scripts/engine on a fake machine. A temporary folder stands for the root directory, and its commands are small
 * scripts that log their calls. The real machine's engine is never contacted.
 */
import { spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { delimiter, dirname, join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { needs, ROOT_USER } from '../support/prerequisites.ts'
import { processIdsIn } from '../support/process-ids.ts'
import { ROOT } from '../support/source-files.ts'

/** These tools are taken from the real machine. They change only the files that they are given. */
const REAL_TOOLS = ['sh', 'cat', 'chmod', 'dirname', 'grep', 'mkdir', 'rm', 'sed', 'sleep', 'tail', 'setsid']

const LISTEN = `require('node:http').createServer((_, answer) => answer.end('OK')).listen(process.argv[1])
setTimeout(() => process.exit(), 30_000)`

/** Each fake command logs its arguments and then runs this shell code. */
const COMMANDS = {
  id: 'case $1 in -un) echo root ;; *) echo 0 ;; esac',
  mount: '',
  iptables: '',
  nft: '',
  mmdebstrap: '',
  apparmor_parser: '',
  dockerd: `echo $$ >>"$MACHINE/started"; exec node -e "$LISTEN" "$MACHINE/var/run/docker.sock"`,
  systemctl: 'for word; do case $word in --property=*) cat "$MACHINE/unit/${word#--property=}" ;; esac; done',
  // The fake apt-get logs which invoke-rc.d a package's scripts would find on the path given as DPkg::Path.
  'apt-get': `case " $* " in *" install "*) ;; *) exit 0 ;; esac
for word; do case $word in DPkg::Path=*) path=\${word#DPkg::Path=} ;; esac; done
echo "invoke-rc.d is $(PATH=$path; command -v invoke-rc.d)" >>"$MACHINE/calls"
if [ -e "$MACHINE/slow" ]; then exec sleep 20; fi
cat "$MACHINE/dockerd" >"$MACHINE/bin/dockerd"; echo >"$MACHINE/bin/mmdebstrap"
chmod 755 "$MACHINE/bin/dockerd" "$MACHINE/bin/mmdebstrap"
if [ -d "$MACHINE/run/systemd/system" ]; then
  echo loaded >"$MACHINE/unit/LoadState"; echo active >"$MACHINE/unit/ActiveState"
  sh "$MACHINE/bin/dockerd" & fi`,
}
type Command = keyof typeof COMMANDS
const CALLS_OF_NO_INTEREST = /^(id|systemctl show|iptables|nft) ?/

class Machine {
  readonly root = temporaryFolder()

  /**
   * Creates a Debian machine on which no engine runs. `files` are added to it, and the commands in `without` are
   * missing.
   */
  constructor(files: { readonly [path: string]: string } = {}, without: readonly Command[] = []) {
    const base = {
      'etc/debian_version': '12.11',
      'proc/mounts': 'cgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n',
      'usr/share/keyrings/debian-archive-keyring.gpg': '',
      'var/log/syslog': '',
      'var/run/utmp': '',
      calls: '',
      dockerd: this.#script('dockerd'),
    }
    for (const [path, text] of Object.entries({ ...base, ...files })) this.write(path, text)
    for (const command of Object.keys(COMMANDS) as Command[])
      if (!without.includes(command)) this.write(`bin/${command}`, this.#script(command), 0o755)
    for (const tool of REAL_TOOLS) symlinkSync(realPath(tool), join(this.root, 'bin', tool))
    symlinkSync(process.execPath, join(this.root, 'bin/node'))
  }

  #script(command: Command): string {
    return `#!/bin/sh\necho "${command} $*" >>"$MACHINE/calls"\n${COMMANDS[command]}\n`
  }

  write(path: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true })
    writeFileSync(join(this.root, path), text, { mode })
  }

  /** Returns the logged calls that would change the machine. */
  calls(): readonly string[] {
    const lines = readFileSync(join(this.root, 'calls'), 'utf8').split('\n')
    return lines.map((line) => line.trim()).filter((line) => line !== '' && !CALLS_OF_NO_INTEREST.test(line))
  }

  /** Lists the machine's files, except for the list of started processes that the fake dockerd writes. */
  files(): readonly string[] {
    const all = readdirSync(this.root, { recursive: true, withFileTypes: true })
    return all
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name).slice(this.root.length + 1))
      .filter((path) => path !== 'started')
      .sort()
  }

  start(env: { readonly [name: string]: string } = {}, command = ['/bin/sh', join(ROOT, 'scripts/engine')]) {
    const [program = '', ...args] = command
    const child = spawn(program, args, {
      env: {
        PATH: join(this.root, 'bin'),
        HOME: this.root,
        TMPDIR: this.root,
        ORDEAL_ENGINE_ROOT: this.root,
        MACHINE: this.root,
        LISTEN,
        ...env,
      },
      stdio: ['ignore', 'ignore', 'pipe'],
      detached: true,
    })
    const output = { text: '' }
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      output.text += text
    })
    const ended = new Promise<number | null>((resolve) => child.on('exit', resolve))
    return { child, output, ended }
  }

  async run(...how: Parameters<Machine['start']>) {
    const { output, ended } = this.start(...how)
    const exitCode = await ended
    return { exitCode, output: output.text }
  }

  endEngines(): void {
    for (const pid of processIdsIn(join(this.root, 'started'))) {
      try {
        process.kill(pid)
      } catch {
        // The process has already ended.
      }
    }
  }
}

function realPath(tool: string): string {
  const found = (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, tool))
    .find(existsSync)
  if (found === undefined) throw new Error(`${tool} is not on the PATH`)
  return found
}

const machines: Machine[] = []
afterEach(() => {
  for (const machine of machines.splice(0)) machine.endEngines()
})

function machineWith(...args: ConstructorParameters<typeof Machine>): Machine {
  const machine = new Machine(...args)
  machines.push(machine)
  return machine
}

function unit(load: string, active: string, enabled: string): { readonly [path: string]: string } {
  return {
    'run/systemd/system/x': '',
    'unit/LoadState': `LoadState=${load}\n`,
    'unit/ActiveState': `ActiveState=${active}\n`,
    'unit/UnitFileState': `UnitFileState=${enabled}\n`,
  }
}

const FAR_CONTEXT = {
  '.docker/config.json': '{ "currentContext": "far" }',
  [`.docker/contexts/meta/${hash('sha256', 'far')}/meta.json`]:
    '{ "Endpoints": { "docker": { "Host": "unix://ROOT/far.sock" } } }',
}

describe('scripts/engine', () => {
  it('uses an engine that already answers, and changes nothing', async () => {
    const machine = machineWith()
    expect((await machine.run()).exitCode).toBe(0)
    const calls = machine.calls()
    expect(await machine.run()).toEqual({ exitCode: 0, output: 'engine: an engine answers\n' })
    expect(machine.calls()).toEqual(calls)
  })

  it.each([
    ['at the socket of Podman', 'run/podman/podman.sock', {}],
    ['that only the current docker context names', 'far.sock', FAR_CONTEXT],
  ])('uses an engine %s, even if the service of Docker is stopped', async (_, socket, context) => {
    const stopped = {
      ...unit('loaded', 'inactive', 'enabled'),
      'unit/SubState': 'SubState=listening',
      'run/podman/x': '',
    }
    const machine = machineWith(stopped)
    for (const [path, text] of Object.entries<string>(context)) machine.write(path, text.replace('ROOT', machine.root))
    const server = createServer((_, answer) => answer.end('OK')).listen(join(machine.root, socket))
    onTestFinished(() => void server.close())
    expect(await machine.run()).toEqual({ exitCode: 0, output: 'engine: an engine answers\n' })
    expect(machine.calls()).toEqual([])
  })

  it.each(['00000000a80425fb', '000001ffffffffff'])('installs only if CapEff %s lets an engine run', async (held) => {
    const exitCode = held.endsWith('ffff') ? 0 : 3
    const machine = machineWith({ 'proc/self/status': `CapPrm:\t0\nCapEff:\t${held}\n` }, ['dockerd'])
    const ended = await machine.run()
    expect([ended.exitCode, ended.output.includes('--privileged')]).toEqual([exitCode, exitCode === 3])
    expect(machine.calls().length > 0).toBe(exitCode === 0)
  })

  it('announces and starts an installed dockerd that has no service manager, with networks in the benchmark range', async () => {
    const machine = machineWith({ 'proc/mounts': '' })
    const { exitCode, output } = await machine.run()
    expect(exitCode).toBe(0)
    expect(machine.calls()).toEqual([
      `mount -t cgroup2 cgroup2 ${machine.root}/sys/fs/cgroup`,
      'dockerd --bip=198.18.0.1/24 --default-address-pool base=198.18.64.0/18,size=24',
    ])
    expect(output).toMatch(/will be changed \(ORDEAL_HOST_CHANGES=no forbids it\):\n.* mount .*\n.* start dockerd/)
  })

  it.each([
    ['stopped', unit('loaded', 'inactive', 'enabled'), 'systemctl start docker.service'],
    ['stopped and disabled', unit('loaded', 'inactive', 'disabled'), 'systemctl start docker.service'],
    ['failed', unit('loaded', 'failed', 'enabled'), 'systemctl start docker.service'],
    [
      'masked',
      unit('masked', 'inactive', 'masked'),
      'systemctl unmask docker.service && systemctl start docker.service',
    ],
    ['not to be asked for', { 'run/systemd/system/x': '' }, 'systemctl start docker.service'],
  ])(
    'does not start a service that systemd shows as %s, and prints the command that would',
    async (_, files, command) => {
      const machine = machineWith(files)
      const { exitCode, output } = await machine.run()
      expect(exitCode).toBe(3)
      expect(machine.calls()).toEqual([])
      expect(output).toContain('ordeal starts no service that was stopped')
      expect(output).toContain(`as root: ${command}\n`)
    },
  )

  it('does not connect to a socket through which systemd would start the stopped service', async () => {
    const machine = machineWith({ ...unit('loaded', 'inactive', 'enabled'), 'unit/SubState': 'SubState=listening' })
    let asked = 0
    const server = createServer((_, answer) => {
      asked++
      answer.end()
    })
    await new Promise<void>((listening) => server.listen(join(machine.root, 'var/run/docker.sock'), listening))
    onTestFinished(() => void server.close())
    const { exitCode, output } = await machine.run()
    expect([exitCode, asked]).toEqual([3, 0])
    expect(output).toContain('as root: systemctl start docker.service')
  })

  it('installs nothing where systemd shows the service as masked', async () => {
    const machine = machineWith(unit('masked', 'inactive', 'masked'), ['dockerd'])
    expect((await machine.run()).exitCode).toBe(3)
    expect(machine.calls()).toEqual([])
  })

  it('does not start a service that belongs to a service manager other than systemd', async () => {
    const machine = machineWith({ 'run/openrc/softlevel': 'default' })
    machine.write('etc/init.d/docker', '', 0o755)
    const { exitCode, output } = await machine.run()
    expect([exitCode, machine.calls()]).toEqual([3, []])
    expect(output).toContain('/etc/init.d/docker start')
  })

  it('waits for a service that is still starting', async () => {
    const machine = machineWith(unit('loaded', 'activating', 'enabled'))
    const { ended } = machine.start()
    await vi.waitFor(() => expect(readFileSync(join(machine.root, 'calls'), 'utf8')).toContain('systemctl'))
    spawn(join(machine.root, 'bin/dockerd'), {
      env: { PATH: join(machine.root, 'bin'), MACHINE: machine.root, LISTEN },
    })
    expect(await ended).toBe(0)
  })
})

describe('scripts/engine where no engine is installed', () => {
  const missing: readonly Command[] = ['dockerd', 'mmdebstrap']

  it('installs the engine without letting its package start a service, and then starts dockerd', async () => {
    const machine = machineWith({}, missing)
    const { exitCode, output } = await machine.run()
    expect([exitCode, output]).toEqual([0, expect.stringContaining('install packages by apt-get')])
    const calls = machine.calls()
    expect(calls[0]).toBe('apt-get update -qq')
    expect(calls[1]).toMatch(/^apt-get install .* docker\.io mmdebstrap$/)
    expect(calls[2]).toBe(`invoke-rc.d is ${join(ROOT, 'scripts/no-services/invoke-rc.d')}`)
    expect(calls[3]).toMatch(/^dockerd --bip/)
  })

  it('configures the engine’s networks before systemd starts it', async () => {
    const machine = machineWith(unit('not-found', 'inactive', ''), missing)
    const { exitCode } = await machine.run()
    expect(exitCode).toBe(0)
    expect(JSON.parse(readFileSync(join(machine.root, 'etc/docker/daemon.json'), 'utf8'))).toMatchObject({
      bip: '198.18.0.1/24',
    })
    expect(machine.calls().filter((call) => /^(systemctl|dockerd)/.test(call))).toEqual(['dockerd'])
  })

  it('announces the installation first, and leaves no file behind when it is killed', async () => {
    const policy = { 'usr/sbin/policy-rc.d': 'of the owner' }
    const machine = machineWith({ slow: '', ...policy }, missing)
    const before = machine.files()
    const { child, output, ended } = machine.start()
    await vi.waitFor(() => expect(machine.calls()).toContainEqual(expect.stringMatching(/^invoke-rc\.d/)), 10_000)
    const announced = /will be changed.*\n.*install packages by apt-get.*: docker\.io mmdebstrap\n/
    await vi.waitFor(() => expect(output.text).toMatch(announced))
    expect(machine.files()).toEqual(before)
    process.kill(-Number(child.pid), 'SIGKILL')
    await ended
    expect(machine.files()).toEqual(before)
    expect(readFileSync(join(machine.root, 'usr/sbin/policy-rc.d'), 'utf8')).toBe('of the owner')
  })
})

describe('ORDEAL_HOST_CHANGES', () => {
  const cases = { 'an engine is installed': [], 'none is': ['dockerd', 'mmdebstrap'] } as const

  it.each(
    Object.entries(cases).flatMap(([where, without]) =>
      ['no', 'NO', 'false', '0', 'never'].map((value) => [value, where, without] as const),
    ),
  )(
    'set to %s, forbids every change to the host where %s, and the commands are printed instead',
    async (value, _, without) => {
      const machine = machineWith({ 'proc/mounts': '' }, without)
      const before = machine.files()
      const { exitCode, output } = await machine.run({ ORDEAL_HOST_CHANGES: value })
      expect([exitCode, machine.calls(), machine.files()]).toEqual([3, [], before])
      expect(output).toContain('mount -t cgroup2 cgroup2 /sys/fs/cgroup\n')
      expect(output).toContain('dockerd --bip=198.18.0.1/24')
      if (without.length > 0) expect(output).toContain('apt-get install docker.io mmdebstrap')
    },
  )

  /** Starts a fake engine that answers only pings, and returns its address. */
  async function engineOf(machine: Machine): Promise<string> {
    const path = join(machine.root, 'engine.sock')
    const server = createServer(({ url }, answer) => answer.writeHead(url === '/_ping' ? 200 : 500).end())
    await new Promise<void>((listening) => server.listen(path, listening))
    onTestFinished(() => void server.close())
    return `unix://${path}`
  }

  it.each([
    ['unset', {}, 0],
    ['no', { ORDEAL_HOST_CHANGES: 'no' }, 0],
    ['yes', { ORDEAL_HOST_CHANGES: 'yes' }, 1],
  ])('installs mmdebstrap on a host with a running engine only when it is yes (here: %s)', async (_, env, installs) => {
    const machine = machineWith({}, ['mmdebstrap'])
    const { exitCode, output } = await machine.run({ DOCKER_HOST: await engineOf(machine), ...env })
    expect(exitCode).toBe(0)
    expect(machine.calls().filter((call) => /^apt-get install .* mmdebstrap$/.test(call))).toHaveLength(installs)
    if (installs === 0)
      expect([machine.calls(), output]).toEqual([[], expect.stringContaining('apt-get install mmdebstrap')])
  })

  it.each([
    ['unset', {}, 0],
    ['no', { ORDEAL_HOST_CHANGES: 'no' }, 0],
    ['yes', { ORDEAL_HOST_CHANGES: 'yes' }, 1],
  ])(
    'lets the slow tests install a browser on a host with a running engine only when it is yes (here: %s)',
    needs(ROOT_USER),
    async (_, env, installs) => {
      const machine = machineWith()
      machine.write('bin/npm', '#!/bin/sh\n', 0o755)
      const prepare = [process.execPath, join(ROOT, 'scripts/prepare.js'), '--images']
      const { exitCode, output } = await machine.run({ DOCKER_HOST: await engineOf(machine), ...env }, prepare)
      expect(exitCode).toBe(0)
      expect(
        machine.calls().filter((call) => /^apt-get install (?!.*--download-only).* chromium$/.test(call)),
      ).toHaveLength(installs)
      if (installs === 0)
        expect([machine.calls(), output]).toEqual([[], expect.stringContaining('apt-get install chromium')])
    },
  )

  it.each([
    ['yes', {}],
    ['no', { ORDEAL_HOST_CHANGES: 'no' }],
  ])('is passed as %s to all tests when .ci/run starts with the environment %j', async (value, env) => {
    const machine = machineWith()
    symlinkSync(realPath('bash'), join(machine.root, 'bin/bash'))
    machine.write(
      'bin/npm',
      '#!/bin/sh\necho "npm $* $ORDEAL_HOST_CHANGES" >>"$MACHINE/calls"\necho 1 passed, 0 failed\n',
      0o755,
    )
    expect((await machine.run(env, [join(machine.root, 'bin/bash'), join(ROOT, '.ci/run')])).exitCode).toBe(0)
    expect(machine.calls().slice(-2)).toEqual(
      ['pretest:all', 'test:all -- --npm-test'].map((script) => `npm run --silent ${script} ${value}`),
    )
    expect(machine.calls().some((call) => call.startsWith('apt-get'))).toBe(value === 'yes' && process.getuid?.() === 0)
  })
})
