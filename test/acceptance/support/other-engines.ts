/**
 * Starts rootless Docker and Podman beside the machine's own engine, each with its data in a folder of its own. It needs
 * root, Docker, and Debian's packages rootlesskit, slirp4netns, uidmap, podman, netavark and aardvark-dns.
 *
 * Both engines would use private address ranges by default, so all their subnets are set to lie in 198.18.0.0/15.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const USER = 'ordeal-test'
/** Debian keeps dockerd-rootless.sh in a folder that is not on the PATH. */
const PATH = [
  ...globSync('/usr/share/docker*/contrib'),
  '/usr/local/bin',
  '/usr/sbin',
  '/usr/bin',
  '/sbin',
  '/bin',
].join(':')
const START_MS = 60_000

/** Creates the ordinary user if it is missing. `remove` deletes it only if this call created it. */
export function testUser() {
  const isNew = spawnSync('id', [USER]).status !== 0
  if (isNew) execFileSync('useradd', ['--no-create-home', USER], { env: { PATH } })
  const [uid, gid] = ['-u', '-g'].map((flag) => Number(execFileSync('id', [flag, USER])))
  return { uid, gid, remove: () => isNew && execFileSync('userdel', [USER], { env: { PATH } }) }
}

/** crun refuses hybrid control groups, and Podman's default ulimits are above the hard limits of some machines. */
const podmanSettings = (third) => `[network]
network_backend = "netavark"
default_subnet = "198.18.${third}.0/24"
default_subnet_pools = [{ base = "198.18.${third + 4}.0/22", size = 24 }]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
network_cmd_options = ["cidr=198.18.${third + 1}.0/24", "enable_ipv6=false"]
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
`

function podman(home, third, flags) {
  writeFileSync(join(home, 'containers.conf'), podmanSettings(third))
  const program = ['podman', '--storage-driver', 'overlay', ...flags]
  const socket = join(home, 'run/podman/podman.sock')
  return {
    socket,
    env: { CONTAINERS_CONF: join(home, 'containers.conf') },
    command: [...program, 'system', 'service', '--time', '0', `unix://${socket}`],
    // Containers outlive Podman's service, and so does the process that holds a user's namespace, which `migrate` ends.
    afterwards: [
      [...program, 'rm', '--all', '--force', '--time', '0'],
      [...program, 'system', 'migrate'],
    ],
  }
}

const ENGINES = {
  'rootless-docker': (home) => ({
    socket: join(home, 'run/docker.sock'),
    env: { DOCKERD_ROOTLESS_ROOTLESSKIT_FLAGS: '--cidr=198.18.240.0/24' },
    command: ['dockerd-rootless.sh', '--bip=198.18.241.1/24', '--default-address-pool=base=198.18.244.0/22,size=24'],
    afterwards: [],
  }),
  'rootless-podman': (home) => podman(home, 224, []),
  podman: (home) => {
    const folders = { root: 'data', runroot: 'state', tmpdir: 'tmp', 'network-config-dir': 'networks' }
    const flags = Object.entries(folders).map(([flag, name]) => `--${flag}=${join(home, name)}`)
    return podman(home, 232, flags)
  },
}

/**
 * Returns a command line that runs `command` as the user. On a machine without udev only root may open /dev/net/tun,
 * which slirp4netns needs, so an open node is mounted over it. The mount is private and leaves the host as it is.
 */
function asEngineUser({ uid, gid }, home, command) {
  const script = `mount -t tmpfs tmpfs /dev/net && mknod -m 666 /dev/net/tun c 10 200 && cd ${home} &&
    exec setpriv --reuid ${uid} --regid ${gid} --clear-groups "$@"`
  return ['unshare', '--mount', 'sh', '-c', script, 'sh', ...command]
}

/**
 * Starts the engine of this name, as `user` if it is rootless. `env` is the environment of that user's login, in which
 * the engine's socket has its usual place. `host` is the value for DOCKER_HOST.
 */
export async function startEngine(name, user) {
  const home = mkdtempSync(join(tmpdir(), `${name}-`))
  const isRootless = name.startsWith('rootless-')
  chmodSync(home, 0o755)
  mkdirSync(join(home, 'run/podman'), { recursive: true, mode: 0o700 })
  if (isRootless) for (const folder of ['', 'run', 'run/podman']) chownSync(join(home, folder), user.uid, user.gid)
  const engine = ENGINES[name](home)
  const env = { HOME: home, XDG_RUNTIME_DIR: join(home, 'run') }
  const log = join(home, 'engine.log')
  const output = openSync(log, 'a')
  const options = { env: { ...env, ...engine.env, PATH }, stdio: ['ignore', output, output] }
  const launch = (command) => {
    const [program, ...args] = isRootless ? asEngineUser(user, home, command) : command
    const child = spawn(program, args, options)
    return { child, ended: new Promise((resolve) => child.on('close', resolve).on('error', resolve)) }
  }
  const { child, ended } = launch(engine.command)
  const host = `unix://${engine.socket}`
  const stop = async () => {
    child.kill()
    await ended
    for (const command of engine.afterwards) await launch(command).ended
    await endProcessesOf(home)
    spawnSync('umount', [join(home, 'data/overlay')])
    rmSync(home, { recursive: true, force: true })
  }
  for (
    const began = performance.now();
    spawnSync('docker', ['--host', host, 'version']).status !== 0;
    await sleep(250)
  ) {
    if (child.exitCode === null && performance.now() - began < START_MS) continue
    const printed = readFileSync(log, 'utf8').slice(-600)
    await stop()
    throw new Error(`${name} did not start: ${printed}`)
  }
  return { name, host, home, env, pid: child.pid, stop }
}

/**
 * Ends the processes that name the engine's own temporary folder. Podman keeps a process for five minutes after each
 * command in a container, and the user cannot be deleted while one runs.
 */
async function endProcessesOf(home) {
  const end = (file) => {
    try {
      return readFileSync(file, 'latin1').includes(`${home}/`) && process.kill(Number(file.split('/')[2]), 'SIGKILL')
    } catch {
      return false // The process has ended.
    }
  }
  while (globSync('/proc/[0-9]*/cmdline').filter(end).length > 0) await sleep(500)
}

/** Copies images from the machine's own engine, so that no registry is needed. */
export function loadImages({ host }, images) {
  const script = 'host=$1; shift; docker save "$@" | docker --host "$host" load'
  execFileSync('bash', ['-o', 'pipefail', '-c', script, 'bash', host, ...images], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
}
