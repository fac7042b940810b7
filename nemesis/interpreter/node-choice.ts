/** Resolves the nodes that a step names, at the moment when the step begins. */
import { dependsOnLeader, type PlannedFault } from '../../harness/core/faults/fault.ts'
import { nodeCalled } from '../../harness/core/node-names.ts'
import { IT, NODE_WORDS, type NodeChoice } from '../../harness/core/plan/step.ts'
import type { Random } from '../../harness/core/random.ts'
import {
  nodesLedBy,
  nodesNamed,
  nodesOfKind,
  nodesWithRole,
  quorumGroups,
  type Roles,
  roleNames,
} from '../../harness/core/roles.ts'
import { instancesNamed } from '../../harness/core/service.ts'
import { Mistake, unknownWord } from './mistake.ts'

/** Looks up the nodes that a plan has named with `as`. The name `it` means the node of the latest trigger. */
export type Names = { get(name: string): readonly string[] | undefined; keys(): Iterable<string> }

export type ClusterShape = { readonly nodes: readonly string[]; readonly roles?: Roles | undefined }

export type ChoiceContext = ClusterShape & {
  /** The instances of the user's service, which only their own names select. */
  readonly instances?: readonly string[]
  readonly names: Names
  readonly leader: string | undefined
  /** A random choice avoids these nodes if it can, since a fault on a node that is already down would test nothing. */
  readonly faulty: readonly string[]
  /** The nodes that are protected from this fault. Selectors such as `one` and `all` skip them. */
  readonly spared?: readonly string[]
  readonly random: Random
}

/** The nodes that a word such as `follower` may mean, and how many of them it selects. */
type Pool = { readonly among: readonly string[]; readonly count: number | 'all' }

/**
 * Returns the chosen nodes in the order of the cluster, or undefined if too few nodes have the role now. A choice avoids the nodes
 * in `taken` if it can. Throws Mistake for an unknown word.
 */
export function chooseNodes(
  choice: NodeChoice,
  context: ChoiceContext,
  taken: readonly string[] = [],
): readonly string[] | undefined {
  if (typeof choice === 'string')
    return drawByGroup(choice, context, taken) ?? draw(poolOf(choice, context), context, taken)
  if ('role' in choice) {
    const excluded = choice.not === undefined ? [] : chooseNodes(choice.not, context)
    if (excluded === undefined) return undefined
    const { among, count } = poolOf(choice.role, context)
    return draw(
      { among: among.filter((node) => !excluded.includes(node)), count: choice.count ?? count },
      context,
      taken,
    )
  }
  const chosen = chooseEach(choice, context, taken)?.flat()
  return chosen && [...context.nodes, ...(context.instances ?? [])].filter((node) => chosen.includes(node))
}

/** If the controllers are apart from the servers, draws a majority or a minority of each group. Otherwise it returns undefined. */
function drawByGroup(word: string, context: ChoiceContext, taken: readonly string[]): readonly string[] | undefined {
  const groups = quorumGroups(context.nodes, context.roles)
  if (groups.length === 1 || context.names.get(word) !== undefined) return undefined
  const drawn = groups
    .filter(({ length }) => word === 'majority' || (word === 'minority' && length >= 3))
    .flatMap((nodes) => draw(poolOf(word, { ...context, nodes, roles: undefined }), context, taken) ?? [])
  return drawn.length === 0 ? undefined : context.nodes.filter((node) => drawn.includes(node))
}

/** Resolves each node selector. Random ones go last, so that `one` in `[one, leader]` avoids the leader, as it does in `[leader, one]`. */
export function chooseEach(
  choices: readonly NodeChoice[],
  context: ChoiceContext,
  taken: readonly string[] = [],
): (readonly string[])[] | undefined {
  const chosen: (readonly string[])[] = choices.map(() => [])
  for (const [i, choice] of [...choices.entries()].sort(
    ([, a], [, b]) => Number(isDrawn(a, context)) - Number(isDrawn(b, context)),
  )) {
    const nodes = chooseNodes(choice, context, [...taken, ...chosen.flat()])
    if (nodes === undefined) return undefined
    chosen[i] = nodes
  }
  return chosen
}

/** Returns true if the choice is made at random. */
function isDrawn(choice: NodeChoice, context: Pick<ChoiceContext, 'names' | 'nodes'>): boolean {
  if (typeof choice !== 'string')
    return 'role' in choice ? isDrawn(choice.role, context) : choice.some((each) => isDrawn(each, context))
  return (
    context.names.get(choice) === undefined &&
    nodeCalled(choice, context.nodes) === undefined &&
    !['leader', 'followers', 'all'].includes(choice)
  )
}

