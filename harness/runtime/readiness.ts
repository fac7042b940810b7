/**
 * Waits until every node answers a real client call. It works for any runtime, because the caller supplies the probes.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { ClusterLayout, ContainerSystem, NodeAddress } from '../contracts/container-system.ts'
import { until } from '../contracts/until.ts'
import { within } from '../contracts/within.ts'
import { parseDurationMs } from '../core/duration.ts'
import { EnvironmentError, messageOf, PluginError, UsageError } from '../core/errors.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import { mostTelling } from './leader/refusing-followers.ts'
import { ReadyTimeout } from './ready-timeout.ts'

export type ReadinessQuestions = {
  /** Resolves if the node answers, and otherwise rejects or hangs. */
  readonly answers: (node: NodeAddress, deadlineMs: number) => Promise<void>
  /** Rejects if the node has died, so that waiting for it is pointless. */
  readonly checkAlive?: (node: NodeAddress) => Promise<void>
  /** Returns the last log lines of a node. They show its progress, and go into the error message. */
  readonly lastLines: (node: NodeAddress) => Promise<readonly string[]>
}

export type ReadinessOptions = {
  /** The time that the nodes get without any progress in their logs. */
  readonly deadlineMs: number
  /** The total time that the nodes get to become ready. It overrides --ready-limit. */
  readonly limitMs?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly intervalMs?: number
  readonly nowMs?: () => number
  /** Receives, every few seconds, the last error of each node that is not ready, or the names of those that do not listen yet. */
  readonly onProgress?: ((text: string) => void) | undefined
}

const INTERVAL_MS = 100
/**
 * The timeout of one readiness probe. It is short at first, so that a hanging probe does not hide a node that has become
 * ready. It grows with the wait, because on a busy machine every answer may be slow.
 */
const QUESTION_MS = { first: 2_000, longest: 10_000 }
const REPORT_EVERY_MS = 5_000
/** Every server refuses connections while it starts, so the progress line does not show that as an error. */
const REFUSED = /ECONNREFUSED|connection (refused|to \S+ failed)/i
const TIMED_OUT = /no answer|time.?out|timed out|deadline|aborted|within \d+ ms/i
const DEFAULT_LIMIT_MS = 600_000

/** Within `run`, this limit replaces the variable, which all clusters of a process share. */
export const ownReadyLimitMs: AsyncLocalStorage<number | undefined> = new AsyncLocalStorage()

/** Returns the longest wait for nodes whose logs show progress. `--ready-limit` sets it through ORDEAL_READY_LIMIT. */
export function readyLimitMs(defaultMs = DEFAULT_LIMIT_MS): number {
  const text = process.env['ORDEAL_READY_LIMIT']?.trim() ?? ''
  const limitMs = ownReadyLimitMs.getStore() ?? (text === '' ? defaultMs : parseDurationMs(text))
  if (limitMs !== undefined) return limitMs
  throw new UsageError(
    'BAD_OPTION',
    `--ready-limit (ORDEAL_READY_LIMIT) is '${text}': expected a time such as 90s or 20m`,
  )
}

/**
 * Starts the timeout for these nodes to become ready. Raising --ready-limit above its default also extends, by the same factor,
 * the time allowed without progress in their logs. One option thus suffices for a server that starts slowly and silently.
 */
export function readyTimeoutWith(
  nodes: readonly NodeAddress[],
  { lastLines }: Pick<ReadinessQuestions, 'lastLines'>,
  { deadlineMs, limitMs, nowMs = () => performance.now() }: Pick<ReadinessOptions, 'deadlineMs' | 'limitMs' | 'nowMs'>,
): ReadyTimeout {
  return new ReadyTimeout({
    quietMs: deadlineMs * Math.max(1, limitMs === undefined ? readyLimitMs() / DEFAULT_LIMIT_MS : 1),
    limitMs: limitMs ?? readyLimitMs(Math.max(deadlineMs, DEFAULT_LIMIT_MS)),
    logs: () => Promise.all(nodes.map(lastLines)),
    nowMs,
  })
}

/**
 * Resolves when all nodes are ready. Rejects with EnvironmentError NOT_READY when their logs have shown no progress for
 * `deadlineMs`, or when the overall time limit is over. It rejects earlier with the error of `checkAlive`, a
 * PluginError from a readiness probe, or the signal's reason.
 */
