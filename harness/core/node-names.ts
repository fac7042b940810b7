/** Provides node names as interned strings, because the simulator compares them at nearly every step. */

const NAMES: string[] = []

/** Returns the names `n1` to `nN` in order. Every call returns the same interned strings. */
export function nodeNames(count: number): readonly string[] {
  while (NAMES.length < count) NAMES.push(internalized(`n${NAMES.length + 1}`))
  return NAMES.slice(0, count)
}

/**
 * Returns V8's interned copy of the text. Interned strings are compared by address and have a known hash, unlike
 * strings that are built at run time.
 */
export function internalized(text: string): string {
  return Object.keys({ [text]: true })[0] as string
}

/** Returns the names of a scenario's nodes. Containers that the user started keep their own names. */
export function nodesOfScenario(scenario: {
  readonly nodes: number
  readonly attached?: { readonly containers?: readonly string[] | undefined } | undefined
}): readonly string[] {
  return scenario.attached?.containers ?? nodeNames(scenario.nodes)
}

/** `n2` is the second node even if it has another name, so that one plan fits a user's own containers too. */
export function nodeCalled(word: string, nodes: readonly string[]): string | undefined {
  return nodes.includes(word) ? word : nodes[nodeNames(nodes.length).indexOf(word)]
}
