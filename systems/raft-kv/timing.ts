/**
 * Defines raft-kv's timeouts, measured on the node's own clock. They are etcd's defaults (--heartbeat-interval 100,
 * --election-timeout 1000, randomized up to twice that). As section 5.6 of the Raft paper requires, they are far apart
 * and far above the latency of a message.
 */
export const HEARTBEAT_US = 100_000
/**
 * The shortest election timeout with `elections=default`. Each timeout is drawn between this and just below twice this.
 */
export const ELECTION_TIMEOUT_US_MIN = 1_000_000

/**
 * Leases are safe as long as no node's clock runs more than this many times as fast as another's (Raft dissertation
 * 6.4.1, "clock drift bound"). The bound can be generous, because a quarter of an election timeout still outlasts two
 * heartbeats.
 */
export const CLOCK_DRIFT_MAX = 4

/**
 * A node resends a command that is still not applied after this long, because a proposal can be lost with its leader.
 */
export const RETRY_US = 700_000
/**
 * A node gives up on a request after this long. Like etcd's ReqTimeout, it is five seconds plus two election timeouts.
 */
export const REQUEST_TIMEOUT_US = 7_000_000

/**
 * A compaction keeps this many of the entries that the snapshot covers, so that a slightly lagging follower needs no
 * snapshot.
 */
export const ENTRIES_KEPT = 20