export async function awaitReady(
  nodes: readonly NodeAddress[],
  questions: ReadinessQuestions,
  options: ReadinessOptions,
): Promise<void> {
  const giveUp = new AbortController()
  const signal = options.signal === undefined ? giveUp.signal : AbortSignal.any([giveUp.signal, options.signal])
  const readyTimeout = readyTimeoutWith(nodes, questions, options)
  const answers = new Map<string, string>()
  const awaitNode = async (node: NodeAddress): Promise<void> => {
    let answer = 'nothing was asked'
    let reportedMs = 0
    // The deadline is that of `readyTimeout`, since it moves with the nodes' progress.
    await until({ withinMs: Infinity, everyMs: options.intervalMs ?? INTERVAL_MS, signal }, async () => {
      const leftMs = await readyTimeout.leftMs()
      if (leftMs <= 0) {
        const telling = nodes.find(({ name }) => name === mostTelling(answers)) ?? node
        throw await notReady(
          telling,
          answers.get(telling.name) ?? answer,
          questions,
          Math.round(readyTimeout.allowedMs),
        )
      }
      const grownMs = Math.max(QUESTION_MS.first, readyTimeout.waitedMs / 10)
      const questionMs = Math.ceil(Math.min(grownMs, QUESTION_MS.longest, leftMs))
      try {
        await awaitAnswer(questionMs, questions.answers(node, questionMs))
        answers.delete(node.name)
        return true
      } catch (error) {
        if (error instanceof PluginError) throw error // Do not retry after a plugin's bug, which waiting cannot fix.
        // Near the deadline a readiness check gets very little time, so its timeout must not replace the node's earlier error.
        if (questionMs >= QUESTION_MS.first || !answers.has(node.name) || !TIMED_OUT.test(messageOf(error)))
          answer = hideSecrets(messageOf(error))
        answers.set(node.name, answer)
      }
      if (readyTimeout.waitedMs - reportedMs >= REPORT_EVERY_MS) {
        reportedMs = readyTimeout.waitedMs
        options.onProgress?.(progressText(node.name, answers))
      }
      await questions.checkAlive?.(node)
      return false
    })
  }
  try {
    await Promise.all(nodes.map(awaitNode))
  } finally {
    giveUp.abort()
  }
}

/** Probes one node once, and rejects unless it answers. */
export function askOnce(node: NodeAddress, answers: ReadinessQuestions['answers']): Promise<void> {
  return awaitAnswer(QUESTION_MS.first, answers(node, QUESTION_MS.first))
}

/** `answers` has the last error of each node that is not ready. */
function progressText(node: string, answers: ReadonlyMap<string, string>): string {
  const refusing = [...answers].flatMap(([name, answer]) => (REFUSED.test(answer) ? name : [])).sort()
  return refusing.includes(node)
    ? `waiting for ${refusing.join(', ')} to accept connections`
    : `${node} is not ready: ${answers.get(node)}`
}

/**
 * Wraps the system's readiness probe so that it first runs the cluster's `setup`. A setup that fails, perhaps because a
 * server does not listen yet, is then retried like any failed probe. It never runs twice at once.
 */
export function withSetup<System extends Pick<ContainerSystem, 'ready' | 'setup'>>(
  system: System,
  layout: ClusterLayout,
): System {
  if (system.setup === undefined) return system
  let attempt: Promise<void> | undefined
  const ready: ContainerSystem['ready'] = async (node, deadlineMs) => {
    attempt ??= system.setup?.(layout).catch((cause: unknown) => {
      attempt = undefined
      throw new Error(`setup failed: ${messageOf(cause)}`, { cause })
    })
    await attempt
    await system.ready(node, deadlineMs)
  }
  return { ...system, ready }
}

async function notReady(
  node: NodeAddress,
  answer: string,
  questions: ReadinessQuestions,
  deadlineMs: number,
): Promise<EnvironmentError> {
  const lines = await questions.lastLines(node).catch((error) => [`(no log: ${messageOf(error)})`])
  const message = `node ${node.name} was not ready within ${deadlineMs} ms (its last answer: ${answer})`
  const advice =
    lines.length === 0
      ? 'Check the address, the port and the client. `ordeal client-check` tries a client by itself.'
      : 'The lines above are the last of its log.'
  return new EnvironmentError('NOT_READY', [message, ...lines.map((line) => `  ${line}`)].join('\n'), {
    hint: `${advice}\nIf the node is only slow, give it more time, for example with --ready-limit 30m, or with readyLimit in cluster().`,
    facts: { node: node.name, deadlineMs, answer, lines },
  })
}

/** Waits for the answer, but rejects after `timeMs`. A late answer is ignored. */
async function awaitAnswer(timeMs: number, answer: Promise<void>): Promise<void> {
  if ((await within(timeMs, answer, 'late')) === 'late') throw new Error(`no answer in ${Math.round(timeMs)} ms`)
}
