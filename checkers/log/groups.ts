/**
 * Checks the committed offsets of a consumer group, and exactly-once processing. All subscribers form one group.
 * - `former-owner-commit`: the group accepted an offset from a member that no longer owned the key.
 * - `committed-offset-ignored`: a new owner did not begin at the group's committed offset.
 * - `processed-twice`: the outputs of two transactions that processed the same record are visible.
 * - `never-processed`: the group's offset passed an input record that has no output.
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { FAIL, INFO, NO, OK, rowsWhere, unset } from './log-columns.ts'
import { firstAtLeastNear } from './log-table.ts'
import type { Oddity } from './oddity.ts'
import { type OperationTable, ORDERLY, OWNER, type SteppedLog, SUBSCRIBED, type ValuedLog } from './step-log.ts'

/** Looks up the offset commit that began last, among the acknowledged commits that had ended by a given time. */
class LatestCommits {
  readonly #process: SteppedLog['commits']['process']
  readonly #ends: Float64Array
  /** Among offset commits 0..i in order of completion, `#first[i]` began last, and `#second[i]` began last in any other process. */
  readonly #first: Int32Array
  readonly #second: Int32Array
  /** The number of commits that had ended at the time of the previous lookup. */
  #ended = 0

  /** Only commits that have the flag `trait`, such as SUBSCRIBED, are considered. */
  constructor(log: SteppedLog, operations: OperationTable, trait: number) {
    const { by, process } = log.commits
    const ends = new Float64Array(by.length)
    const ended = rowsWhere(
      by.length,
      (commit) => log.commitIs(commit, trait) && operations.state(by.get(commit)) === OK,
    )
    for (const commit of ended) ends[commit] = operations.completion.get(by.get(commit))
    ended.sort((a, b) => (ends[a] as number) - (ends[b] as number))
    this.#process = process
    this.#ends = new Float64Array(ended.length)
    this.#first = new Int32Array(ended.length)
    this.#second = new Int32Array(ended.length)
    let first = ended[0] as number
    let second = NO
    ended.forEach((commit, at) => {
      const earlier = by.get(commit) < by.get(first) ? commit : first
      if (process.get(commit) !== process.get(first) && (second === NO || by.get(earlier) > by.get(second)))
        second = earlier
      if (earlier === first) first = commit
      this.#ends[at] = ends[commit] as number
      this.#first[at] = first
      this.#second[at] = second
    })
  }

  before(time: number, exceptProcess = NO): number {
    this.#ended = firstAtLeastNear(this.#ends, time, this.#ended)
    const at = this.#ended - 1
    if (at < 0) return NO
    const first = this.#first[at] as number
    return this.#process.get(first) === exceptProcess ? (this.#second[at] as number) : first
  }
}

/**
 * A consumer can learn of an assignment long after the group has withdrawn it. So another consumer's assignment does
 * not prove that the partition had changed owner. Only an accepted offset commit by that consumer does.
 */
export function formerOwners(log: SteppedLog, operations: OperationTable): readonly Oddity[] {
  const { by, offset, process, rebalancedIn } = log.commits
  const ofOwners = new LatestCommits(log, operations, OWNER)
  const found: Oddity[] = []
  for (let commit = 0; commit < by.length; commit++) {
    const began = by.get(commit)
    const rebalanced = rebalancedIn.get(commit)
    if (operations.state(began) !== OK || rebalanced === NO) continue
    if (!log.commitIs(commit, OWNER)) {
      const description =
        `a consumer committed offset ${offset.get(commit)} after it had been notified that it no longer owns this log; ` +
        'a client must give up its uncommitted work when a partition is revoked'
      found.push({ name: 'former-owner-commit', description, invocations: [rebalanced, began] })
      continue
    }
    const other = ofOwners.before(began, process.get(commit))
    if (other === NO || by.get(other) < operations.completion.get(rebalanced)) continue
    const description =
      `a consumer was given this log, another member committed offset ${offset.get(other)}, and then the first committed ` +
      `${offset.get(commit)} without a new assignment, so one of them was not the owner; check that commits carry the group's generation`
    found.push({ name: 'former-owner-commit', description, invocations: [rebalanced, began, by.get(other)] })
  }
  return found
}

