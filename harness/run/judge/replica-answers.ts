/**
 * Finds out what each replica showed of a key at the end of a run. A read in a leader's turn shows the replica of that leader, and any
 * other read counts for the node that was called.
 */
import { phaseMarks } from '../../core/history/before-closing.ts'
import type { History } from '../../core/history/history.ts'
import { type KeyAccess, KeyAccesses } from '../../core/history/key-accesses.ts'
import { type PhaseOp, TRANSACTION } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import { listed } from '../../core/listed.ts'

type Key = string | undefined
type Difference = { readonly sentence: string; readonly isOfValues: boolean }

/** A sentence quotes at most this many characters of a value. */
const LONGEST_VALUE = 40

export class ReplicaAnswers {
  readonly accesses: KeyAccesses
  readonly #marks: readonly PhaseOp[]
  /** The index at which the last final reads begin, before any turn. Earlier ones came before the wait for the replicas. */
  readonly #final: number
  readonly #hasOrder: boolean
  readonly #differences = new Map<Key, Difference | undefined>()

  /** Unless a workload has lists, a node may return the elements of a key in any order. */
  constructor(whole: History, hasLists: boolean) {
    this.accesses = new KeyAccesses(whole)
    this.#marks = phaseMarks(whole)
    this.#final = this.#marks.findLast(({ value }) => value.phase === 'final' && !value.leader)?.index ?? Infinity
    this.#hasOrder = hasLists || whole.columns.functions.includes(TRANSACTION)
  }

  /** Returns the node in whose turn the op at this index lies, if any. */
  leaderAt(call: number): string | undefined {
    return this.#marks.findLast(({ index }) => index < call)?.value.leader
  }

  /** Returns the last of these reads from each replica, in the order in which they began. */
  lastOfEach(reads: readonly KeyAccess[]): readonly KeyAccess[] {
    const last = new Map<string | undefined, KeyAccess>()
    for (const read of reads) {
      const node = this.leaderAt(read.call) ?? read.node
      last.set(node, { ...read, node })
    }
    return [...last.values()].sort((a, b) => a.call - b.call)
  }

  atTheEnd(key: Key): readonly KeyAccess[] {
    const accesses = this.accesses.of(key, this.#final)
    // A transaction that writes a key reads its own write.
    const writers = new Set(accesses.flatMap(({ kind, call }) => (kind === 'read' ? [] : call)))
    return this.lastOfEach(accesses.filter(({ call }) => !writers.has(call)))
  }

  /** Returns how the replicas' last answers for this key differ, unless they agree or a late write explains it. */
  differenceOn(key: Key): Difference | undefined {
    if (!this.#differences.has(key)) this.#differences.set(key, this.#difference(key))
    return this.#differences.get(key)
  }

  /** Returns the most telling difference on any key. This key comes first, but another value says more than another revision. */
  anyDifference(first: Key): Difference | undefined {
    let found: Difference | undefined
    for (const key of [first, ...this.accesses.keys]) {
      const difference = this.differenceOn(key)
      if (difference?.isOfValues) return difference
      found ??= difference
    }
    return found
  }

  #difference(key: Key): Difference | undefined {
    const answers = this.atTheEnd(key).filter(({ node }) => node !== undefined)
    const contentOf = ({ value }: KeyAccess): string =>
      JSON.stringify(Array.isArray(value) && !this.#hasOrder ? value.toSorted() : value)
    const stateOf = (answer: KeyAccess): string => `${answer.revision} ${contentOf(answer)}`
    if (new Set(answers.map(stateOf)).size < 2) return undefined
    const changes = this.accesses.of(key).filter(({ kind }) => kind !== 'read')
    const differ = (earlier: KeyAccess, later: KeyAccess): boolean =>
      stateOf(earlier) !== stateOf(later) && !changes.some((change) => mayLieBetween(change, earlier, later))
    if (!answers.some((later, at) => answers.slice(0, at).some((earlier) => differ(earlier, later)))) return undefined
    const sentence = `In the last reads${key === undefined ? '' : ` of key ${key}`}, ${answersText(answers, stateOf)}.`
    return { sentence, isOfValues: new Set(answers.map(contentOf)).size > 1 }
  }
}

/** Sets and lists are too long to quote, so the text names one element that only some of them have. */
function answersText(answers: readonly KeyAccess[], stateOf: (answer: KeyAccess) => string): string {
  const all = answers.map(({ value }) => elementsOf(value))
  const odd = all.flatMap((elements) => [...elements]).find((element) => !all.every((each) => each.has(element)))
  const textOf = (answer: KeyAccess): string =>
    odd === undefined
      ? versionText(answer)
      : `it ${elementsOf(answer.value).has(odd) ? 'with' : 'without'} the element ${valueText(odd)}`
  const byNode = answers.toSorted((a, b) => String(a.node).localeCompare(String(b.node)))
  const groups = [...Map.groupBy(byNode, odd === undefined ? stateOf : textOf).values()]
  const [first, ...others] = groups.map((same) => `${nodesOf(same)} returned ${textOf(same[0] as KeyAccess)}`)
  return `${first}, but ${listed(others)}`
}

/** A write of unknown outcome may take effect at any time, even between two final reads. */
function mayLieBetween(change: KeyAccess, earlier: KeyAccess, later: KeyAccess): boolean {
  if (change.end < earlier.call || change.call > later.end) return false
  return change.kind === 'other' || (shows(later, change) && !shows(earlier, change))
}

export function shows(read: KeyAccess, { value }: KeyAccess): boolean {
  return Array.isArray(read.value) ? read.value.includes(value) : read.value === value
}

function elementsOf(value: Json): ReadonlySet<Json> {
  return new Set(Array.isArray(value) ? value : [])
}

export function nodesOf(answers: readonly KeyAccess[]): string {
  return listed(answers.map(({ node = 'the cluster' }) => node).sort())
}

export function valueText(value: Json): string {
  const text = value === null ? 'no value' : JSON.stringify(value)
  return text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE)}…` : text
}

export function versionText({ value, revision }: KeyAccess): string {
  return revision ? `${valueText(value)} at revision ${revision}` : valueText(value)
}
