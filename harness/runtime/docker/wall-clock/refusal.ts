/** Explains to the user why wall clocks cannot be skewed on this machine, and what would help. */
import { EnvironmentError } from '../../../core/errors.ts'

export type Machine = {
  /** The platform and architecture have the values of Node's process.platform and process.arch. */
  readonly platform: string
  readonly architecture: string
  /** The bit mask of this process's effective capabilities. */
  readonly capabilities: bigint
  /** The value of DOCKER_HOST, or undefined if the engine is at its usual socket. */
  readonly dockerHost: string | undefined
}

/** The required capabilities, with their bit numbers from linux/capability.h. */
const CAPABILITIES = { CAP_DAC_OVERRIDE: 1n, CAP_KILL: 5n, CAP_SYS_PTRACE: 19n } as const

/** Returns the reason why this kind of machine cannot skew clocks, or undefined if it can in principle. */
export function unfitMachine({ platform, architecture, capabilities, dockerHost }: Machine): string | undefined {
  if (dockerHost !== undefined && !dockerHost.startsWith('unix:'))
    return `the engine is at ${dockerHost}: its processes are not processes of this machine`
  if (platform !== 'linux') return `processes of nodes are reached on Linux alone, and this machine runs ${platform}`
  if (architecture !== 'x64')
    return `what puts clocks off is written for x86_64 alone, and this machine is ${architecture}`
  const lacking = Object.entries(CAPABILITIES).flatMap(([name, bit]) =>
    ((capabilities >> bit) & 1n) === 1n ? [] : [name],
  )
  return lacking.length === 0
    ? undefined
    : `memory of other processes is not ours to write: run as root (${lacking.join(', ')})`
}

/** Returns true if the error means that the process exited or executed another program while it was being patched. */
export function isGone(error: unknown): boolean {
  return ['PROCESS_GONE', 'ENOENT', 'ESRCH'].includes(codeOf(error) ?? '')
}

/** Turns an error from patching a process into an explanation for the user. */
export function refusalOf(error: unknown): string {
  switch (codeOf(error)) {
    case 'EIO':
      return 'the kernel refuses writes to memory of other processes (boot parameter proc_mem.force_override, CONFIG_PROC_MEM_ALWAYS_FORCE)'
    case 'EACCES':
    case 'EPERM':
      return 'memory of other processes is not ours to write: run as root, in the user namespace of the engine'
    default:
      return error instanceof Error ? error.message : String(error)
  }
}

function codeOf(error: unknown): string | undefined {
  if (error instanceof EnvironmentError) return error.code
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}
