/** Works out who could not reach whom during a partition, and says so in words. */

import { nodesOfScenario } from '../../harness/core/node-names.ts'
import { listed } from '../format.ts'
import { clipped } from '../visible.ts'
import { type FaultOwner, type StoredFault, stepsOf } from './fault-steps.ts'

export type Split = {
  readonly nodes: readonly string[]
  /** Returns true if the fault dropped the packets in this direction. */
  readonly drops: (from: string, to: string) => boolean
}

/** A link that is cut. Unless it is cut both ways, only the packets from `from` to `to` are dropped. */
type CutLink = { readonly from: string; readonly to: string; readonly isBothWays: boolean }

/** Returns undefined if the fault is no partition, or if its record does not have enough to rebuild it. */
export function partitionOf(fault: StoredFault, run: FaultOwner): Split | undefined {
  const [step] = fault.parameters === undefined ? [] : stepsOf(fault, run)
  if (step?.do !== 'drop' || !('grudge' in step)) return undefined
  const drops = (from: string, to: string): boolean => step.grudge[to]?.includes(from) === true
  const partition = { nodes: nodesOfScenario(run.scenario), drops }
  return cutLinks(partition).length === 0 ? undefined : partition
}

function cutLinks({ nodes, drops }: Split): readonly CutLink[] {
  return nodes.flatMap((a, i) =>
    nodes.slice(i + 1).flatMap((b) => {
      const [isForth, isBack] = [drops(a, b), drops(b, a)]
      if (!isForth && !isBack) return []
      return [isForth ? { from: a, to: b, isBothWays: isBack } : { from: b, to: a, isBothWays: false }]
    }),
  )
}

/** Returns a clause such as 'a partition cut off n1 from n2 and n3'. The smaller side comes first, whichever the fault was aimed at. */
export function partitionText(partition: Split): string {
  const { nodes, drops } = partition
  const links = cutLinks(partition)
  const isBothWays = links.every((link) => link.isBothWays)
  if (isBothWays && nodes.length > 2 && 2 * links.length === nodes.length * (nodes.length - 1))
    return 'a partition cut off every node from all others'
  const [first] = links
  const senders = nodes.filter((node) => drops(node, first?.to ?? ''))
  const receivers = nodes.filter((node) => drops(first?.from ?? '', node))
  const hasTwoSides =
    links.length === senders.length * receivers.length &&
    senders.every((from) => receivers.every((to) => drops(from, to)))
  if (hasTwoSides && links.every((link) => !link.isBothWays))
    return `a one-way partition dropped the packets from ${named(senders)} to ${named(receivers)}`
  if (!hasTwoSides || !isBothWays) {
    const all = links.map((link) => `${named([link.from])} ${link.isBothWays ? '↔' : '→'} ${named([link.to])}`)
    return `a partition cut the links ${listed(all)}`
  }
  const [few, many] = senders.length <= receivers.length ? [senders, receivers] : [receivers, senders]
  const rest = nodes.filter((node) => !few.includes(node) && !many.includes(node))
  return `a partition cut off ${named(few)} from ${named(many)}${rest.length === 0 ? '' : `, but not from ${named(rest)}`}`
}

function named(nodes: readonly string[]): string {
  return listed(nodes.map((node) => clipped(node, 40)))
}
