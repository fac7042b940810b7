/** Names and orders the cluster's members by the roles that a directed scenario gave them. */
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'

/**
 * Returns the node's roles followed by its name, such as 'L n3'. A node can have several roles, for example `W` for the
 * winner of an election in addition to its own.
 */
export function memberLabel({ story }: ScriptRecord, node: string): string {
  const roles = Object.entries(story.roles).flatMap(([role, holder]) => (holder === node ? [role] : []))
  return [...roles, node].join(' ')
}

/** Returns all nodes of the plan. Nodes with a role come first, in the order in which the script assigned the roles. */
export function membersOf({ plan, story }: ScriptRecord): readonly string[] {
  const all = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
  const withRole = Object.values(story.roles).filter((node) => all.includes(node))
  return [...new Set([...withRole, ...all])]
}
