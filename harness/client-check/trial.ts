/**
 * A trial runs one operation of a fresh client under one failure mode, and then checks that the client works again. It
 * takes at most the deadline plus about 3 s. Trials share nothing but the server.
 */
import type { CheckedFunction } from '../contracts/checked-client.ts'
import type { AsyncClient } from '../contracts/client.ts'
import { closeClient } from '../contracts/close-client.ts'
import { sleep, until } from '../contracts/until.ts'
import { UsageError } from '../core/errors.ts'
import { ask, type TimedAnswer } from './ask.ts'
import { LossyProxy } from './lossy-proxy.ts'
import { LATE_MS, type Mode, USABLE_WITHIN_MS } from './modes.ts'
import type { Observation } from './observation.ts'
import { effectsOf, freshKey, prepare, type TestedClient } from './subject.ts'
import { isWrong, POLL_MS, type Trial, type TrialSetting } from './trial-parts.ts'

/** A client gets this much time to notice that its connection is gone. */
const NOTICE_MS = 50

/** Throws UsageError CLIENT_DIED or CLIENT_DOES_NOT_WORK if the client does not work even without a failure. */
export async function tryOnce(
  subject: TestedClient,
  mode: Mode,
  tried: CheckedFunction,
  setting: TrialSetting,
): Promise<Observation> {
  const key = freshKey()
  const proxy = await LossyProxy.open(subject.server)
  let client: AsyncClient | undefined
  try {
    if (mode.client === 'cold') await begin(proxy, mode, tried, key)
    client = await subject.open(proxy.address)
    if (mode.client === 'warm') {
      await warmUp(subject, client, tried, setting.firstOkMs)
      await begin(proxy, mode, tried, key)
    }
    const prepared = await prepare(subject, tried.f, key)
    return await observe({ subject, mode, tried, ...setting, key, prepared, proxy, client })
  } finally {
    if (client !== undefined) await closeClient(client)
    await proxy.close()
  }
}

async function begin(proxy: LossyProxy, mode: Mode, { requests = 1 }: CheckedFunction, key: string): Promise<void> {
  if (mode.does === 'refuse') {
    await proxy.refuse()
    await sleep(NOTICE_MS)
    return
  }
  if (requests === 1 || mode.client === 'cold') proxy.hold(mode.does)
  else proxy.holdFrom(mode.does, key, requests)
}

async function observe(trial: Trial): Promise<Observation> {
  const { mode, tried, deadlineMs, counting, key, prepared, proxy, client } = trial
  const sentBefore = proxy.sentInAll()
  const answering = ask(client, { f: tried.f, key, value: prepared.value }, deadlineMs)
  answering.catch(() => {}) // Avoid an unhandled rejection. The error is thrown where the answer is awaited below.
  const reached = mode.until === 'server-done' ? await serverDone(trial, answering) : true
  if (mode.ends === 'refuse') await proxy.refuse()
  else if (mode.until === 'server-done') proxy.cut()
  const answer = await answering
  if (mode.until === 'late') await sleep(Math.max(0, deadlineMs + LATE_MS - answer.tookMs))
  const sentMeanwhile = difference(proxy.sentInAll(), sentBefore)
  await end(proxy, mode)
  const after = await useAgain(trial)
  return {
    mode: mode.name,
    f: tried.f,
    effect: tried.effect,
    requests: tried.requests ?? 1,
    said: answer.said,
    ...(answer.error !== undefined && { error: answer.error }),
    tookMs: answer.tookMs,
    allowedMs: answer.allowedMs,
    reached,
    sent: counting === 'by-key' ? proxy.sent(key) : sentMeanwhile,
    delivered: counting === 'by-key' ? proxy.delivered(key) : undefined,
    applied: await effectsInTheEnd(trial, answer),
    ...after,
    wrongAnswer: after.wrongAnswer || isWrong(answer, prepared),
  }
}

async function end(proxy: LossyProxy, mode: Mode): Promise<void> {
  if (mode.ends === 'accept' || mode.ends === 'refuse') return proxy.accept()
  if (mode.ends === 'deliver') proxy.release()
  else if (mode.until !== 'server-done') proxy.cut()
}

function difference(now: number | undefined, before: number | undefined): number | undefined {
  return now === undefined || before === undefined ? undefined : now - before
}

/**
 * If the client reported fail for a write that reached the server, a trial waits at most this long to see whether the
 * server applies it.
 */
const SETTLE_MS = 200
/**
 * If the check cannot see in the server's data that the operation was applied, it assumes so once the server has sent a
 * reply and then no more bytes for this long.
 */
const QUIET_MS = 100

