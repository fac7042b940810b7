/** Splits a history of the workload `eventually` into the requests sent (inputs) and the reads of which were processed (effects). */
import type { EffectRules } from '../../harness/core/eventually.ts'
import { type History, NO_NAME, type Operation } from '../../harness/core/history/history.ts'
import { isFaultChange } from '../../harness/core/history/op.ts'
import { finalPhaseStart } from '../stats.ts'
import { type BrokerFacts, brokerFactsOf } from './leftovers.ts'

/** `key` and `node` are indexes into the history's name tables. */
export type Input = Operation & { readonly number: number; readonly key: number; readonly node: number }

/** A successful read. `shown` holds the numbers of the requests that it reported as processed. */
export type Read = { readonly invocation: number; readonly completion: number; readonly shown: readonly number[] }

/**
 * One node's reports of which requests for one key a consumer has processed. Each node is checked separately, so that a
 * lagging replica does not seem to have lost what another has already reported.
 */
export type View = {
  readonly key: number
  readonly consumer: number
  readonly node: number
  /** The reads in order of invocation. */
  readonly reads: readonly Read[]
  /** The acknowledged requests for this key, in order of completion. */
  readonly accepted: readonly Input[]
}

export type EffectsHistory = {
  readonly history: History
  readonly rules: EffectRules
  readonly inputs: ReadonlyMap<number, Input>
  /** Every combination of key, consumer and node, even if it was never read. */
  readonly views: readonly View[]
  /** The history index at which the final phase begins, or Infinity. Later requests only test whether the application works again. */
  readonly final: number
  /** The time at which a fault last began or ended before the final phase. */
  readonly lastFaultNs: number | undefined
  readonly brokers: BrokerFacts | undefined
}

/** Returns a description of the problem if the history has values that the workload does not produce. */
export function effectsHistory(history: History, rules: EffectRules): EffectsHistory | string {
  const { f, functions, value, key, node } = history.columns
  const inputs = new Map<number, Input>()
  const reads = new Map<string, Read[]>()
  const [keys, nodes] = [new Set<number>(), new Set<number>()]
  for (const operation of history.operations()) {
    const { invocation, completion = -1, outcome } = operation
    const [name, asked] = [functions[f[invocation] as number], value[invocation]]
    if (name !== 'add' && name !== 'read') continue
    const place = { key: key[invocation] as number, node: node[invocation] as number }
    keys.add(place.key)
    nodes.add(place.node)
    if (name === 'add') {
      if (typeof asked !== 'number' || inputs.has(asked)) return `op ${invocation} does not add a new number`
      inputs.set(asked, { ...operation, ...place, number: asked })
    } else if (outcome === 'ok') {
      const [shown, consumer] = [value[completion], Number(asked ?? 1)]
      if (!Array.isArray(shown) || shown.some((each) => typeof each !== 'number'))
        return `op ${completion} does not return a list of numbers`
      if (!Number.isInteger(consumer) || consumer < 1 || consumer > rules.consumers)
        return `op ${invocation} names no consumer from 1 to ${rules.consumers}`
      const id = [place.key, consumer, place.node].join()
      if (!reads.has(id)) reads.set(id, [])
      reads.get(id)?.push({ invocation, completion, shown })
    }
  }
  const ok = [...inputs.values()].filter(({ outcome }) => outcome === 'ok')
  const accepted = Map.groupBy(ok.sort(byCompletion), (input) => input.key)
  const consumers = Array.from({ length: rules.consumers }, (_, i) => i + 1)
  const views = [...keys]
    .flatMap((key) => consumers.flatMap((consumer) => [...nodes].map((node) => ({ key, consumer, node }))))
    .map((at) => ({
      ...at,
      reads: reads.get([at.key, at.consumer, at.node].join()) ?? [],
      accepted: accepted.get(at.key) ?? [],
    }))
  const final = finalPhaseStart(history) ?? Infinity
  const lastFaultNs = history.columns.time.findLast((_, i) => i < final && isFaultChange(history.op(i)))
  return { history, rules, inputs, views, final, lastFaultNs, brokers: rules.hasBrokerFacts && brokerFactsOf(history) }
}

export function byCompletion(a: Pick<Operation, 'completion'>, b: Pick<Operation, 'completion'>): number {
  return (a.completion ?? 0) - (b.completion ?? 0)
}

/** Returns a text such as ' of key k2 at consumer 3'. A run's only key or only consumer is left out. */
export function placeText({ history, rules }: EffectsHistory, { key, consumer }: View): string {
  const { keys } = history.columns
  const ofKey = keys.length > 1 && key !== NO_NAME ? ` of key ${keys[key]}` : ''
  return `${ofKey}${rules.consumers > 1 ? ` at consumer ${consumer}` : ''}`
}

/** Returns true if reads are checked separately for several nodes. Only then do messages name a node, as clients may read any service. */
export function namesNodes({ views }: EffectsHistory): boolean {
  return views.some(({ node }) => node !== views[0]?.node)
}
