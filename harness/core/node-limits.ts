/** Defines the resource limits of a node that runs in a container. */
import * as v from 'valibot'
import { EnvironmentError } from './errors.ts'

const positiveInteger = v.pipe(v.number(), v.integer(), v.minValue(1))

export const nodeLimitsSchema = v.strictObject({
  /** The memory limit of the server and its children. Their page cache counts too, and is evicted first. */
  memoryBytes: v.optional(positiveInteger),
  /** The maximum number of processes and threads. */
  processes: v.optional(positiveInteger),
  /** The maximum size of the node's server.log, which collects the server's output over all restarts. */
  logBytes: v.optional(positiveInteger),
})

export type NodeLimits = v.InferOutput<typeof nodeLimitsSchema>

/** The command-line option that sets each limit. */
export const LIMIT_OPTIONS = {
  memoryBytes: '--node-memory',
  processes: '--node-processes',
  logBytes: '--node-log',
} as const satisfies { readonly [limit in keyof Required<NodeLimits>]: string }

/**
 * A node's limits with the defaults filled in. Without `memoryBytes`, the system's own `ContainerSpec.memoryLimit`
 * applies, if it has one.
 */
export type LimitsInForce = { readonly memoryBytes?: number; readonly processes: number; readonly logBytes: number }

export const DEFAULT_LIMITS = {
  processes: 4096,
  logBytes: 2 ** 30,
} as const

export function limitsInForce({ memoryBytes, processes, logBytes }: NodeLimits = {}): LimitsInForce {
  return {
    ...(memoryBytes !== undefined && { memoryBytes }),
    processes: processes ?? DEFAULT_LIMITS.processes,
    logBytes: logBytes ?? DEFAULT_LIMITS.logBytes,
  }
}

const UNIT_BYTES = { g: 2 ** 30, m: 2 ** 20, k: 2 ** 10, b: 1 } as const

/**
 * Parses a size such as '512m', '2g' or '1.5GiB' into bytes, in powers of 1024 like the container engine. Returns
 * undefined for malformed text.
 */
export function parseBytes(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?) ?(?:([kmg])(?:i?b)?|b)$/i.exec(text.trim())
  if (match === null) return undefined
  const unit = (match[2]?.toLowerCase() ?? 'b') as keyof typeof UNIT_BYTES
  const bytes = Math.round(Number(match[1]) * UNIT_BYTES[unit])
  return Number.isSafeInteger(bytes) && bytes >= 1 ? bytes : undefined
}

/** Formats a size in the largest unit that gives a whole number. */
export function formatBytes(bytes: number): string {
  const units = Object.entries(UNIT_BYTES)
  const [unit, size] = units.find(([, each]) => bytes % each === 0) ?? ['b', 1]
  return `${bytes / size}${unit}`
}

export function logIsFull(node: string, logBytes: number): EnvironmentError {
  const size = formatBytes(logBytes)
  return new EnvironmentError(
    'NODE_LOG_FULL',
    `${node} has printed ${size}, the most that the log of a node may have`,
    {
      hint: `${LIMIT_OPTIONS.logBytes} allows more. The end of the log shows what fills it.`,
      facts: { node, logBytes },
    },
  )
}
