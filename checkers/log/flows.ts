/**
 * Follows the flow of records from the transactions that sent them to those that polled them.
 * - `precommitted-read`: a transaction polled its own record.
 * - `circular-information-flow`: transactions polled each other's records (G1c without write-write edges).
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { FAIL, NO, NumberList, unset } from './log-columns.ts'
import type { Oddity } from './oddity.ts'
import type { OperationTable, ValuedLog } from './step-log.ts'

const READ_COMMITTED = 'check that consumers have isolation.level=read_committed'
/** Writing a cycle down takes time in proportion to its length, so only this many are collected. */
const FLOWS_MAX = 100

/** A transaction on the path of the search, which was reached by the edge `via`. `next` is its next edge to follow. */
type Visit = { readonly of: number; readonly via: number; next: number }

type Named = { readonly key: string; readonly value: number }

export class Flows {
  readonly operations: OperationTable
  /** The logs that have been added to the graph. Each edge names its log by an index into this list. */
  readonly #logs: ValuedLog[] = []
  /**
   * The edges from each operation to the `writer` of each record that it polled, if they can be part of a cycle. `next`
   * chains the edges of one operation into a linked list.
   */
  readonly #edges = { writer: new NumberList(), log: new NumberList(), next: new NumberList() }
  readonly #firstEdge: Int32Array

  constructor(operations: OperationTable) {
    this.operations = operations
    this.#firstEdge = unset(operations.length)
  }

  /** Notes for each operation who polled its records and whose records it polled. Returns the precommitted reads. */
  link({ log, values }: ValuedLog): readonly Oddity[] {
    const { sends, polls } = log
    const number = this.#logs.push({ log, values }) - 1
    const { operations } = this
    const { seenBy, completion } = operations
    const found: Oddity[] = []
    for (let poll = 0, record = 0; poll < polls.by.length; poll++) {
      const reader = polls.by.get(poll)
      for (; record < polls.end.get(poll); record++) {
        const send = values.ofRecord[record] as number
        if (!values.isSent(send)) continue
        const writer = sends.by.get(send)
        const seer = seenBy.get(writer)
        if (seer === NO || polls.completion.get(poll) < completion.get(seer)) seenBy.set(writer, reader)
        if (writer === reader) {
          const description = `a transaction polled ${values.value(send)}, which it had sent itself and not yet committed; ${READ_COMMITTED}`
          found.push({ name: 'precommitted-read', description, invocations: [writer] })
        } else if (sends.state.get(send) !== FAIL && (writer > reader || operations.hasPoll(writer)))
          this.#addEdge(reader, writer, number)
      }
    }
    return found
  }

  #addEdge(reader: number, writer: number, log: number): void {
    const edges = this.#edges
    const first = this.#firstEdge[reader] as number
    if (first !== NO && edges.writer.get(first) === writer) return
    this.#firstEdge[reader] = edges.next.length
    edges.writer.push(writer)
    edges.log.push(log)
    edges.next.push(first)
  }

  /** Finds the first operation that polled any record sent by the operation `writer`, and returns one such record. */
  seenRecord(writer: number): Named {
    return recordPassed(this.#logs, writer, this.operations.seenBy.get(writer))
  }

  /**
   * A transaction can be polled only after it has committed, and so after its own polls. This depth-first search along
   * polled records finds cycles, and chains that lead to a transaction which began after the first one had ended.
   */
  circular(): readonly Oddity[] {
    const { length, completion } = this.operations
    const { writer, next } = this.#edges
    const first = this.#firstEdge
    // For each fully visited transaction, `latest` holds its dependency that began last, and `toLatest` holds the first
    // edge of the path to that dependency.
    const [latest, toLatest, depth] = [unset(length), unset(length), unset(length)]
    const path: Visit[] = []
    const found: Oddity[] = []
    const enter = (of: number, via: number) => {
      if (first[of] !== NO && latest[of] === NO) depth[of] = path.push({ of, via, next: first[of] as number }) - 1
    }
    const leave = (of: number) => {
      let began = of
      for (let edge = first[of] as number; edge !== NO; edge = next.get(edge)) {
        const other = Math.max(writer.get(edge), latest[writer.get(edge)] as number)
        // A record that was polled before its own send began is reported as a garbage read.
        if (other <= began || writer.get(edge) >= completion.get(of)) continue
        began = other
        toLatest[of] = edge
      }
      latest[of] = began
      depth[of] = NO
      path.pop()
      if (began <= completion.get(of) || found.length >= FLOWS_MAX) return
      const chain: number[] = []
      for (let at = of; at !== began; at = writer.get(toLatest[at] as number)) chain.push(toLatest[at] as number)
      found.push(this.#flow(of, chain, 'whose transaction began after the first one had ended'))
    }
    for (let root = 0; root < length; root++) {
      for (enter(root, NO); path.length > 0; ) {
        const visit = path[path.length - 1] as Visit
        const edge = visit.next
        if (edge === NO) leave(visit.of)
        else {
          visit.next = next.get(edge)
          const to = writer.get(edge)
          if (depth[to] === NO) enter(to, edge)
          else if (found.length < FLOWS_MAX) {
            const cycle = path.slice((depth[to] as number) + 1).map(({ via }) => via)
            found.push(this.#flow(to, [...cycle, edge], 'which the first one sent'))
          }
        }
      }
    }
    return found
  }

  #flow(first: number, edges: readonly number[], ending: string): Oddity {
    const { writer, log } = this.#edges
    const invocations = [first, ...edges.map((edge) => writer.get(edge))]
    const links = edges
      .map((edge, i) =>
        recordPassed([this.#logs[log.get(edge)] as ValuedLog], writer.get(edge), invocations[i] as number),
      )
      .map(({ value, key }) => `polled ${value} of log '${key}'`)
      .join(', whose transaction ')
    return {
      name: 'circular-information-flow',
      description: `a transaction ${links}, ${ending}, so a record was polled before its commit; ${READ_COMMITTED}`,
      invocations,
    }
  }
}

/** Finds a record that `writer` sent and `reader` polled. Only reports need it, so it is not stored. */
function recordPassed(logs: readonly ValuedLog[], writer: number, reader: number): Named {
  const recordIn = ({ log, values }: ValuedLog) => {
    const readers = log.polls.by.view()
    const [first, end] = [reader, reader + 1].map((each) => log.firstRecord(lowerBound(readers, each)))
    return values.ofRecord.subarray(first, end).find((id) => values.senders(id)[0] === writer)
  }
  const found = logs.find((each) => recordIn(each) !== undefined) as ValuedLog
  return { key: found.log.name, value: found.values.value(recordIn(found) as number) }
}
