/** A test of the user's own code gives each call any idle process, so a process's number means nothing to the user. This names the callers. */
import { type Caller, History } from './history.ts'

/** The words that come before the key, for each function of own-code.ts. */
const ROLES: ReadonlyMap<string, Caller> = new Map([
  ['declare', { lane: 'rules of', subject: 'the test of' }],
  ['produce', { lane: 'sends to', subject: 'a sender to' }],
  ['receive', { lane: 'consumer of', subject: 'the consumer of' }],
  ['read', { lane: 'reads of', subject: 'a reader of' }],
  ['write', { lane: 'writes of', subject: 'a writer of' }],
])
/** Ordeal makes all other calls itself, such as the final reads. */
const CHECKS: Caller = { lane: 'checks of', subject: 'the check of' }

/** In such a test, an op's `node` is the user's own name for the caller, and not a server. */
export function withCallers({ columns }: History): History {
  const { f, functions, key, keys, node, nodes } = columns
  const caller = (index: number): Caller => {
    const given = nodes[node[index] as number]
    if (given !== undefined) return { lane: given, subject: given }
    const { lane, subject } = ROLES.get(functions[f[index] as number] as string) ?? CHECKS
    const name = keys[key[index] as number] ?? 'the cluster'
    return { lane: `${lane} ${name}`, subject: `${subject} ${name}` }
  }
  return new History({ ...columns, caller })
}