/** Returns every node that a word such as `follower` may mean. Heals and triggers use all of them, whereas a fault picks at random. */
export function candidatesOf(word: string, context: ChoiceContext): readonly string[] {
  return poolOf(word, context).among
}

function poolOf(word: string, context: ChoiceContext): Pool {
  const { nodes: every, instances = [], roles, names, leader, random, spared = [] } = context
  const named = names.get(word)
  if (word === IT && named?.length === 0)
    throw new Mistake("'it' names no node after an operation of a client that follows the leader", 'Use `leader`.')
  if (named !== undefined) return { among: named, count: 'all' }
  const ofService = instancesNamed(instances, word)
  if (ofService.length > 0) return { among: ofService, count: 'all' }
  const node = nodeCalled(word, every)
  if (node !== undefined) return { among: [node], count: 'all' }
  const nodes = every.filter(
    (each, i) => !spared.includes(each) && (word === 'all' || roles?.[i]?.kind !== 'bystander'),
  )
  const half = Math.floor(nodes.length / 2)
  switch (word) {
    case 'leader':
      return { among: nodes.filter((node) => node === leader), count: 1 }
    case 'follower':
    case 'followers': {
      const peers = leader === undefined ? [] : roles === undefined ? nodes : nodesLedBy(every, roles, leader)
      return { among: peers.filter((node) => node !== leader), count: word === 'follower' ? 1 : 'all' }
    }
    case 'one':
    case 'random':
      return { among: nodes, count: 1 }
    case 'minority':
      if (nodes.length < 3)
        throw new Mistake(`a cluster of ${nodes.length} has no minority`, 'Use at least three nodes.')
      return { among: nodes, count: random.integer(1, nodes.length - half - 1) }
    case 'majority':
      return { among: nodes, count: half + 1 }
    case 'all':
      return { among: nodes, count: 'all' }
  }
  if (roleNames(roles).includes(word)) return { among: nodesWithRole(every, roles, word), count: 1 }
  const ofKind = nodesOfKindNamed(every, roles, word)
  if (ofKind !== undefined) return { among: ofKind, count: word.endsWith('s') ? 'all' : 1 }
  if (word === IT)
    throw new Mistake("'it' names the node at which a trigger fired, but no trigger comes before it", 'Add `when`.')
  const needed = Number(/^n(\d)$/.exec(word)?.[1])
  if (needed > every.length)
    throw new Mistake(
      `unknown node '${word}': the cluster has only ${every.join(', ')}`,
      `Give --nodes ${needed}, or write \`nodes: ${needed}\` at the top of the plan.`,
    )
  throw unknownWord('node', word, [...names.keys(), ...every, ...instances, ...roleNames(roles), ...NODE_WORDS])
}

/** Ordeal recognises the controllers of a compose file by their settings, whatever their services are called. */
function nodesOfKindNamed(
  nodes: readonly string[],
  roles: Roles | undefined,
  word: string,
): readonly string[] | undefined {
  const controllers = nodesOfKind(nodes, roles, 'controller')
  if (/^(server|broker)s?$/.test(word)) return nodesOfKind(nodes, roles)
  if (!/^controllers?$/.test(word)) return undefined
  if (controllers.length > 0) return controllers
  throw new Mistake(
    'no node of this cluster is only a controller',
    'Name the nodes, or use a compose file that has such nodes.',
  )
}

function draw(
  { among, count }: Pool,
  { nodes, instances = [], faulty, random }: ChoiceContext,
  taken: readonly string[],
) {
  if (count === 'all') return among.length === 0 ? undefined : among
  if (among.length < count) return undefined
  const cost = (node: string): number => (taken.includes(node) ? 2 : 0) + (faulty.includes(node) ? 1 : 0)
  const drawn = random.shuffle(among).sort((a, b) => cost(a) - cost(b))
  return [...nodes, ...instances].filter((node) => drawn.slice(0, count).includes(node))
}

/** The history records this as the target of a scripted fault, instead of 'leader' etc. The step's record says how nodes were chosen. */
export const PLAN_TARGET = 'plan'

/**
 * Returns the selector, such as `leader`, that chose a replayed fault's nodes in the original run, or 'plan' if those
 * nodes no longer match it. The user may have edited the nodes, and another node may lead now.
 */
export function trueTarget(
  { fault, nodes: hit = [] }: Pick<PlannedFault, 'fault' | 'nodes'>,
  leader: string | undefined,
  { nodes, roles }: ClusterShape,
): string {
  const { target, role } = fault
  const hasRole = (node: string): boolean => {
    if (dependsOnLeader(fault)) return leader !== undefined && (node === leader) === (target === 'leader')
    return role === undefined || nodesNamed(nodes, roles, role).includes(node)
  }
  return hit.every(hasRole) ? (role ?? target) : PLAN_TARGET
}