/** `offsets` lists the log's records. A group without a committed offset may begin anywhere (auto.offset.reset). */
export function ignoredOffsets(log: SteppedLog, offsets: Float64Array, operations: OperationTable): readonly Oddity[] {
  const { commits, starts } = log
  if (starts.length === 0) return []
  // A non-member may commit for this group or another, so its commits can justify a member's starting offset but never refute it.
  const latest = new LatestCommits(log, operations, SUBSCRIBED)
  // Transaction markers use up offsets, so two committed offsets count as equal if the next record is the same for
  // both. The commits with the same next record form a linked list.
  const [leadingTo, previous] = [unset(offsets.length + 1), unset(commits.by.length)]
  for (let commit = 0, rank = 0; commit < commits.by.length; commit++) {
    rank = firstAtLeastNear(offsets, commits.offset.get(commit), rank)
    previous[commit] = leadingTo[rank] as number
    leadingTo[rank] = commit
  }
  const found: Oddity[] = []
  for (const { offset, assigned, by } of starts) {
    const last = latest.before(assigned)
    if (last === NO) continue
    const mayCount = (other: number) =>
      other !== by && other < operations.completion.get(by) && operations.placedBy(other) > commits.by.get(last)
    let commit = leadingTo[lowerBound(offsets, offset)] as number
    while (commit !== NO && !mayCount(commits.by.get(commit))) commit = previous[commit] as number
    if (commit !== NO || operations.blindCommits.some(mayCount)) continue
    const description =
      `the group had committed offset ${commits.offset.get(last)}, and the next owner began at ${offset}, which no commit explains; ` +
      (offset < commits.offset.get(last)
        ? 'look for a lost commit, or a client that kept an old position'
        : 'look for offsets of an aborted transaction, or for enable.auto.commit')
    found.push({ name: 'committed-offset-ignored', description, invocations: [commits.by.get(last), assigned, by] })
  }
  return found
}

/**
 * Finds records that two transactions both polled and committed. Kafka also accepts offset commits from consumers
 * outside the group, and from a transaction whose partition was revoked midway. Those can rewind the group, so the
 * repeats that follow are no anomaly, and are only counted as `excused`.
 */
export function consumedTwice(
  log: SteppedLog,
  offsets: Float64Array,
  operations: OperationTable,
): { readonly oddities: readonly Oddity[]; readonly excused: number } {
  const { commits, polls, records } = log
  const isSetBack = setBacksIn(log, operations)
  // Per record: the last transaction to consume it, and the last whose consumer owned the partition and began at the committed offset.
  const [consumers, orderly] = [unset(offsets.length), unset(offsets.length)]
  const oddities: Oddity[] = []
  const repeated = new Set<number>()
  let rank = 0
  const consume = (offset: number, by: number, isOrderly: boolean) => {
    rank = firstAtLeastNear(offsets, offset, rank)
    if (consumers[rank] === by) return
    const first = orderly[rank] as number
    if (isOrderly && first !== NO && !isSetBack(offset, first, by)) {
      const description = `two transactions of the group polled the record at offset ${offset}, and both committed it; ${FENCING}`
      oddities.push({ name: 'processed-twice', description, invocations: [first, by] })
    } else if (consumers[rank] !== NO) repeated.add(offset)
    consumers[rank] = by
    if (isOrderly) orderly[rank] = by
  }
  for (let commit = 0; commit < commits.by.length; commit++) {
    const by = commits.by.get(commit)
    const firstPoll = commits.firstPoll.get(commit)
    if (firstPoll === NO || !log.commitIs(commit, SUBSCRIBED) || !operations.hasCommitted(by)) continue
    for (let poll = firstPoll; poll < polls.by.length && polls.by.get(poll) === by; poll++)
      for (let record = log.firstRecord(poll); record < polls.end.get(poll); record++)
        if (records.offset.get(record) < commits.offset.get(commit))
          consume(records.offset.get(record), by, log.commitIs(commit, ORDERLY))
  }
  return { oddities, excused: repeated.size }
}

