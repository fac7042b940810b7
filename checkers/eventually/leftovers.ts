/** In the test of a service, the facts of the brokers replace probes and timers: an input that they no longer have will not come again. */
import type { History } from '../../harness/core/history/history.ts'
import { isLeftovers, type Leftovers, READ_LEFTOVERS } from '../../harness/core/service.ts'

type Facts<Id> = {
  readonly unsettled: string | undefined
  /** Returns a place that has this input, or that may have it in a message without a readable id. */
  placeOf(input: Id): string | undefined
  isDeadLetter(input: Id): boolean
  /** A place from which the service would get messages at its next start. */
  readonly duePlace: string | undefined
}

/** After the history index `index`, a read of the results is complete. */
export type BrokerFacts = Facts<number> & { readonly index: number }

const UNREAD: Leftovers = { unsettled: 'nothing shows what the brokers still have', places: [] }

export function brokerFactsOf(history: History): BrokerFacts {
  const { f, functions, value } = history.columns
  const read = [...history.operations()].findLast(
    ({ invocation, outcome }) => outcome === 'ok' && functions[f[invocation] as number] === READ_LEFTOVERS,
  )
  const index = read?.completion ?? Infinity
  const answer = read && value[index]
  return { index, ...factsOf(isLeftovers(answer) ? answer : UNREAD) }
}

/** A test with `cluster()` tells lost messages from late ones by these facts too. */
export function factsOf<Id>({ unsettled, places }: Leftovers<Id>): Facts<Id> {
  const named = new Map(places.flatMap(({ place, inputs }) => inputs.map((input) => [input, place] as const)))
  const dead = new Set(places.flatMap(({ kind, inputs }) => (kind === 'dead' ? inputs : [])))
  const unreadable = places.find(({ kind, nameless }) => kind !== 'other' && nameless > 0)
  return {
    unsettled: unsettled ?? undefined,
    placeOf: (input) => named.get(input) ?? unreadable?.place,
    isDeadLetter: (input) => dead.has(input),
    duePlace: places.find(({ kind }) => kind === 'due')?.place,
  }
}
