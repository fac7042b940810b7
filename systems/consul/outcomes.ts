/** Decides whether each error of Consul means `ok`, `fail` or `info`. The sources are those of Consul 1.7.3 and 1.21.0. */
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'

/** A server that forwards a request puts "rpc error making call: " before the error of the next server. */
const NOT_PROPOSED = /^(rpc error making call: )*(No cluster leader$|rpc error getting client: )/

/** Returns whether this error of a transaction proves that it was not applied, and never will be. */
export function provesNoChange({ code, message }: { readonly code: string; readonly message: string }): boolean {
  return code === 'ECONNREFUSED' || (code === 'HTTP_500' && NOT_PROPOSED.test(message))
}

export const outcomes: readonly OutcomeRow[] = [
  {
    error: 'any error of a read, or of the read with which cas and append begin',
    completion: 'fail',
    source: 'no change is under way',
  },
  { error: 'ECONNREFUSED', completion: 'fail', source: 'the request was not sent' },
  {
    error: 'HTTP 409 of cas or commit',
    completion: 'ok',
    source: 'a refusal is an observation: cas reads again and reports what it saw, and the value of a commit is null',
  },
  {
    error: 'HTTP 409 of write or append (ROLLED_BACK)',
    completion: 'fail',
    source:
      'agent/txn_endpoint.go: the transaction was rolled back. No earlier copy of it was applied, because canRetry in ' +
      'agent/consul/rpc.go lets a server forward a transaction again only if it was not proposed',
  },
  {
    error: '"No cluster leader" of write, cas or append',
    completion: 'fail',
    source: 'agent/consul/rpc.go, canRetry: "no state could have been changed"',
  },
  {
    error: '"rpc error getting client" of write, cas or append',
    completion: 'fail',
    source: 'agent/pool/pool.go: the server got no stream to the leader, so it forwarded nothing',
  },
  {
    error: 'any other error of a change, such as "leadership lost while committing log", EOF or no answer',
    completion: 'info',
    source: 'the entry may be in a log, and a later leader may commit it',
  },
]