/** Returns a test of whether a commit may have rewound the consumer group to `offset` between two operations. */
function setBacksIn(log: SteppedLog, operations: OperationTable) {
  const { commits } = log
  const disorderly = rowsWhere(commits.by.length, (commit) => !log.commitIs(commit, ORDERLY))
  const beginnings = Float64Array.from(disorderly, (commit) => commits.by.get(commit))
  return (offset: number, first: number, second: number): boolean => {
    const until = Math.max(operations.completion.get(first), operations.completion.get(second))
    const isBetween = (each: number) => each < until && operations.placedBy(each) > first
    for (let i = lowerBound(beginnings, until) - 1; i >= 0; i--) {
      const commit = disorderly[i] as number
      if (commits.offset.get(commit) <= offset && isBetween(commits.by.get(commit))) return true
    }
    return operations.blindCommits.some(isBetween)
  }
}

const FENCING = "check that offsets are sent in the outputs' transaction, with the consumer's group metadata"

type Output = { readonly log: SteppedLog; readonly send: number }

/**
 * Checks that each record of an input partition produced exactly one output in the partitions `targets`. `undecided`
 * counts the inputs below the committed offset for which that is unknown: every send of their output was indeterminate,
 * and no poll read far enough to settle it.
 */
export function processing(
  { name, commits }: SteppedLog,
  offsets: Float64Array,
  targets: readonly ValuedLog[],
  operations: OperationTable,
): { readonly oddities: readonly Oddity[]; readonly undecided: number } {
  const { oddities, done, tries } = outputsOf(name, targets)
  let undecided = 0
  let commit = 0
  const passes = (offset: number) =>
    commits.offset.get(commit) > offset && operations.hasCommitted(commits.by.get(commit))
  for (const offset of offsets) {
    while (commit < commits.by.length && !passes(offset)) commit++
    if (commit === commits.by.length) break
    if (done.has(offset)) continue
    const tried = tries.get(offset) ?? []
    if (tried.some(({ log, send }) => log.sends.state.get(send) === INFO && !log.passed.has(send))) undecided++
    else {
      const description = `the group committed offset ${commits.offset.get(commit)}, but the record at offset ${offset} has no committed output; ${FENCING}`
      oddities.push({
        name: 'never-processed',
        description,
        invocations: [commits.by.get(commit), ...tried.map(sender)],
      })
    }
  }
  return { oddities, undecided }
}

const sender = ({ log, send }: Output) => log.sends.by.get(send)
const hasFailed = ({ log, send }: Output): boolean => log.sends.state.get(send) === FAIL
const outputText = ({ log, send }: Output) => `${log.sends.value.get(send)} in log '${log.name}'`

/** Indexes output records by their input record's offset, keeping successful sends apart, and reports inputs processed twice. */
function outputsOf(input: string, targets: readonly ValuedLog[]) {
  const oddities: Oddity[] = []
  const done = new Map<number, Output>()
  const tries = new Map<number, Output[]>()
  for (const { log, values } of targets) {
    const { sends = [], offsets = [] } = log.inputs.get(input) ?? {}
    sends.forEach((send, i) => {
      if (values.isRetried(send)) return
      const offset = offsets[i] as number
      const output = { log, send }
      const first = done.get(offset)
      if (!values.isShown(send) && !log.isCommitted(send)) {
        if (tries.get(offset)?.push(output) === undefined) tries.set(offset, [output])
      } else if (first === undefined) done.set(offset, output)
      else if (sender(first) !== sender(output)) {
        // A failed transaction is rightly repeated, however its offsets are sent.
        const failed = [first, output].find(hasFailed)
        const cause = failed ? `${outputText(failed)} is visible although its operation failed` : FENCING
        const description = `the record at offset ${offset} has outputs of two operations, ${outputText(first)} and ${outputText(output)}; ${cause}`
        oddities.push({ name: 'processed-twice', description, invocations: [sender(first), sender(output)] })
      }
    })
  }
  return { oddities, done, tries }
}
