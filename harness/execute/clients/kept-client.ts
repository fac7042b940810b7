/**
 * Wraps a client that lives for the whole run, and finds out whether it works again once the cluster has recovered.
 *
 * A client that keeps failing may only have a broken server. So about once a second, one of its requests goes to a control
 * instead: a new client that has seen no fault. Only the time between two successes of the control counts against the client.
 */
import { type AsyncClient, CLIENT_DIED, type ClientRequest, type Completion } from '../../contracts/client.ts'
import { closeClient } from '../../contracts/close-client.ts'
import type { ClientState } from '../../core/results/client-record.ts'

const CONTROL_INTERVAL_MS = 1_000
/** These functions remove the element that they return, and answer null if they find none. */
const TAKES = ['dequeue', 'pop']

export type Keeping = {
  /** The client is stuck once the control has worked for this long without it. */
  readonly limitMs: number
  /** Returns the time since the cluster recovered, or undefined before that. */
  sinceRecoveryMs(): number | undefined
  openControl(): AsyncClient
}

/** Each function is followed by itself, since a client that can no longer send may still read. */
export type FunctionTrial = {
  readonly f: string
  state: 'worked' | 'waiting' | 'recovered' | 'stuck'
  /** The client got this many requests after the recovery. */
  requests: number
  lastError?: string | undefined
  /** The client's last answer was ok with no element. A consumer that has lost its subscription answers so too. */
  isEmpty?: boolean
  /** The control's next turn. It is set by a request to the client, so that the two alternate. */
  controlDueMs?: number | undefined
  /** The time of the control's last answer, if that was a success. */
  controlOkMs?: number | undefined
  brokenMs: number
}

export class KeptClient implements AsyncClient {
  /** This many requests still lack an answer, of those that the client got before it worked again. */
  unanswered = 0
  readonly #client: AsyncClient
  readonly #keeping: Keeping
  readonly #trials = new Map<string, FunctionTrial>()
  #control: AsyncClient | undefined
  readonly #closing: Promise<void>[] = []
  #isControlBusy = false
  #hasCrashed = false

  constructor(client: AsyncClient, keeping: Keeping) {
    this.#client = client
    this.#keeping = keeping
  }

  /** The function that is stuck, or else one that has not succeeded since the recovery. */
  get failing(): FunctionTrial | undefined {
    const trials = [...this.#trials.values()]
    // A workload may call a function only at its start. If that call worked, the function is trusted once the limit has passed.
    const isEarly = (this.#keeping.sinceRecoveryMs() ?? 0) < this.#keeping.limitMs
    return (
      trials.find(({ state }) => state === 'stuck') ??
      trials.find(({ state }) => state === 'waiting' || (state === 'worked' && isEarly))
    )
  }

  get state(): ClientState {
    if (this.#hasCrashed) return 'crashed'
    const { failing } = this
    if (failing === undefined) return 'recovered'
    return failing.state === 'stuck' ? 'stuck' : 'undecided'
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const { f, value } = request
    if (this.#hasCrashed)
      return { type: 'fail', value, error: { code: CLIENT_DIED, message: 'not sent, because the client has crashed' } }
    const trial = this.#trials.get(f) ?? { f, state: 'waiting', requests: 0, brokenMs: 0 }
    this.#trials.set(f, trial)
    if (trial.state === 'worked') trial.state = 'waiting'
    const nowMs = this.#keeping.sinceRecoveryMs()
    // An idle control could hold prefetched messages, which the final reads would then miss.
    if (nowMs === undefined && !this.#isControlBusy) this.#closeControl()
    if (nowMs !== undefined && trial.state === 'waiting') {
      if (nowMs >= (trial.controlDueMs ?? Infinity) && !this.#isControlBusy)
        return this.#askControl(trial, request, deadlineMs)
      trial.controlDueMs ??= nowMs + CONTROL_INTERVAL_MS
      trial.requests += 1
    }
    const isOwed = trial.state !== 'recovered'
    if (isOwed) this.unanswered += 1
    // This waits beyond the deadline, so a late success counts.
    const completion = await this.#client.invoke(request, deadlineMs)
    if (isOwed) this.unanswered -= 1
    this.#note(trial, completion, nowMs !== undefined)
    const isSuspect =
      trial.state === 'stuck' || (trial.state === 'waiting' && nowMs === undefined && trial.brokenMs > 0)
    if (!isSuspect || !tookNothing(f, completion)) return completion
    // Checkers would conclude from this answer that the remaining messages are lost.
    const message = 'the client answered null, but it has received nothing since the recovery, while a control has'
    return { type: 'fail', value, error: { code: 'NOT_RECEIVING', message } }
  }

  async close(): Promise<void> {
    await Promise.all([this.#client.close(), this.#control?.close(), ...this.#closing])
  }

  #closeControl(): void {
    if (this.#control !== undefined) this.#closing.push(closeClient(this.#control))
    this.#control = undefined
  }

  #note(trial: FunctionTrial, completion: Completion, isAfterRecovery: boolean): void {
    const { type, error } = completion
    if (error?.code === CLIENT_DIED) this.#hasCrashed = true
    if (trial.state !== 'waiting') return
    trial.isEmpty = tookNothing(trial.f, completion)
    if (type !== 'ok' || trial.isEmpty) trial.lastError = error?.message
    else if (isAfterRecovery) trial.state = 'recovered'
    else {
      // A client that is still working through older requests is slow, and not stuck.
      trial.brokenMs = 0
      trial.lastError = undefined
      if (trial.requests === 0) trial.state = 'worked'
    }
  }

  /**
   * The history gets an unknown outcome, because the answer belongs to another session than the client's. A dequeue or pop keeps
   * its outcome, since the element that it took would otherwise be missing.
   */
  async #askControl(trial: FunctionTrial, request: ClientRequest, deadlineMs: number): Promise<Completion> {
    this.#control ??= this.#keeping.openControl()
    this.#isControlBusy = true
    const answer = await this.#control.invoke(request, deadlineMs)
    const { type } = answer
    const hasWorked = type === 'ok' && !tookNothing(trial.f, answer)
    const nowMs = this.#keeping.sinceRecoveryMs() ?? 0
    if (hasWorked) trial.brokenMs += nowMs - (trial.controlOkMs ?? nowMs)
    if (type !== 'ok') this.#closeControl()
    this.#isControlBusy = false
    trial.controlDueMs = undefined
    trial.controlOkMs = hasWorked ? nowMs : undefined
    if (trial.state === 'waiting' && trial.brokenMs >= this.#keeping.limitMs) trial.state = 'stuck'
    const isTake = TAKES.includes(trial.f)
    if (isTake && type === 'ok') return answer
    const message = `a control got this request in place of the client, and answered ${type}`
    return { type: isTake ? type : 'info', value: request.value, error: { code: 'CONTROL', message } }
  }
}

function tookNothing(f: string, { type, value }: Completion): boolean {
  return TAKES.includes(f) && type === 'ok' && value === null
}
