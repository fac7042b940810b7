/** In the test of a service, the facts of the brokers replace probes and timers: an input that they no longer have will not come again. */
import type { History } from '../../harness/core/history/history.ts'
import { isLeftovers, type Leftovers, READ_LEFTOVERS } from '../../harness/core/service.ts'

export type BrokerFacts = {
  /** The history index after which a read of the results is complete. */
  readonly index: number
  readonly unsettled: string | undefined
  /** Returns a place that has this input, or that may have it in a message without a readable id. */
  placeOf(input: number): string | undefined
  isDeadLetter(input: number): boolean
  /** A place from which the service would get messages at its next start. */
  readonly duePlace: string | undefined
}

const UNREAD: Leftovers = { unsettled: 'nothing shows what the brokers still have', places: [] }

export function brokerFactsOf(history: History): BrokerFacts {
  const { f, functions, value } = history.columns
  const read = [...history.operations()].findLast(
    ({ invocation, outcome }) => outcome === 'ok' && functions[f[invocation] as number] === READ_LEFTOVERS,
  )
  const index = read?.completion ?? Infinity
  const answer = read && value[index]
  const { unsettled, places } = isLeftovers(answer) ? answer : UNREAD
  const named = new Map(places.flatMap(({ place, inputs }) => inputs.map((input) => [input, place] as const)))
  const dead = new Set(places.flatMap(({ kind, inputs }) => (kind === 'dead' ? inputs : [])))
  const unreadable = places.find(({ kind, nameless }) => kind !== 'other' && nameless > 0)
  return {
    index,
    unsettled: unsettled ?? undefined,
    placeOf: (input) => named.get(input) ?? unreadable?.place,
    isDeadLetter: (input) => dead.has(input),
    duePlace: places.find(({ kind }) => kind === 'due')?.place,
  }
}
