/**
 * Talks to a running `ordeal-clock`. helpers/links/ordeal-clock.c documents the commands. On a busy machine, a step of a strobe or a drift
 * may come late or be skipped. Where the kernel forbids forced writes, each change briefly stops a thread, whose `epoll_wait` may return EINTR.
 */
import type { Duplex } from 'node:stream'
import { until } from '../../../contracts/until.ts'
import { offsetAt, rateOf, type SkewSince } from '../../../core/faults/wall-skew.ts'
import { ExecSession } from '../kept-exec.ts'
import { planPatch } from './patch.ts'

export type ClockReading = { readonly offsetUs: number; readonly ratePpm: number }
type Clocks = {
  readonly wall: ClockReading
  readonly monotonic: { readonly jumpedUs: number; readonly ratePpm: number }
}
/** The clock readings of a server's processes at the engine's time `nowUs`, and the errors of the processes that could not be read. */
export type Readings = {
  readonly nowUs: number
  readonly clocks: readonly Clocks[]
  readonly failures: readonly string[]
}
type Answer = { readonly nowUs: number; readonly processes: readonly (Clocks | { pid: number; error: string })[] }

const FORBIDDEN =
  'may not be traced: a debugger has it, or seccomp, a security module or kernel.yama.ptrace_scope=3 forbids it'
const REASONS: { readonly [errno: string]: string } = {
  EACCES: FORBIDDEN,
  EPERM: FORBIDDEN,
  EINPROGRESS: 'still waits to be traced',
  EIO: 'has a vDSO that the kernel lets nobody change',
  ENOEXEC: 'is a 32-bit program',
  EOPNOTSUPP: 'has a build of musl that ordeal cannot lead to the vDSO of this kernel',
  EEXIST: 'has a vDSO that another tool has changed',
  ETIMEDOUT: 'does not stop for the patch',
}
/** A process that is just starting or ending may fail for a moment, so only a failure that lasts this long counts. */
const SETTLE_MS = 5_000
const POLL_MS = 10

/** All methods reject if the program has ended or does not answer. */
export class ClockProgram {
  hasEnded = false
  readonly #session: ExecSession

  constructor(stream: Duplex) {
    this.#session = new ExecSession(stream, () => {
      this.hasEnded = true
    })
  }

  /** Sends `ordeal-clock` the vDSO patch for its kernel, without changing any process yet. Throws EnvironmentError NO_VDSO. */
  async prepare(): Promise<void> {
    const { vdso } = await this.#ask<{ vdso: string }>('vdso')
    const { stub, hooks } = planPatch(Buffer.from(vdso, 'hex'))
    await this.#ask('patch', ...[stub, ...hooks].flatMap(({ at, bytes }) => [at, bytes.toString('hex')]))
  }

  /** Sets all skews of the wall clock and the rate of the monotonic one, which also jumps by `jumpUs`. */
  set(skews: readonly SkewSince[], ratePpm = 0, jumpUs = 0): Promise<Readings> {
    const steady = skews.map((skew) => (skew.periodUs === 0 ? skew : { ...skew, offsetUs: 0 }))
    const fromUs = Math.max(0, ...skews.map(({ sinceUs }) => sinceUs))
    const strobes = skews.flatMap(({ offsetUs, periodUs, sinceUs }) =>
      periodUs === 0 ? [] : [offsetUs, periodUs, sinceUs],
    )
    return this.#readings('set', ratePpm, jumpUs, offsetAt(steady, fromUs), rateOf(steady), fromUs, ...strobes)
  }

  read(): Promise<Readings> {
    return this.#readings('read')
  }

  /** Waits until the clock functions of every server process are patched. Resolves with the reason if that times out. */
  async whyNotPatched(): Promise<string | undefined> {
    let why = ''
    const isPatched = await until({ withinMs: SETTLE_MS, everyMs: POLL_MS }, async () => {
      const { clocks, failures } = await this.read()
      why = failures.join('; ') || 'no process has the vDSO of the kernel'
      return clocks.length > 0 && failures.length === 0
    })
    return isPatched ? undefined : why
  }

  restore(): Promise<Readings> {
    return this.#readings('restore')
  }

  /** Closes the connection, upon which the program restores the clocks and exits. */
  hangUp(): void {
    this.#session.stop()
  }

  async #readings(name: string, ...words: readonly number[]): Promise<Readings> {
    const { nowUs, processes } = await this.#ask<Answer>(name, ...words)
    const failures = processes.flatMap((each) =>
      'error' in each ? `process ${each.pid} ${REASONS[each.error] ?? `could not be patched (${each.error})`}` : [],
    )
    return { nowUs, clocks: processes.filter((each) => 'wall' in each), failures }
  }

  async #ask<Result>(name: string, ...words: readonly (string | number)[]): Promise<Result> {
    const line = [name, ...words].join(' ')
    const answer = await this.#session.send({
      line,
      name,
      takes: ({ text }) => text.startsWith('{'),
      isLast: () => true,
    })
    if (answer instanceof Error) throw answer
    return JSON.parse(answer.join('')) as Result
  }
}
