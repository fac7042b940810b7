/**
 * Types and helpers for naming an anomaly from one key's history, up to the return that has no explanation. The search
 * has already decided that the history is not linearizable, so this code finds only a name and a sentence, never a
 * verdict.
 */

import type { Scalar } from 'porcupine-ts'
import type { AnomalyName } from '../../../harness/core/results/anomaly-kinds.ts'
import type { KeyHistory, KeyOperation, RegisterEffect, RegisterModel, Revisioned } from '../history-model.ts'

/** An operation together with its effect on the register. */
export type Deed = { readonly operation: KeyOperation; readonly effect: RegisterEffect }

export type Suspect = {
  /** Describes who ran an operation and when. `did` is empty, or describes the operation and begins with a space. */
  readonly describe: (operation: KeyOperation, did: string) => string
  /** Returns a clause that quotes the error of the failed operation with this invocation, or '' if it has none. */
  readonly describeFailure?: (invocation: number) => string
  readonly historyModel: RegisterModel
  readonly keyHistory: KeyHistory
  /** The first operation whose return no linearization can explain. */
  readonly failed: Deed
  /**
   * The operations on the key that were called before the unexplainable operation (`failed`) returned, including that
   * one, in order of call.
   */
  readonly deeds: readonly Deed[]
}

/** A named anomaly. Its `operations` are enough to prove it. */
export type NamedAnomaly = {
  readonly name: AnomalyName
  readonly sentence: string
  readonly operations: readonly KeyOperation[]
  readonly isOfRefusal?: true
}

export function isBefore(a: KeyOperation, b: KeyOperation): boolean {
  return a.return !== undefined && a.return < b.call
}

/** Returns the operation that wrote or may have written this value, if there is exactly one. */
export function onlyWriter(deeds: readonly Deed[], value: Scalar | null): Deed | undefined {
  const writers = deeds.filter(({ effect }) => effect.writes?.value === value)
  return writers.length === 1 ? writers[0] : undefined
}

/**
 * Returns the register value, with its revision if known, that the operation wrote. If it wrote nothing, it returns the
 * one that it read.
 */
export function shown({ effect }: Deed): Revisioned | undefined {
  return effect.writes ?? effect.observes
}
