/**
 * Describes the cluster's membership (Raft paper, section 6, and dissertation, chapter 4). It consists of the voters,
 * the previous voters during a joint change, and learners, which receive the log but do not vote (dissertation 4.2.1).
 */
export type RaftConfig = {
  readonly voters: readonly string[]
  /** The previous voters during a joint change, of whom a majority is also needed. It is absent otherwise. */
  readonly outgoing?: readonly string[]
  readonly learners: readonly string[]
  /** The set of voters that takes effect once the learners have caught up. It is absent if there are no learners. */
  readonly next?: readonly string[]
}

/** Decides whether `count` of `size` nodes are a majority. This is the type of Rules.isMajority. */
type IsMajority = (count: number, size: number) => boolean

/**
 * Returns true if the nodes for which `agrees` holds are a majority of the voters and, during a joint change, also of
 * the previous voters.
 */
export function isQuorum(
  { voters, outgoing }: RaftConfig,
  isMajority: IsMajority,
  agrees: (node: string) => boolean,
): boolean {
  return (
    isMajority(countOf(voters, agrees), voters.length) &&
    (outgoing === undefined || isMajority(countOf(outgoing, agrees), outgoing.length))
  )
}

/** Returns the highest value, such as a log index, that a quorum of the nodes has reached or exceeded. */
export function quorumValue(
  configuration: RaftConfig,
  isMajority: IsMajority,
  reached: (node: string) => number,
): number {
  const { voters, outgoing } = configuration
  const values = voters.map(reached)
  const earlier = outgoing?.map(reached)
  let highest: number | undefined
  for (const value of earlier === undefined ? values : [...values, ...earlier]) {
    if ((highest !== undefined && value <= highest) || !isMajority(countFrom(values, value), values.length)) continue
    if (earlier === undefined || isMajority(countFrom(earlier, value), earlier.length)) highest = value
  }
  return highest ?? 0
}

function countFrom(values: readonly number[], least: number): number {
  let count = 0
  for (const value of values) if (value >= least) count++
  return count
}

/**
 * Returns all nodes that receive the log, without duplicates: the voters, then the previous voters, then the learners.
 */
export function membersOf({ voters, outgoing, learners }: RaftConfig): readonly string[] {
  return outgoing === undefined && learners.length === 0
    ? voters
    : [...new Set([...voters, ...(outgoing ?? []), ...learners])]
}

export function isVoter({ voters, outgoing }: RaftConfig, node: string): boolean {
  return voters.includes(node) || outgoing?.includes(node) === true
}

function countOf(nodes: readonly string[], agrees: (node: string) => boolean): number {
  let count = 0
  for (const node of nodes) if (agrees(node)) count++
  return count
}