/** Waits until the server has executed the operation. Returns false if the client gave up first. */
async function serverDone({ subject, tried, key, proxy }: Trial, answering: Promise<TimedAnswer>): Promise<boolean> {
  let answered = false
  const gaveUp = () => {
    answered = true
  }
  answering.then(gaveUp, gaveUp)
  let isDone = false
  let quietMs = 0
  let bytes = 0
  await until({ withinMs: Infinity, everyMs: POLL_MS }, async () => {
    if (answered) return true
    const effects = await effectsOf(subject, tried, key)
    const held = proxy.answerBytesHeld()
    quietMs = held === bytes ? quietMs + POLL_MS : 0
    bytes = held
    isDone = effects === undefined ? bytes > 0 && quietMs >= QUIET_MS : effects > 0
    return isDone
  })
  return isDone
}

/**
 * Returns how many times the server applied the operation, or undefined if that cannot be seen. If the client reported
 * fail for a write that reached the server, this waits briefly, because the write may still be in progress.
 */
async function effectsInTheEnd(
  { subject, tried, key, proxy }: Trial,
  { said }: TimedAnswer,
): Promise<number | undefined> {
  let effects: number | undefined
  await until({ tries: 1 + SETTLE_MS / POLL_MS, everyMs: POLL_MS }, async () => {
    effects = await effectsOf(subject, tried, key)
    const mayCome = said === 'fail' && effects === 0 && proxy.delivered(key) >= (tried.requests ?? 1)
    return !mayCome
  })
  return effects
}

type After = Pick<Observation, 'usableAfterMs' | 'laterSent' | 'laterApplied' | 'wrongAnswer'>

/**
 * Checks that the client works again after the network failure has ended, by repeating the same type of operation on
 * fresh keys until one returns ok or the time is up. The time spent preparing a key is not charged to the client.
 */
async function useAgain({ subject, tried, deadlineMs, proxy, client }: Trial): Promise<After> {
  let began = performance.now()
  const keys: string[] = []
  let usableAfterMs: number | undefined
  let wrongAnswer = false
  await until({ withinMs: Infinity, everyMs: POLL_MS }, async () => {
    if (performance.now() - began >= USABLE_WITHIN_MS) return true
    const key = freshKey()
    keys.push(key)
    const preparing = performance.now()
    const prepared = await prepare(subject, tried.f, key)
    began += performance.now() - preparing
    const leftMs = Math.ceil(began + USABLE_WITHIN_MS - performance.now())
    const answer = await ask(client, { f: tried.f, key, value: prepared.value }, Math.min(deadlineMs, leftMs))
    wrongAnswer ||= isWrong(answer, prepared)
    if (answer.said === 'ok') usableAfterMs = performance.now() - began
    return answer.said === 'ok'
  })
  const applied = await Promise.all(keys.map((key) => effectsOf(subject, tried, key)))
  return {
    usableAfterMs,
    laterSent: Math.max(0, ...keys.map((key) => proxy.sent(key))),
    laterApplied: Math.max(0, ...applied.map((count) => count ?? 0)),
    wrongAnswer,
  }
}

/** This default limit for the first ok includes the time to connect and to start a client process. */
const FIRST_OK_MS = 10_000

/**
 * Repeats an operation, before any failure is injected, until it returns ok, because a client may need time to connect.
 * Throws UsageError CLIENT_DIED if the client exits, and CLIENT_DOES_NOT_WORK after `firstOkMs`.
 */
async function warmUp(
  subject: TestedClient,
  client: AsyncClient,
  { f }: CheckedFunction,
  firstOkMs: number = FIRST_OK_MS,
): Promise<void> {
  const began = performance.now()
  // A last try at the deadline would have no time, and its timeout would hide the client's own error.
  await until({ withinMs: Infinity, everyMs: POLL_MS }, async () => {
    const key = freshKey()
    const { value } = await prepare(subject, f, key)
    const leftMs = Math.max(1, Math.ceil(began + firstOkMs - performance.now()))
    const { said, error = '' } = await ask(client, { f, key, value }, leftMs)
    if (said === 'ok') return true
    if (said === 'died') {
      const [how, ...stderr] = error.split('\n')
      const hint = stderr.length === 0 ? 'it wrote nothing to stderr' : stderr.join('\n')
      throw new UsageError('CLIENT_DIED', `the client died, though nothing went wrong: ${how}`, { hint })
    }
    if (performance.now() - began > firstOkMs - POLL_MS) {
      const outcome = said === 'nothing' ? 'it never answered' : `it said ${said} ${error}`.trimEnd()
      throw new UsageError(
        'CLIENT_DOES_NOT_WORK',
        `the client did no ${f} in ${firstOkMs / 1000} s, though nothing went wrong: ${outcome}`,
        {
          hint: 'Make the client work against a healthy server. A program must call ORDEAL_TARGET, and flush each answer.',
        },
      )
    }
    return false
  })
}
