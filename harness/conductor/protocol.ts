/**
 * The protocol between the conductor and its driver: events go in, and commands come out. The asynchronous driver and
 * the simulator's driver both use only this protocol.
 */

import type { NemesisAction } from '../../nemesis/tasks/nemesis-script.ts'
import type { ClientRequest, Completion } from '../contracts/client.ts'
import type { Generator } from '../contracts/generator.ts'
import type { ClientOp, FaultPhaseValue, Op, RunPhase } from '../core/history/op.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { Json } from '../core/json.ts'

/** The phases of a run. A phase begins when the previous one has ended and every worker is free. */
export type Program = {
  readonly phases: readonly { readonly phase: RunPhase; readonly generator: Generator }[]
  readonly schema: OpSchema
  /** The number of client workers. They are numbered from 0. */
  readonly concurrency: number
  /** The most messages in a worker's window (core/windows.ts). The default is 1. */
  readonly inFlight?: number | undefined
  /** Worker w talks to the node at index w modulo the number of nodes. */
  readonly nodes: readonly string[]
  /** If true, a worker's client may call any node, so its ops are recorded without a node. */
  readonly followsLeader?: boolean
  readonly prober?: Probing | undefined
  /** This function sees each client's completion before any generator is asked again. */
  readonly onCompletion?: ((op: ClientOp, worker: number) => void) | undefined
}

export type Probe = { readonly node: string; readonly request: ClientRequest; readonly deadlineMs: number }

/** A source of requests beside the generators. The conductor adds as many workers for them as they need. */
export interface Probing {
  note(op: ClientOp): void
  /** Returns the probes that must be sent now. */
  next(nowNs: number, phase: RunPhase): readonly Probe[]
  readonly wakeAtNs: number | undefined
  /** The recovery phase lasts while this is true, so that an outage at the end of a run is decided too. */
  readonly isUndecided: boolean
}

/** `timeNs` is the current time, an integer that never decreases from one event to the next. */
export type ConductorEvent =
  /**
   * A timer event, which the driver sends when the run begins and at each time requested with `wake-at`. A tick at any
   * other time is harmless.
   */
  | { readonly type: 'tick'; readonly timeNs: number }
  | {
      readonly type: 'completed'
      readonly timeNs: number
      readonly worker: number
      readonly process: number
      readonly completion: Completion
    }
  /** Messages of a worker's open window have succeeded, from the place `first` on. */
  | {
      readonly type: 'acknowledged'
      readonly timeNs: number
      readonly worker: number
      readonly first: number
      readonly results: readonly Json[]
    }
  /**
   * The nemesis reports the progress of a fault, such as applied, verified or healed. The conductor records it in the
   * history unchanged.
   */
  | { readonly type: 'fault'; readonly timeNs: number; readonly family: string; readonly value: FaultPhaseValue }
  /** The nemesis has finished its current action. */
  | { readonly type: 'nemesis-done'; readonly timeNs: number }

export type Command =
  /**
   * Sends a request. A worker gets a new `process` after an unknown outcome, and two processes never share a client.
   */
  | {
      readonly type: 'invoke'
      readonly worker: number
      readonly process: number
      readonly node: string
      readonly request: ClientRequest
      readonly values?: readonly number[]
      /** If set, this operation needs a newly opened client, even if the run otherwise keeps its clients. */
      readonly isRenewal?: true
      /** If set, this replaces the run's deadline. */
      readonly deadlineMs?: number
    }
  | { readonly type: 'nemesis'; readonly action: NemesisAction }
  /** Asks for a tick at this time. A later `wake-at` replaces an earlier one. */
  | { readonly type: 'wake-at'; readonly timeNs: number }
  | { readonly type: 'finished' }

/** The driver must record the ops in this order before it executes any of the commands. */
export type Reaction = { readonly ops: readonly Op[]; readonly commands: readonly Command[] }
