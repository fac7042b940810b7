/** A system declares the known bugs of its releases, so that nobody takes one of them for a new finding or for a flaky test. */
import type { Settings } from './options.ts'

export type KnownBug = {
  /** The name under which the bug is known upstream, if it has one, such as 'rabbitmq/ra#508'. */
  readonly name?: string
  /** A clause that says what goes wrong, such as 'a watch misses a delete'. */
  readonly what: string
  /** Returns whether this version is known to have the bug. It may also be given the name of an image. */
  readonly isIn: (version: string) => boolean
  /** A newer version without the bug. It is absent if none is known. */
  readonly newer?: string
  /** The directed scenario that forces the bug. */
  readonly scenario?: string
  /** The names of the crashes by which the bug shows. `ordeal init` lists them under `known`. */
  readonly crashes?: readonly string[]
  /** The crashes may be the only sign of lost data, so `ordeal init` does not list them. */
  readonly losesData?: true
  /** The names of the anomalies by which the bug shows. An exploration names the bug only beside one of these, or one of its crashes. */
  readonly anomalies?: readonly string[]
  /** The conditions under which an ordinary run may hit the bug. If absent, only the bug's directed scenario hits it. */
  readonly needs?: {
    /** The clients must send one of these kinds of operation (Jepsen's :f). */
    readonly functions: readonly string[]
    /** The run must have one of these fault families. By default the bug needs no fault. */
    readonly faults?: readonly string[]
    /** A directed scenario is assumed to inject any fault, except in these forms, written as `scenario:form`. */
    readonly notIn?: readonly string[]
    readonly setup?: (run: { readonly settings: Settings; readonly nodes: number }) => boolean
  }
}

/**
 * Returns the crashes of these bugs in the form of `known`, except those that may be the only sign of lost data.
 * @example
 * harmlessCrashes([{ what: 'a bug', isIn: () => true, crashes: ['crash-undef-1a2b3c'] }]) // { 'crash-undef-1a2b3c': 'a bug' }
 */
export function harmlessCrashes(bugs: readonly KnownBug[]): { readonly [name: string]: string } {
  const harmless = bugs.filter(({ losesData }) => !losesData)
  return Object.fromEntries(harmless.flatMap(({ crashes = [], what }) => crashes.map((name) => [name, what])))
}
