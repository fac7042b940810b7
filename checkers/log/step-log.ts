/** Holds what the rules need to know about transactions and consumer-group operations, in columns like those of log-columns.ts. */
import { FAIL, INFO, LogColumns, NO, NumberList, OK, STATE_OF } from './log-columns.ts'
import type { LogValues } from './log-values.ts'
import type { Oddity } from './oddity.ts'
import type { StepOperation } from './steps.ts'

/** The last rebalance of a partition, and the operation during which the consumer learned of it. */
export type Rebalanced = { readonly isOwner: boolean; readonly by: number }
/** The first record that a consumer polled after it was assigned the partition, which happened in the operation `assigned`. */
type Start = { readonly offset: number; readonly assigned: number; readonly by: number }
/** A consumer's pass over a log from its beginning. `emptyPoll` is its latest poll, if that returned nothing. */
export type LogPass = { readonly by: number; emptyPoll: number }

/** A commit of a group's offset that did not fail. */
type Commit = {
  readonly by: number
  readonly offset: number
  readonly process: number
  /** The first poll of this partition within the operation that committed the offset. */
  readonly firstPoll: number
  /** The partition's last rebalance. It is undefined if the history does not show whether the consumer owned the partition. */
  readonly rebalance: Rebalanced | undefined
  /** True if the consumer owned the partition, and reached the committed offset by polling from the group's starting offset. */
  readonly isOrderly: boolean
  readonly isSubscribed: boolean
}

export const [OWNER, ORDERLY, SUBSCRIBED] = [1, 2, 4]

export class SteppedLog extends LogColumns {
  readonly name: string
  /** The offset commits, stored by column (see `Commit`). `traits` packs the flags OWNER, ORDERLY and SUBSCRIBED. */
  readonly commits = {
    by: new NumberList(),
    offset: new NumberList(),
    process: new NumberList(),
    firstPoll: new NumberList(),
    rebalancedIn: new NumberList(),
    traits: new NumberList(),
  }
  /** For consume-transform-produce: maps each source topic to the sends derived from its records, and those records' offsets. */
  readonly inputs = new Map<string, { readonly sends: number[]; readonly offsets: number[] }>()
  /** The sends that no poll shows, although polls show a later record of the log. */
  readonly passed = new Set<number>()
  readonly stepsBack: Oddity[] = []
  readonly starts: Start[] = []
  readonly replays: LogPass[] = []

  constructor(name: string) {
    super()
    this.name = name
  }

  /** Notes the topic and offset of the consumed record from which the next send is derived. */
  addInput(key: string, offset: number): void {
    const made = this.inputs.get(key) ?? { sends: [], offsets: [] }
    made.sends.push(this.sends.by.length)
    made.offsets.push(offset)
    this.inputs.set(key, made)
  }

  addCommit({ by, offset, process, firstPoll, rebalance, isOrderly, isSubscribed }: Commit): void {
    const { commits } = this
    commits.by.push(by)
    commits.offset.push(offset)
    commits.process.push(process)
    commits.firstPoll.push(firstPoll)
    commits.rebalancedIn.push(rebalance?.by ?? NO)
    commits.traits.push((rebalance?.isOwner ? OWNER : 0) | (isOrderly ? ORDERLY : 0) | (isSubscribed ? SUBSCRIBED : 0))
  }

  commitIs(commit: number, trait: number): boolean {
    return (this.commits.traits.get(commit) & trait) !== 0
  }
}

/** The sends and polls of one partition, with the table that numbers its record values. */
export type ValuedLog = { readonly log: SteppedLog; readonly values: LogValues }

/** The bit flags of an operation. The two lowest bits hold the state of its sends. */
const [STATE_BITS, IS_TXN, IS_COMMIT, HAS_POLL] = [3, 4, 8, 16]

/** A table of operations, indexed by the position of their invocation. Unused rows count as failed operations. */
export class OperationTable {
  readonly completion = new NumberList()
  /** For each operation that sent records, the first operation to complete among those that polled one of the records. */
  readonly seenBy = new NumberList()
  /** The operations of unknown outcome that may have committed any offset, since their polls were not recorded. */
  readonly blindCommits: number[] = []
  readonly #traits = new NumberList()

  get length(): number {
    return this.#traits.length
  }

  add({ f, invocation, completion, outcome, steps }: StepOperation, hasPoll: boolean): void {
    while (this.length < invocation) this.#push(NO, FAIL)
    const kind = f === 'txn' && steps.length > 0 ? IS_TXN : f === 'commit' ? IS_COMMIT : 0
    this.#push(completion, STATE_OF[outcome] | kind | (hasPoll ? HAS_POLL : 0))
  }

  #push(completion: number, traits: number): void {
    this.completion.push(completion)
    this.seenBy.push(NO)
    this.#traits.push(traits)
  }

  state(operation: number): number {
    return this.#traits.get(operation) & STATE_BITS
  }

  isTransaction(operation: number): boolean {
    return (this.#traits.get(operation) & IS_TXN) !== 0
  }

  hasPoll(operation: number): boolean {
    return (this.#traits.get(operation) & HAS_POLL) !== 0
  }

  /** A transaction of unknown outcome has committed if any poll shows one of its records. */
  hasCommitted(operation: number): boolean {
    const state = this.state(operation)
    return state === OK || (state === INFO && this.seenBy.get(operation) !== NO)
  }

  /**
   * Returns the time by which a commit must have reached the broker. A transaction sends its offsets before it ends,
   * but a plain commit of unknown outcome may arrive at any later time.
   */
  placedBy(operation: number): number {
    const isLoose = this.state(operation) === INFO && (this.#traits.get(operation) & IS_COMMIT) !== 0
    return isLoose ? Number.POSITIVE_INFINITY : this.completion.get(operation)
  }
}
