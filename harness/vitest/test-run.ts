/**
 * These helpers surround the run in a vitest test. They skip the test without an engine, get its images, limit its time,
 * and wait until the cluster is removed.
 */

import type { TestContext } from 'vitest'
import { isLocal, type System } from '../contracts/system.ts'
import { DEFAULTS, overtimeMs, RECOVERY_MS } from '../core/defaults.ts'
import { TIMER_MAX_MS } from '../core/duration.ts'
import { EnvironmentError } from '../core/errors.ts'
import { EVENTUALLY, effectRulesOf } from '../core/eventually.ts'
import { unknownName } from '../core/nearest.ts'
import { duration } from '../core/option-values.ts'
import { PATIENCE_MS, silenceMsOf } from '../core/silence.ts'
import { visible } from '../core/visible.ts'
import type { Observer } from '../execute/observer.ts'
import { pasteable } from '../execute/pasteable.ts'
import { inLines } from '../runtime/start.ts'
import type { CellOptions } from '../suite/cell-options.ts'
import type { CellRunner } from '../suite/runner-contract.ts'

export const SEED = 1
export const FAILURE_NAME = 'ScenarioFailure'

const DEMANDS = ['required', 'optional']
const HOW_TO_SKIP = 'To skip the tests that need an engine, set ORDEAL_CONTAINERS=optional.'

const REMOVAL_MS = 120_000
/** A test gets this much extra time for starting and removing the cluster, the final reads and the check. */
const AROUND_MS = 180_000
/**
 * The test timeout for one attempt of a scenario variant. It leaves room for containers, and for retries if the
 * scenario fails to force its situation.
 */
const ATTEMPT_MS = 600_000

/** Ordeal may wait for the recovery time this often. A standstill uses up such a wait, and must still end with a verdict. */
const WAITS = {
  /** An attempt has up to five tries, with three waits each. */
  attempt: 15,
  /** Each step of the closing phase has its own wait, and so has each node's turn as the leader. */
  closing: 10,
  node: 2,
  /** A requested fault may come after `time`, and so may its two spares. */
  request: 3,
  /** This is for a run that lasts until its plans end, since each of their triggers may wait a long time. */
  plans: 60,
}

/** Returns the test's timeout. It takes the planned run's `length`, because a fault plan may set a length that the options lack. */
export function timeoutOf(
  { scenario, time = DEFAULTS.time, workload, settings, recoveryTime }: CellOptions,
  length?: CellRunner['length'],
  forms = 1,
): number {
  const recoveryMs = Math.max(RECOVERY_MS, recoveryTime ? duration('recovery-time', recoveryTime) : 0)
  if (scenario) return forms * (ATTEMPT_MS + WAITS.attempt * recoveryMs)
  const { timeMs = duration('time', time), nodes = 0, nemeses = [], untilPlansEnd } = length ?? {}
  const { quietMs = 0, watchMs = 0, withinMs = 0 } = workload === EVENTUALLY ? effectRulesOf(settings) : {}
  const waits = WAITS.closing + WAITS.node * nodes + WAITS.request * nemeses.length + (untilPlansEnd ? WAITS.plans : 0)
  const silenceMs = silenceMsOf(length?.settings) ?? 0
  // Both the final reads and the search for late writes may wait out a silence.
  const readingMs = 2 * (PATIENCE_MS + (silenceMs === Infinity ? 0 : silenceMs))
  return (
    timeMs + overtimeMs(timeMs) + waits * Math.max(recoveryMs, quietMs + watchMs + withinMs) + readingMs + AROUND_MS
  )
}

/** Throws UsageError BAD_OPTION for an invalid time, so that it is reported before any test runs. */
export function checkTime({ time }: CellOptions): void {
  if (time !== undefined) duration('time', time)
}

/** Skips the test if the system needs a container engine and there is none. Where an engine is required, it rejects instead. */
export async function skipWithoutEngine(system: System, skip: (why: string) => void): Promise<void> {
  if (system.runtime !== 'containers' || isLocal(system)) return
  const isRequired = isEngineRequired()
  const { connectEngine } = await import('../runtime/docker/engine/engine.ts')
  try {
    await connectEngine()
  } catch (error) {
    if (!(error instanceof EnvironmentError) || error.code !== 'NO_ENGINE') throw error
    if (isRequired)
      throw new EnvironmentError(error.code, error.message, { hint: [error.hint ?? [], HOW_TO_SKIP].flat().join('\n') })
    // Vitest's default reporter only counts skipped tests.
    printLine(
      `warning: a test of ${system.name} is skipped: ${error.message}. With ORDEAL_CONTAINERS=required it fails instead.`,
    )
    skip(`${error.message} (npx ordeal doctor tells more)`)
  }
}

/** CI requires an engine by default, because a job that has lost its engine would otherwise pass without having tested anything. */
function isEngineRequired(): boolean {
  const demand = process.env['ORDEAL_CONTAINERS']
  if (!demand) return !['', '0', 'false'].includes(process.env['CI']?.toLowerCase() ?? '')
  if (!DEMANDS.includes(demand)) throw unknownName('BAD_OPTION', 'value of ORDEAL_CONTAINERS', demand, DEMANDS)
  return demand === 'required'
}

/**
 * Every test is declared without a timeout, because vitest would count the minutes in which an image is pulled or
 * built. `runInTest` starts the clock afterwards.
 */
export const NO_TIMEOUT = 0

type TestRun<Result> = {
  readonly timeoutMs: number
  readonly getImages: (observer: Observer) => Promise<unknown>
  readonly run: (observer: Observer) => Promise<Result>
}

/** Gets the images without a time limit, and then runs within `timeoutMs`. */
export async function runInTest<Result>(
  { signal, onTestFinished }: Pick<TestContext, 'signal' | 'onTestFinished'>,
  { timeoutMs, getImages, run }: TestRun<Result>,
): Promise<Result> {
  await getImages(inLines(printLine, signal))
  const timeUp = AbortSignal.timeout(Math.min(timeoutMs, TIMER_MAX_MS))
  const timedOut = Promise.withResolvers<never>()
  const reject = () => timedOut.reject(new Error(`Test timed out in ${timeoutMs}ms.`))
  timeUp.addEventListener('abort', reject)
  const running = run(observerOfTest(AbortSignal.any([signal, timeUp])))
  // Vitest must wait until the cluster is removed. Otherwise a test that timed out would move on at once.
  onTestFinished(() => running.then(nothing, nothing), REMOVAL_MS)
  return Promise.race([timedOut.promise, running]).finally(() => timeUp.removeEventListener('abort', reject))
}

function nothing(): void {}

export function failure(message: string): Error {
  return Object.assign(new Error(message), { name: FAILURE_NAME })
}

/** Returns the abort signal for a run inside a test, and a callback that prints its warnings to stderr. */
export function observerOfTest(signal: AbortSignal): Observer {
  return { signal, onMessage: printLine }
}

/** Escapes the control characters of the line, because it may quote the system under test. */
export function printLine(line: string): void {
  process.stderr.write(`${visible(line)}\n`)
}

export function printRisks(lines: readonly string[] = []): void {
  for (const line of lines) printLine(pasteable(`warning: ${line}`))
}
