/** Orders the cluster's members, and says in words which roles a directed scenario gave them. */
import { nodesOfScenario } from '../harness/core/node-names.ts'
import type { ScriptRecord } from '../harness/core/results/script-record.ts'
import { listed } from './format.ts'

/** The built-in scripts, and those that copy them, label nodes with a letter such as L, F1 or S5. */
const LETTER = /^[A-Z]\d?$/

function labelsOf({ story }: ScriptRecord, node: string): readonly string[] {
  return Object.entries(story.roles).flatMap(([label, holder]) => (holder === node ? [label] : []))
}

/** Returns what the script calls the node throughout. A label that is a word appears as the script wrote it. */
export function aliasOf(record: ScriptRecord, node: string): string | undefined {
  const labels = labelsOf(record, node)
  const words = labels.filter((label) => !LETTER.test(label))
  if (words.length > 0) return listed(words)
  return record.plan.form.startsWith('figure-8') && labels[0] !== undefined ? `${labels[0]} in Figure 8` : undefined
}

/** Returns the node's role in words, such as 'first leader'. */
export function roleOf(record: ScriptRecord, node: string): string | undefined {
  const alias = aliasOf(record, node)
  if (alias !== undefined) return alias
  const labels = labelsOf(record, node)
  if (labels.includes('L')) return labels.includes('W') ? 'leader, twice' : 'first leader'
  if (labels.includes('W')) return 'later leader'
  return labels.length > 0 && 'L' in record.story.roles ? 'follower' : listed(labels) || undefined
}

/** Replaces a script's node labels, such as the L in 'killed L', with real names, so that a node has one name on the page. */
export function withNodeNames({ story }: ScriptRecord, text: string): string {
  const names = [...story.moments.map(({ name }) => name), ...Object.keys(story.operations)]
  // A lone capital letter at the start of the text is not treated as a node label, since it may be the article 'A'.
  const renamed = (name: string) =>
    name.replaceAll(/\b[A-Z]\d\b|(?<=[a-z][ -])[A-Z]\b/g, (label) => story.roles[label] ?? label)
  return names
    .toSorted((a, b) => b.length - a.length)
    .reduce((result, name) => result.replaceAll(name, () => renamed(name)), text)
}

/** Returns all nodes of the plan. Nodes with a role come first, in the order in which the script assigned the roles. */
export function membersOf({ plan, story }: ScriptRecord): readonly string[] {
  const all = nodesOfScenario(plan)
  const withRole = Object.values(story.roles).filter((node) => all.includes(node))
  return [...new Set([...withRole, ...all])]
}
