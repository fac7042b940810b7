/**
 * Runs a workload in the background of a scripted scenario. Operations are scheduled as in an ordinary run. The script
 * takes the place of the nemesis: it decides when the main phase ends, and when the final reads begin.
 */

import type { Host, Task } from '../../nemesis/tasks/ask.ts'
import { type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import { type ClientOp, isClientOp } from '../core/history/op.ts'
import { Conductor } from './conductor.ts'
import type { Command, ConductorEvent, Program } from './protocol.ts'
import { sleepUntil } from './script-verbs.ts'

export type LoadProgram = { readonly program: Program; readonly deadlineMs: number }

export class ScriptLoad {
  readonly #conductor: Conductor
  readonly #deadlineMs: number
  readonly #runtime: ScriptRuntime
  readonly #host: Host
  readonly #record: (op: ClientOp) => void
  #wakeAtNs = -1
  /** True while the workload waits for the cluster to recover. The scenario's runner, not this class, performs the recovery. */
  #isWaiting = false

  /** The `record` callback must assign each op its index in the scenario's history. */
  constructor(
    { program, deadlineMs }: LoadProgram,
    runtime: ScriptRuntime,
    host: Host,
    record: (op: ClientOp) => void,
  ) {
    this.#conductor = new Conductor(program)
    this.#deadlineMs = deadlineMs
    this.#runtime = runtime
    this.#host = host
    this.#record = record
  }

  start(): void {
    this.#signal('tick')
  }

  /** Starts no more operations, and waits for those in progress. */
  *stop(): Steps<void> {
    if (this.#isWaiting) return
    this.#conductor.endPhase()
    this.#signal('tick')
    yield* settled(this.#runtime.runUntil(() => this.#isWaiting))
  }

  *finalReads(): Steps<void> {
    while (this.#isWaiting) {
      this.#isWaiting = false
      this.#signal('nemesis-done')
    }
    yield* settled(this.#runtime.runUntil(() => this.#conductor.finished))
  }

  assertNoBreach(): void {
    this.#conductor.assertNoBreach()
  }

  #signal(type: 'tick' | 'nemesis-done'): void {
    this.#handle({ type, timeNs: this.#runtime.nowNs() })
  }

  #handle(event: ConductorEvent): void {
    const { ops, commands } = this.#conductor.handle(event)
    for (const op of ops) if (isClientOp(op)) this.#record(op)
    for (const command of commands) this.#carryOut(command)
  }

  #carryOut(command: Command): void {
    const runtime = this.#runtime
    if (command.type === 'nemesis') this.#isWaiting = true
    else if (command.type === 'invoke') {
      const { worker, process, node, request } = command
      runtime.invoke({ node, request, deadlineMs: this.#deadlineMs, session: { worker, process } }, (completion) =>
        this.#handle({ type: 'completed', timeNs: runtime.nowNs(), worker, process, completion }),
      )
    } else if (command.type === 'wake-at') this.#host.spawn(this.#tickAt(command.timeNs))
  }

  *#tickAt(timeNs: number): Task {
    this.#wakeAtNs = timeNs
    yield* sleepUntil(this.#host, timeNs)
    if (this.#wakeAtNs === timeNs) this.#signal('tick')
  }
}
