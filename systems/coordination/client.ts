/** Builds a client for the `leadership` workload from functions that throw on errors. */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'

/** Each of these functions must finish within its deadline. `act` and `commit` send at most one request. */
type Functions = { readonly [f: string]: (value: never, deadlineMs: number) => Promise<Json> }

export const ELECTION_OUTCOMES: readonly OutcomeRow[] = [
  {
    error: 'a commit whose condition is false',
    completion: 'ok',
    source: 'a refusal is an observation: its value is null',
  },
  { error: 'ECONNREFUSED', completion: 'fail', source: 'the request was not sent' },
  { error: 'any error of leads', completion: 'fail', source: 'it changes nothing' },
  { error: 'any other error', completion: 'info', source: 'the request may have arrived' },
]

export function electionClient(functions: Functions, close: () => void): AsyncClient {
  return {
    async invoke({ f, value }, deadlineMs) {
      const perform = functions[f]
      if (perform === undefined)
        return {
          type: 'fail',
          value,
          error: { code: 'UNKNOWN_FUNCTION', message: `the client has no function '${f}'` },
        }
      try {
        return { type: 'ok', value: await perform(value as never, deadlineMs) }
      } catch (error) {
        const { code = 'BAD_REPLY' } = error as { code?: string }
        const type = f === 'leads' || code === 'ECONNREFUSED' ? 'fail' : 'info'
        return { type, value, error: { code, message: messageOf(error) } }
      }
    },
    close: async () => close(),
  }
}
