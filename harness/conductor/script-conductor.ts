/**
 * Runs the script of a directed scenario. It executes each command and resumes the script with the result, gives every
 * op its index and time, validates every completion, and enforces the attempt's deadline. script-faults.ts handles the
 * faults. Every operation has its own process, so operations in progress never block the script.
 */

import type { ClientRequest, Completion } from '../contracts/client.ts'
import { NotReached, type Script, type ScriptAnswer, type ScriptCommand } from '../contracts/script.ts'
import { type Call, type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import { invariant, PluginError } from '../core/errors.ts'
import type { ClientOp, FaultOp, Op, PhaseOp, RunPhase } from '../core/history/op.ts'
import { type OpSchema, schemaProblem } from '../core/history/op-schema.ts'
import { waitFor } from './script-conditions.ts'
import { ScriptFaults } from './script-faults.ts'

/** The default probe: a node is ready when it answers this request. */
const READY_REQUEST: ClientRequest = { f: 'read', key: 'ready', value: null }

export type ScriptSetting = {
  readonly runtime: ScriptRuntime
  readonly schema: OpSchema
  readonly record: (op: Op) => void
  /** The total time for all scripts of this conductor, so that no script can block an attempt forever. */
  readonly deadlineMs: number
  /** The request that a node must answer to count as ready. The default is a read of a register. */
  readonly ready?: ClientRequest
}

type Operation = Call & {
  readonly process: number
  wait?: ReturnType<ScriptRuntime['invoke']>
  completion?: Completion
}

export class ScriptConductor {
  readonly #setting: ScriptSetting
  readonly #endNs: number
  readonly faults: ScriptFaults
  /** The operations, keyed by the index of their invocation. */
  readonly #operations = new Map<number, Operation>()
  readonly #breaches: string[] = []
  #index = 0

  constructor(setting: ScriptSetting) {
    const { runtime, deadlineMs } = setting
    this.#setting = setting
    this.#endNs = runtime.nowNs() + deadlineMs * 1e6
    this.faults = new ScriptFaults(runtime.cluster, (f, value) =>
      this.#write<FaultOp>({ process: 'nemesis', type: 'info', f, value }),
    )
  }

  /** The descriptions of all contract breaches by clients, in order. */
  get breaches(): readonly string[] {
    return this.#breaches
  }

  phase(phase: RunPhase): void {
    this.#write<PhaseOp>({ process: 'nemesis', type: 'info', f: 'phase', value: { phase } })
  }

  /**
   * Runs a script to its end. Several scripts may run one after another. Throws NotReached if the script gives up or
   * the time is up, and PluginError if the script or a client breaks its contract. Errors of the script and the runtime
   * pass through.
   */
  *run(script: Script): Steps<void> {
    const { runtime, deadlineMs } = this.#setting
    let answer: ScriptAnswer = { timeNs: runtime.nowNs() }
    for (;;) {
      const { done, value: command } = script.next(answer)
      if (done === true) return
      if (runtime.nowNs() > this.#endNs) throw new NotReached(`the script took more than ${deadlineMs} ms`)
      const result = yield* this.#carryOut(command)
      answer = { ...result, timeNs: runtime.nowNs() }
    }
  }

  /** Throws PluginError CLIENT_BREACH if a client broke its contract. */
  assertNoBreach(): void {
    if (this.#breaches.length === 0) return
    throw new PluginError('CLIENT_BREACH', `the client broke its contract: ${this.#breaches[0]}`, {
      hint: 'Each breach was recorded as info. Contract: harness/contracts/client.ts and the op schema of scripts.',
      facts: { breaches: this.#breaches },
    })
  }

  *#carryOut(command: ScriptCommand): Steps<Omit<ScriptAnswer, 'timeNs'>> {
    const { runtime, ready = READY_REQUEST } = this.#setting
    switch (command.do) {
      case 'begin':
        return { operation: this.#begin(command) }
      case 'await':
        return { completion: yield* this.#await(command.operation) }
      case 'wait-for': {
        const endNs = Math.min(runtime.nowNs() + command.deadlineMs * 1e6, this.#endNs)
        return yield* waitFor(command.condition, endNs, runtime, ready)
      }
      case 'status':
        return { statuses: (yield* settled(runtime.cluster.status?.())) ?? [] }
      case 'sleep':
        yield* settled(runtime.sleep(command.ms))
        return {}
      default:
        return yield* this.faults.carryOut(command)
    }
  }

  /** Starts an operation and returns the index of its invocation. */
  #begin(call: Call): number {
    const { f, value } = call.request
    const problem = schemaProblem(this.#setting.schema, f, 'invoke', value)
    if (problem !== undefined)
      throw new PluginError('SCRIPT_BREACH', `a script asked for what cannot be done: ${problem}`, {
        hint: 'Contract: harness/contracts/script.ts, and the op schema of scripts.',
        facts: { breaches: [problem] },
      })
    const operation: Operation = { ...call, process: this.#operations.size }
    const index = this.#writeClient(operation, { type: 'invoke', value })
    this.#operations.set(index, operation)
    operation.wait = this.#setting.runtime.invoke(call, (completion) => this.#complete(index, operation, completion))
    return index
  }

  *#await(index: number): Steps<Completion> {
    const operation = this.#operations.get(index)
    if (operation?.completion === undefined) yield* settled(operation?.wait?.())
    const completion = operation?.completion
    invariant(completion !== undefined, 'a runtime waits until the operation is completed', { operation: index })
    return completion
  }

  /**
   * Validates and records the completion of an operation. A second completion of the same operation is noted as a
   * breach of the client's contract and otherwise ignored.
   */
  #complete(index: number, operation: Operation, completion: Completion): void {
    if (operation.completion !== undefined) {
      this.#breaches.push(`operation ${index}: completion (${completion.type}) of what is not open`)
      return
    }
    const { request } = operation
    const judged = this.#judge(index, request, completion)
    operation.completion = judged
    this.#writeClient(operation, judged.type === 'ok' ? judged : { ...judged, value: request.value })
  }

  #judge(index: number, { f, value }: ClientRequest, completion: Completion): Completion {
    const problem =
      completion.type === 'ok' ? schemaProblem(this.#setting.schema, f, 'ok', completion.value) : undefined
    if (problem === undefined) return completion
    this.#breaches.push(`operation ${index}, ${f}: ${problem}`)
    return { type: 'info', value, error: { code: 'contract-breach', message: problem } }
  }

  #writeClient(
    { process, node, request }: Operation,
    { type, value, error }: Pick<ClientOp, 'type' | 'value' | 'error'>,
  ) {
    const { f, key } = request
    return this.#write<ClientOp>({
      process,
      type,
      f,
      value,
      ...(key === undefined ? {} : { key }),
      node,
      ...(error === undefined ? {} : { error }),
    })
  }

  /** Records an op and returns its index in the history. */
  #write<Recorded extends Op>(op: Omit<Recorded, 'index' | 'time'>): number {
    const index = this.#index++
    this.#setting.record({ index, time: this.#setting.runtime.nowNs(), ...op } as unknown as Op)
    return index
  }
}
