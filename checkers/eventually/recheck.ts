/**
 * An independent cross-check of the checker `eventually`, with which it shares no code. That checker sorts and counts
 * reads. This replays the ops in order, and notes at each read's invocation which values the read must return.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import { type EffectRules, USUAL_EFFECT_RULES } from '../../harness/core/eventually.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isFaultChange, isPhaseOp, type Op } from '../../harness/core/history/op.ts'
import { type Leftovers, READ_LEFTOVERS } from '../../harness/core/service.ts'

type Add = { readonly call: ClientOp; end?: ClientOp }

/** The values that reads returned for one node, key and consumer. `seen` has them in order of first appearance. */
type List = { readonly seen: Set<number>; last?: { readonly call: ClientOp; readonly shown: readonly number[] } }

export function recheckEventually(history: History, run: RunFacts): readonly RecheckFinding[] {
  const replay = new Replay(run.effects ?? USUAL_EFFECT_RULES)
  for (const op of history.ops()) replay.note(op)
  return replay.findings(run.isNotRecovered !== true && run.unfinished === undefined)
}

class Replay {
  readonly #rules: EffectRules
  readonly #found = new Map<string, RecheckFinding>()
  readonly #adds = new Map<number, Add>()
  readonly #accepted = new Map<string | undefined, Add[]>()
  readonly #nodes = new Set<string | undefined>()
  readonly #lists = new Map<string, List>()
  /** Each process's pending operation. For a read, `owed` counts the values that earlier reads returned, which it must return too. */
  readonly #open = new Map<number, { readonly call: ClientOp; readonly owed: number }>()
  #final: Op | undefined
  #leftovers: ClientOp | undefined
  #changedNs = 0
  #watchUntilNs = 0

  constructor(rules: EffectRules) {
    this.#rules = rules
  }

