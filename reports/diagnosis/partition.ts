/** Works out who could not reach whom during a partition, and says so in words. */

import { promisedName } from '../../harness/core/faults/conduct.ts'
import { nodesOfScenario } from '../../harness/core/node-names.ts'
import type { FaultSummary, RunRecord } from '../../harness/core/results/record.ts'
import { BUILT_IN_FAMILIES, cut } from '../../nemesis/index.ts'
import { listed } from '../format.ts'
import { clipped } from '../visible.ts'

export type Split = {
  readonly nodes: readonly string[]
  /** Returns true if the fault dropped the packets in this direction. */
  readonly drops: (from: string, to: string) => boolean
}

/** A link that is cut. Unless it is cut both ways, only the packets from `from` to `to` are dropped. */
type CutLink = { readonly from: string; readonly to: string; readonly isBothWays: boolean }

/** The built-in families whose cut links can be rebuilt from stored parameters. A report never runs a user's family. */
const CUTTING = [...BUILT_IN_FAMILIES.filter(({ group }) => group === 'partition'), cut]

/** Returns undefined if the fault is no partition, or if its record does not have enough to rebuild it. */
export function partitionOf(
  {
    type,
    nodes: touched,
    chosen: hit = touched,
    parameters,
  }: Pick<FaultSummary, 'type' | 'nodes' | 'chosen' | 'parameters'>,
  {
    scenario,
    ownFamilies,
  }: Pick<RunRecord, 'ownFamilies'> & { readonly scenario: Parameters<typeof nodesOfScenario>[0] },
): Split | undefined {
  const nodes = nodesOfScenario(scenario)
  const family = CUTTING.find((each) => each.type === promisedName(type, ownFamilies))
  if (family === undefined || parameters === undefined || !hit.every((node) => nodes.includes(node))) return undefined
  try {
    const [step] = family.apply({ id: 0, fault: { type, target: 'all', parameters }, hit, nodes })
    if (step === undefined || !('grudge' in step)) return undefined
    const partition = { nodes, drops: (from: string, to: string) => step.grudge[to]?.includes(from) === true }
    return cutLinks(partition).length === 0 ? undefined : partition
  } catch {
    // Rebuilding the partition throws if its stored parameters were edited into invalid ones, but the report must still be written.
    return undefined
  }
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
