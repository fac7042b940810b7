/** A test case for one rule of raft/rules.ts: a situation in which the rule matters, and wrong variants of the rule. */
import type { Rules } from '../../../../systems/raft-kv/raft/rules.ts'
import { type Given, OneNode } from '../one-node.ts'

export type Decision<Name extends keyof Rules = keyof Rules> = {
  readonly [rule in Name]: {
    readonly rule: rule
    /** Runs the situation with the given rules replaced, and returns the observed behaviour. */
    see(rules: Partial<Rules>): unknown
    readonly right: unknown
    /** The wrong variants of the rule. Each must change the observed behaviour. */
    readonly wrong: { readonly [how: string]: Rules[rule] }
  }
}[Name]

/** Returns a node with the given rules replaced. By default it is n1 in a cluster of three. */
export function nodeWith(
  rules: Partial<Rules>,
  before: ConstructorParameters<typeof OneNode>[0] = {},
  given: Given = {},
): OneNode {
  return new OneNode(before, { ...given, rules })
}