  note(op: Op): void {
    if (isPhaseOp(op) && op.value.phase === 'final') this.#final = op
    if (isFaultChange(op) && this.#final === undefined) this.#watchUntilNs = op.time + (this.#rules.watchMs ?? 0) * 1e6
    if (isClientOp(op) && op.f === READ_LEFTOVERS && op.type === 'ok') this.#leftovers = op
    if (!isClientOp(op) || (op.f !== 'add' && op.f !== 'read')) return
    if (op.type === 'invoke') {
      this.#nodes.add(op.node)
      if (!this.#accepted.has(op.key)) this.#accepted.set(op.key, [])
      if (op.f === 'add') this.#adds.set(op.value as number, { call: op })
      this.#open.set(op.process, { call: op, owed: op.f === 'read' ? this.#listOf(op).seen.size : 0 })
      return
    }
    const { call, owed } = this.#open.get(op.process) ?? { call: op, owed: 0 }
    const add = op.f === 'add' ? this.#adds.get(call.value as number) : undefined
    if (add !== undefined) add.end = op
    if (op.type !== 'ok') return
    if (add === undefined) this.#read(call, op, owed)
    else {
      this.#accepted.get(call.key)?.push(add)
      this.#changedNs = op.time
    }
  }

  findings(isRecovered: boolean): readonly RecheckFinding[] {
    const views = [...this.#accepted].flatMap(([key, accepted]) =>
      [...this.#nodes].flatMap((node) =>
        Array.from({ length: this.#rules.consumers }, (_, i) => ({ key, accepted, ...this.#list(key, i + 1, node) })),
      ),
    )
    for (const { key, seen } of views)
      for (const number of seen) {
        const add = this.#adds.get(number)
        if (add?.call.key === key && add?.end?.type === 'fail') this.#report('refused-effect', key)
      }
    const isSettled = views.every(({ accepted, seen, last }) => {
      const probes = accepted.filter(({ call }) => this.#isFinal(call))
      const probedNodes = new Set(probes.map(({ call }) => call.node))
      const isProbed = accepted.every(({ call }) => probedNodes.has(call.node))
      const isQuiet = last && this.#isFinal(last.call) && last.call.time - this.#changedNs >= this.#rules.quietMs * 1e6
      const isWatched = last && last.call.time >= this.#watchUntilNs
      return isProbed && isQuiet && isWatched && probes.every(({ call }) => seen.has(call.value as number))
    })
    if (this.#rules.hasBrokerFacts) for (const { last } of views) this.#compareWithBrokers(last)
    else if (isRecovered && isSettled)
      for (const { key, last } of views)
        if (last && this.#lacksDue(last.call, last.shown)) this.#report('lost-input', key)
    return [...this.#found.values()]
  }

  #compareWithBrokers(last: List['last']): void {
    if (last === undefined || this.#leftovers === undefined || last.call.index < this.#leftovers.index) return
    const { unsettled, places } = this.#leftovers.value as Leftovers
    if (unsettled !== null || places.some(({ kind, nameless }) => nameless > 0 && kind !== 'other')) return
    if (this.#lacksDue(last.call, last.shown.concat(places.flatMap(({ inputs }) => inputs))))
      this.#report('lost-input', last.call.key)
  }

  #read(call: ClientOp, end: ClientOp, owed: number): void {
    const { key } = call
    const list = this.#listOf(call)
    const shown = end.value as readonly number[]
    const distinct = new Set(shown)
    if (distinct.size < shown.length && this.#rules.each !== 'at-least-once') this.#report('duplicate-effect', key)
    if (!this.#rules.hasBrokerFacts && !hasFirst(distinct, list.seen, owed)) this.#report('vanished-effect', key)
    const adds = [...distinct].flatMap((number) => this.#adds.get(number) ?? []).filter((add) => add.call.key === key)
    if (adds.length < distinct.size) this.#report('unexpected-effect', key)
    if (this.#rules.isOrdered && isReordered(adds)) this.#report('reordered-effect', key)
    if (this.#rules.withinMs !== undefined && this.#lacksDue(call, shown)) this.#report('overdue-effect', key)
    const { last, seen } = list
    const isSame =
      last && this.#isFinal(last.call) && last.shown.length === shown.length && hasFirst(seen, distinct, Infinity)
    if (!isSame) this.#changedNs = end.time
    for (const number of distinct) seen.add(number)
    list.last = { call, shown }
  }

  /** Returns true if a final read lacks an acknowledged add whose deadline for becoming visible, if any, had passed. */
  #lacksDue(read: ClientOp, shown: readonly number[]): boolean {
    const { each, withinMs = 0 } = this.#rules
    if (each === 'at-most-once' || !this.#isFinal(read)) return false
    const there = new Set(shown)
    const sinceNs = ({ end }: Add) => Math.max(end?.time ?? 0, this.#final?.time ?? 0)
    return (this.#accepted.get(read.key) ?? []).some(
      (add) => !there.has(add.call.value as number) && read.time - sinceNs(add) >= withinMs * 1e6,
    )
  }

  #isFinal({ index }: ClientOp): boolean {
    return this.#final !== undefined && index > this.#final.index
  }

  #listOf({ key, value, node }: ClientOp): List {
    return this.#list(key, Number(value ?? 1), node)
  }

  #list(key: string | undefined, consumer: number, node: string | undefined): List {
    const id = JSON.stringify([key, consumer, node])
    const list = this.#lists.get(id) ?? { seen: new Set() }
    this.#lists.set(id, list)
    return list
  }

  #report(name: string, key: string | undefined): void {
    this.#found.set(`${name} ${key}`, { name, ...(key !== undefined && { key }) })
  }
}

/** Returns true if `set` has the first `count` numbers of `wanted`. */
function hasFirst(set: ReadonlySet<number>, wanted: ReadonlySet<number>, count: number): boolean {
  let left = count
  for (const number of wanted) {
    if (left-- === 0) break
    if (!set.has(number)) return false
  }
  return true
}

/** Returns true if add A is listed before add B although B was acknowledged before A was invoked. */
function isReordered(adds: readonly Add[]): boolean {
  let earliest = Infinity
  return adds.toReversed().some(({ call, end }) => {
    if (call.index > earliest) return true
    if (end?.type === 'ok') earliest = Math.min(earliest, end.index)
    return false
  })
}
