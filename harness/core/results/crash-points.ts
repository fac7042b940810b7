/** What a run stores about the links between its services and about its crash points. See docs/reference/eventually.md. */
import { nodesOfScenario } from '../node-names.ts'
import type { Scenario } from '../scenario.ts'

/** `caller` opened a TCP connection to this port of `callee`. Both are the names of services. */
export type ServiceLink = { readonly caller: string; readonly callee: string; readonly port: number }

/** The numbers of the requests that were lost or handled twice, in violation of the delivery guarantee that the user chose. */
export type Damage = { readonly lost: readonly number[]; readonly twice: readonly number[] }

/** The packets of one link are dropped in one direction, and then one of its ends is killed. */
export type CrashPoint = {
  readonly caller: string
  readonly callee: string
  readonly stalled: { readonly from: string; readonly to: string }
  readonly killed: string
}

/** A crash point with its outcome. Times are in ns since the run's start, and absent for stages that were not reached. */
export type TriedPoint = CrashPoint & {
  /** The crash point's position in the order in which the run tries them, from 1. */
  readonly number: number
  /** 'reached' means that the service was killed at the intended moment, while data was stuck on the blocked network link. */
  readonly outcome: 'reached' | 'not-reached' | 'not-tried'
  /** The reason why the crash point was not reached or not tried. */
  readonly why?: string
  readonly stalledNs?: number
  readonly killedNs?: number
  readonly healedNs?: number
  /** From this time on, the application worked again. */
  readonly recoveredNs?: number
}

/** The results of the injected crashes. Each request that was lost or handled twice appears in exactly one of the fields. */
export type CrashPointsRecord = {
  /** The injected crashes, each with the lost or duplicated requests that were in flight during that crash and no other. */
  readonly points: readonly (TriedPoint & Damage)[]
  /** The lost or duplicated requests that were in flight during several injected crashes, and the numbers of those crashes. */
  readonly shared: Damage & { readonly points: readonly number[] }
  /** The requests that were lost or handled twice, and were not in flight during any injected crash. */
  readonly outside: Damage
}

export type ServiceNode = {
  readonly name: string
  readonly node: string
  readonly hasClients: boolean
  /** If this node is one of several replicas of a service, the name of that service. */
  readonly replicaOf?: string
}

export type Application = CrashPointsRecord & {
  readonly services: readonly ServiceNode[]
  readonly links: readonly ServiceLink[]
  /** The injected crashes that caused requests to be lost or handled twice, the worst first. */
  readonly damaging: CrashPointsRecord['points']
}

type Nodes = Pick<Scenario, 'nodes' | 'attached' | 'roles'>

const NO_DAMAGE: Damage = { lost: [], twice: [] }

/** Lists one service per node. It takes the name of the node's role, such as `worker`, or of the node if several share that role. */
export function servicesOf(scenario: Nodes): readonly ServiceNode[] {
  const { roles = [] } = scenario
  return nodesOfScenario(scenario).map((node, i) => {
    const { role, clients } = roles[i] ?? {}
    const isOwn = role !== undefined && roles.filter((other) => other.role === role).length === 1
    return {
      name: isOwn ? role : node,
      node,
      hasClients: clients !== false,
      ...(!isOwn && role && { replicaOf: role }),
    }
  })
}

/** Resolves a name that the user gave to one service, or to all replicas of a replicated service. */
export function servicesNamed(services: readonly ServiceNode[], given: string): readonly string[] {
  return services.filter(({ name, replicaOf }) => name === given || replicaOf === given).map(({ name }) => name)
}

export function damageCount({ lost, twice }: Damage): number {
  return lost.length + twice.length
}

/** Returns the crashes that lost or duplicated requests, the worst first. One lost request is worse than any number of duplicates. */
export function worstFirst<Point extends Damage>(points: readonly Point[]): readonly Point[] {
  const damaging = points.filter((point) => damageCount(point) > 0)
  return damaging.sort((a, b) => b.lost.length - a.lost.length || b.twice.length - a.twice.length)
}

/** Returns the services, links and crash points of a run's record, or undefined if the run did not observe links. */
export function applicationOf(record: {
  readonly scenario: Nodes
  readonly links?: readonly ServiceLink[]
  readonly crashPoints?: CrashPointsRecord
}): Application | undefined {
  const { scenario, links, crashPoints } = record
  if (links === undefined) return undefined
  const { points = [], shared = { ...NO_DAMAGE, points: [] }, outside = NO_DAMAGE } = crashPoints ?? {}
  const damaging = worstFirst(points)
  return { services: servicesOf(scenario), links, points, damaging, shared, outside }
}

/** Says what happened at a crash point, such as "`orders` was killed while it could not reach `broker`". */
export function pointSentence({ stalled: { from, to }, killed, killedNs }: TriedPoint): string {
  const stall = killed === from ? `could not reach \`${to}\`` : `could not hear from \`${from}\``
  return killedNs === undefined
    ? `\`${killed}\` ${stall}, and no service was killed at that point`
    : `\`${killed}\` was killed while it ${stall}`
}

/** A request that was lost or handled twice, and the period in which the cause must lie. */
export type DamagedInput = {
  readonly kind: keyof Damage
  readonly number: number
  readonly fromNs: number
  readonly toNs: number
}

/** Recovery means that all requests sent over a period this long were processed. Older missing ones then stop counting as in flight. */
export const PROGRESS_NS = 500_000_000

/** Blames each lost or duplicated request on the crashes that it overlaps. A crash spans from its link cut until recovery. */
export function withDamage(points: readonly TriedPoint[], damaged: readonly DamagedInput[]): CrashPointsRecord {
  const blamed = damaged.map((input) => ({
    ...input,
    on: points.filter(({ stalledNs = Infinity, recoveredNs = Infinity }) => {
      return stalledNs <= input.toNs && input.fromNs < recoveredNs
    }),
  }))
  const damage = (isMeant: (on: readonly TriedPoint[]) => boolean): Damage => {
    const numbers = (kind: keyof Damage) =>
      blamed.filter((input) => input.kind === kind && isMeant(input.on)).map(({ number }) => number)
    return { lost: numbers('lost'), twice: numbers('twice') }
  }
  const sharing = points.filter((point) => blamed.some(({ on }) => on.length > 1 && on.includes(point)))
  return {
    points: points.map((point) => ({ ...point, ...damage((on) => on.length === 1 && on[0] === point) })),
    shared: { ...damage((on) => on.length > 1), points: sharing.map(({ number }) => number) },
    outside: damage((on) => on.length === 0),
  }
}
