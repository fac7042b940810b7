/** In the test of a service, the facts of the brokers replace probes and timers: an input that they no longer have will not come again. */
import type { History } from '../../harness/core/history/history.ts'
import { type Facts, factsOf, isLeftovers, type Leftovers, READ_LEFTOVERS } from '../../harness/core/service.ts'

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
