import { invariant } from '../../core/errors.ts'

/**
 * Returns the node with this name. A missing node is an InternalError, because faults are planned on the cluster's own
 * nodes.
 */
export function nodeNamed<Node extends { readonly name: string }>(nodes: readonly Node[], name: string): Node {
  const node = nodes.find((each) => each.name === name)
  invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
  return node
}
