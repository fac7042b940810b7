/**
 * Waits until every node answers a real client call. It works for any runtime, because the caller supplies the probes.
 */
import type { NodeAddress } from '../contracts/container-system.ts'
import { EnvironmentError, messageOf, PluginError } from '../core/errors.ts'

export type ReadinessQuestions = {
  /** Resolves if the node answers, and otherwise rejects or hangs. */
  readonly answers: (node: NodeAddress, deadlineMs: number) => Promise<void>
  /** Rejects if the node has died, so that waiting for it is pointless. */
  readonly checkAlive?: (node: NodeAddress) => Promise<void>
  /** Returns the last log lines of a node that did not become ready, for the error message. */
  readonly lastLines: (node: NodeAddress) => Promise<readonly string[]>
}

export type ReadinessOptions = {
  readonly deadlineMs: number
  readonly signal?: AbortSignal | undefined
  readonly intervalMs?: number
  readonly nowMs?: () => number
  /** Receives, every few seconds, the last error of each node that is not ready. */
  readonly onProgress?: ((text: string) => void) | undefined
}

const INTERVAL_MS = 100
/**
 * The timeout of one readiness probe. It allows a slow answer, but keeps a hanging probe from using up the deadline.
 */
const QUESTION_MS = 2_000
const REPORT_EVERY_MS = 5_000

/**
 * Resolves when all nodes are ready. Rejects with EnvironmentError NOT_READY after the deadline. It rejects earlier
 * with the error of `checkAlive`, a PluginError from a probe, or the signal's reason.
 */
export async function awaitReady(
  nodes: readonly NodeAddress[],
  questions: ReadinessQuestions,
  options: ReadinessOptions,
): Promise<void> {
  const giveUp = new AbortController()
  const signal = options.signal === undefined ? giveUp.signal : AbortSignal.any([giveUp.signal, options.signal])
  const nowMs = options.nowMs ?? (() => performance.now())
  const start = nowMs()
  const awaitNode = async (node: NodeAddress): Promise<void> => {
    let answer = 'nothing was asked'
    let reportedMs = start
    for (;;) {
      signal.throwIfAborted()
      const leftMs = options.deadlineMs - (nowMs() - start)
      if (leftMs <= 0) throw await notReady(node, answer, questions, options.deadlineMs)
      const questionMs = Math.min(QUESTION_MS, leftMs)
      try {
        await within(questionMs, questions.answers(node, questionMs))
        return
      } catch (error) {
        if (error instanceof PluginError) throw error // Do not retry after a plugin's bug, which waiting cannot fix.
        answer = messageOf(error)
      }
      if (nowMs() - reportedMs >= REPORT_EVERY_MS) {
        reportedMs = nowMs()
        options.onProgress?.(`${node.name} is not ready: ${answer}`)
      }
      await questions.checkAlive?.(node)
      await pause(options.intervalMs ?? INTERVAL_MS)
    }
  }
  try {
    await Promise.all(nodes.map(awaitNode))
  } finally {
    giveUp.abort()
  }
}

async function notReady(
  node: NodeAddress,
  answer: string,
  questions: ReadinessQuestions,
  deadlineMs: number,
): Promise<EnvironmentError> {
  const lines = await questions.lastLines(node).catch((error) => [`(no log: ${messageOf(error)})`])
  const message = `node ${node.name} was not ready within ${deadlineMs} ms (its last answer: ${answer})`
  return new EnvironmentError('NOT_READY', [message, ...lines.map((line) => `  ${line}`)].join('\n'), {
    hint:
      lines.length === 0
        ? 'Check the address, the port and the client. `ordeal client-check` tries a client by itself.'
        : 'The lines above are the last of its log. A busy machine needs fewer nodes.',
    facts: { node: node.name, deadlineMs, answer, lines },
  })
}

/** Waits for the answer, but rejects after `timeMs`. A late answer is ignored. */
async function within(timeMs: number, answer: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no answer in ${Math.round(timeMs)} ms`)), timeMs)
  })
  try {
    await Promise.race([answer, late])
  } finally {
    clearTimeout(timer)
  }
}

function pause(timeMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, timeMs))
}
