/**
 * Finds a leader in the traffic of a short time. A leader exchanges heartbeats and entries with every follower, and followers
 * hardly talk to each other, so the busy links form a star with the leader at its centre.
 */
import { type LinkTraffic, packetsBetween } from '../../core/traffic.ts'

/** A link needs this many round trips to count as busy. Fewer may be only a handshake or a vote. */
const ROUND_TRIPS_MIN = 4
/** A leader's link to a follower is more than this many times as busy as any link between two followers. */
const CONTRAST = 3
/** A peer with less than this share of the busiest peer's traffic is not counted as a follower. It is a candidate, or has gone silent. */
const SHARE_MIN = 0.2
/** Entries and heartbeats are larger than their acknowledgements, so a leader sends at least this many times what it gets. */
const BYTES_RATIO = 1.15

export type Star = { readonly centre: string; readonly followers: readonly string[] }

export type LinkGraph = {
  readonly members: readonly string[]
  /** Returns false if a fault keeps these two nodes from talking. */
  areLinked(a: string, b: string): boolean
}

/** Returns whether the traffic is enough to tell a leader's star-shaped pattern from noise. */
export function isEnough(traffic: readonly LinkTraffic[]): boolean {
  return traffic.some(({ caller, callee }) => roundTrips(traffic, caller, callee) >= 2 * ROUND_TRIPS_MIN)
}

/** Returns the likely leaders: the nodes with the most busy links, if those span a majority. Both ends of a sole busy link qualify. */
export function largestStars(traffic: readonly LinkTraffic[], network: LinkGraph): readonly Star[] {
  const stars = network.members.map((centre) => starAround(centre, traffic, network))
  const most = Math.max(Math.floor(network.members.length / 2), ...stars.map(({ followers }) => followers.length))
  return stars.filter(({ followers }) => followers.length === most)
}

function starAround(centre: string, traffic: readonly LinkTraffic[], { members, areLinked }: LinkGraph): Star {
  const peers = members.filter((node) => node !== centre && areLinked(centre, node))
  const spoke = (peer: string) => roundTrips(traffic, centre, peer)
  const rim = Math.max(0, ...peers.flatMap((a) => peers.map((b) => roundTrips(traffic, a, b))))
  const least = Math.max(ROUND_TRIPS_MIN, CONTRAST * rim + 1, ...peers.map((peer) => SHARE_MIN * spoke(peer)))
  return { centre, followers: peers.filter((peer) => spoke(peer) >= least) }
}

function roundTrips(traffic: readonly LinkTraffic[], a: string, b: string): number {
  return Math.min(packetsBetween(traffic, a, b), packetsBetween(traffic, b, a))
}

/** Returns whether the presumed leader sent clearly more bytes than it received. Requests forwarded to its client port blur that. */
export function sendsMore(traffic: readonly LinkTraffic[], { centre, followers }: Star, clientPort: number): boolean {
  const ofPeers = traffic.filter(({ port }) => port !== clientPort)
  const bytes = (ofPeers.length > 0 ? ofPeers : traffic).map((each) => ({ ...each, ...each.bytes }))
  return followers.every(
    (follower) => packetsBetween(bytes, centre, follower) > BYTES_RATIO * packetsBetween(bytes, follower, centre),
  )
}
