/**
 * Judges the scenario write-skew-after-many-commits from the clients' history. The short transaction has committed, so
 * the server must refuse the long one with a serialization failure.
 */
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ClientOp } from '../../../harness/core/history/op.ts'
import type { Statement } from '../../../harness/core/isolation.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'

const SERIALIZATION_FAILURE = '40001'

export function facts(notes: ScriptNotes, { history }: ScriptEvidence): readonly Fact[] {
  const [long, short, others] = ['long', 'short', 'others'].map((name) => {
    const { completion } =
      [...history.operations()].find(({ invocation }) => invocation === notes.operations[name]) ?? {}
    return completion === undefined ? undefined : (history.op(completion) as ClientOp)
  })
  if (long === undefined || short === undefined || others === undefined) {
    const sentence = 'the end of a transaction is not recorded'
    return [{ name: 'commits-while-open', kind: 'reached', status: 'unknown', sentence, proofs: [] }]
  }
  const isReached = missedTheOther(short) && others.type === 'ok' && long.index > (notes.operations['others'] as number)
  return [
    {
      name: 'commits-while-open',
      kind: 'reached',
      status: isReached ? 'proved' : 'refuted',
      sentence: `the short transaction and ${others.value} others ${isReached ? 'committed' : 'did not commit'} while the long one was open`,
      proofs: [
        { op: short.index, shows: 'the end of the short transaction' },
        { op: others.index, shows: 'the other commits' },
      ],
    },
    {
      name: 'write-skew-refused',
      kind: 'held',
      ...judged(long),
      proofs: [{ op: long.index, shows: 'the end of the long transaction' }],
    },
  ]
}

function judged(long: ClientOp): Pick<Fact, 'status' | 'sentence'> {
  if (missedTheOther(long))
    return { status: 'refuted', sentence: 'both transactions committed, and each missed the write of the other' }
  if (long.type === 'fail' && long.error?.code === SERIALIZATION_FAILURE)
    return { status: 'proved', sentence: `the server refused the long transaction: ${long.error.message}` }
  return {
    status: 'unknown',
    sentence: `the long transaction ended with ${long.error?.message ?? 'an unexpected read'}`,
  }
}

/**
 * Returns true if the transaction committed without seeing the other transaction's append. It then read the initial
 * list [1].
 */
function missedTheOther({ type, value }: ClientOp): boolean {
  return type === 'ok' && (value as readonly Statement[]).some(([f, , seen]) => f === 'r' && String(seen) === '1')
}
