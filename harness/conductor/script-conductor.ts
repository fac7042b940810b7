/**
 * Runs the script of a directed scenario, a generator: it does what the script yields, and resumes it with the result. It gives
 * every op its index and time, validates completions, and enforces the deadline. script-verbs.ts runs the plan steps, such as
 * faults, and script-load.ts the workload. Each operation has its own Jepsen process, so none blocks the script.
 */

import type { Host } from '../../nemesis/tasks/ask.ts'
import type { Performed, RecordFault } from '../../nemesis/tasks/sim-host.ts'
import type { ClientRequest, Completion } from '../contracts/client.ts'
import { ANY_CLIENT, NotReached, type Script, type ScriptAnswer, type ScriptCommand } from '../contracts/script.ts'
import { type Call, type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import { EnvironmentError, invariant, PluginError } from '../core/errors.ts'
import type { ClientOp, FaultOp, Op, PhaseOp, RunPhase } from '../core/history/op.ts'
import { type OpSchema, schemaProblem } from '../core/history/op-schema.ts'
import { withClocksAt } from '../core/plan/simulated-clocks.ts'
import { failedAssertion, scenarioThrew } from '../core/plan/users-error.ts'
import { waitFor } from './script-conditions.ts'
import { type LoadProgram, ScriptLoad } from './script-load.ts'
import { ScriptVerbs, StoppedByAssertion, type VerbSetting } from './script-verbs.ts'

/** The default probe: a node is ready when it answers this request. */
const READY_REQUEST: ClientRequest = { f: 'read', key: 'ready', value: null }

/** With a background workload, a script's process ids start at this number, which the workload's ids never reach. */
const FIRST_PROCESS_BESIDE_LOAD = 1_000_000

export type HostingRuntime = ScriptRuntime & { host(record: RecordFault, performed?: Performed): Host }

export type ScriptSetting = VerbSetting & {
  readonly runtime: HostingRuntime
  readonly load?: LoadProgram | undefined
  readonly schema: OpSchema
  readonly record: (op: Op) => void
  readonly performed?: Performed
  /** The total time for all scripts of this conductor, so that no script can block an attempt forever. */
  readonly deadlineMs: number
  /** The request that a node must answer to count as ready. The default is a read of a register. */
  readonly ready?: ClientRequest
  readonly patience?: (() => Omit<ScriptAnswer, 'timeNs'>) | undefined
}

type Operation = Call & {
  readonly process: number
  wait?: ReturnType<ScriptRuntime['invoke']>
  completion?: Completion
}

export class ScriptConductor {
  readonly #setting: ScriptSetting
  readonly #endNs: number
  readonly host: Host
  readonly verbs: ScriptVerbs
  readonly load: ScriptLoad | undefined
  /** The operations, keyed by the index of their invocation. */
  readonly #operations = new Map<number, Operation>()
  readonly #clients = new Map<string, number>()
  /** The descriptions of all contract breaches by clients, in order. */
  readonly #breaches: string[] = []
  #index = 0
  /** This is the leader that the conductor last named to the script. */
  lastLeader: Pick<ScriptAnswer, 'leader' | 'isInferred'> = {}

  constructor(setting: ScriptSetting) {
    const { runtime, deadlineMs, load } = setting
    this.#setting = setting
    this.#endNs = runtime.nowNs() + deadlineMs * 1e6
    const record: RecordFault = (f, value) => this.#write<FaultOp>({ process: 'nemesis', type: 'info', f, value })
    const host = runtime.host(record, setting.performed)
    this.host = host
    this.verbs = new ScriptVerbs(runtime, host, this.#endNs, setting)
    this.load =
      load && new ScriptLoad(load, runtime, host, ({ index: _, time: __, ...op }) => this.#write<ClientOp>(op))
  }

  /** The keys that the scripts' own operations have used so far. */
  get keys(): readonly string[] {
    return [...new Set([...this.#operations.values()].flatMap(({ request }) => request.key ?? []))]
  }

  phase(phase: RunPhase): void {
    this.#write<PhaseOp>({ process: 'nemesis', type: 'info', f: 'phase', value: { phase } })
  }

  /**
   * Runs a script to its end. Several scripts may run one after another. Throws NotReached if the script gives up or
   * the time is up, and PluginError if the script or a client breaks its contract. A failed assertion ends the script
   * with NotReached too. Errors of the runtime pass through. `onSleep` runs before each pause of the script, and may end it by throwing.
   */
  *run(script: Script, onSleep?: () => Steps<void>): Steps<void> {
    const { runtime } = this.#setting
    let answer: ScriptAnswer = { timeNs: runtime.nowNs() }
    for (;;) {
      const { done, value: command } = this.#resume(script, answer)
      if (done === true) return
      if (runtime.nowNs() > this.#endNs) throw this.#tooLong()
      if (command.do === 'sleep' && onSleep !== undefined) yield* onSleep()
      const result = yield* this.#carryOut(command)
      answer = { ...result, timeNs: runtime.nowNs() }
    }
  }

  /** Runs the scenario's own script, and then waits for the steps that it has left in the background. Throws as `run` does. */
  *runWithSteps(script: Script, onSleep?: () => Steps<void>): Steps<void> {
    yield* this.run(script, onSleep)
    yield* this.verbs.join()
    if (!this.verbs.runner.interpreter.background.isIdle) throw this.#tooLong()
    yield* this.verbs.stop()
    this.verbs.assertNoDoubt()
  }

  #resume(script: Script, answer: ScriptAnswer): ReturnType<Script['next']> {
    try {
      return withClocksAt(this.host.isSimulated ? answer.timeNs : undefined, () => script.next(answer))
    } catch (error) {
      if (error instanceof NotReached) throw error
      const assertion = failedAssertion(error, answer.timeNs)
      if (assertion === undefined) throw scenarioThrew(error)
      this.verbs.runner.log.assertions.set(assertion, error)
      throw new StoppedByAssertion()
    }
  }

  #tooLong(): NotReached {
    return new NotReached(`the script took more than ${this.#setting.deadlineMs} ms`)
  }

  /** Throws PluginError CLIENT_BREACH if a client broke its contract. */
  assertNoBreach(): void {
    this.load?.assertNoBreach()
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
      case 'peek': {
        const { completion } = this.#operations.get(command.operation) ?? {}
        return { ...(completion && { completion }) }
      }
      case 'leader': {
        const leader = yield* settled(runtime.cluster.leader?.())
        if (leader === undefined) return {}
        this.lastLeader = { leader, isInferred: runtime.cluster.isLeaderInferred === true }
        return this.lastLeader
      }
      case 'patience':
        return this.#setting.patience?.() ?? {}
      case 'find':
        return yield* this.#find(command.values, command.nodes)
      case 'cut': {
        const operations: number[] = []
        const send = () => operations.push(...(command.calls ?? []).map((call) => this.#begin(call)))
        return { ...(yield* this.verbs.complete(this.verbs.commands.carryOut(command, send))), operations }
      }
      case 'wait-for': {
        const endNs = Math.min(runtime.nowNs() + command.deadlineMs * 1e6, this.#endNs)
        return yield* waitFor(command.condition, endNs, runtime, ready)
      }
      case 'status':
        if (runtime.cluster.terms) return { statuses: [], terms: runtime.cluster.terms() }
        return { statuses: (yield* settled(runtime.cluster.status?.())) ?? [] }
      case 'copy-logs':
        return runtime.copyLogs === undefined ? {} : { logs: yield* settled(runtime.copyLogs(command)) }
      case 'sleep':
        yield* settled(runtime.sleep(command.ms))
        return {}
      case 'step': {
        const outcome = yield* this.verbs.step(command.step)
        if (outcome === undefined) throw this.#tooLong()
        return { outcome }
      }
      default:
        return yield* this.verbs.complete(this.verbs.commands.carryOut(command))
    }
  }

  /** A failed search of the files is returned as an answer rather than thrown, because a script may continue with weaker evidence. */
  *#find(values: readonly (number | string)[], nodes?: readonly string[]): Steps<Pick<ScriptAnswer, 'found' | 'seen'>> {
    const { cluster } = this.#setting.runtime
    const unknown = nodes?.find((node) => !cluster.nodes.includes(node))
    if (unknown !== undefined)
      throw new PluginError('UNKNOWN_NODE', `the cluster has no node '${unknown}'`, {
        hint: `Use one of ${cluster.nodes.join(', ')}.`,
      })
    const search = cluster.findValues?.(values, nodes)
    if (search === undefined) return { seen: 'the files of such a cluster cannot be searched' }
    try {
      return { found: yield* settled(search) }
    } catch (error) {
      if (error instanceof EnvironmentError && error.code === 'FILES_NOT_SEARCHED') return { seen: error.message }
      throw error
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
    const operation: Operation = {
      ...call,
      process: (this.load === undefined ? 0 : FIRST_PROCESS_BESIDE_LOAD) + this.#operations.size,
    }
    const index = this.#writeClient(operation, { type: 'invoke', value })
    this.#operations.set(index, operation)
    const done = (completion: Completion) => this.#complete(index, operation, completion)
    const sent = call.probes === undefined ? call : { ...call, request: { ...call.request, f: call.probes } }
    operation.wait = this.#setting.runtime.invoke(this.#withSession(sent), done)
    return index
  }

  /** A named client is reused like a workload's. It gets a negative worker number, so that it cannot collide with a real worker. */
  #withSession(call: Call): Call {
    if (call.client === undefined || call.client === ANY_CLIENT) return call
    const name = `${call.node} ${call.client}`
    const worker = this.#clients.get(name) ?? -1 - this.#clients.size
    this.#clients.set(name, worker)
    return { ...call, session: { worker, process: 0 } }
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
    const recorded = { index, time: this.#setting.runtime.nowNs(), ...op } as unknown as Op
    this.#setting.record(recorded)
    this.verbs.runner.note(recorded)
    return index
  }
}
