/** Declares the anomalies of the checker `delivery`, each with a sample history. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'

const SENT: readonly SampleOperation[] = [
  { f: 'declare', value: { consumer: true, duplicates: false, ordered: true } },
  { f: 'produce', value: 'a' },
  { f: 'produce', value: 'b' },
]

function samples(...wrongly: string[]): DeclaredAnomalies[string]['samples'] {
  const history = (ids: string[]) =>
    [...SENT, ...ids.map((returns) => ({ f: 'receive', returns })), 'final', { f: 'read-all', returns: [] }] as const
  return [{ invalid: history(wrongly), valid: history(['a', 'b']) }]
}

export const DELIVERY_ANOMALIES: DeclaredAnomalies = {
  'lost-message': {
    meaning: 'an acknowledged message was not received, and a completed final read lacks it',
    samples: samples('a'),
  },
  'unexpected-message': { meaning: 'a message was received that nobody had sent', samples: samples('a', 'b', 'c') },
  'duplicate-message': {
    meaning: 'a message arrived twice, although the test forbids duplicates',
    samples: samples('a', 'b', 'a'),
  },
  'reordered-message': {
    meaning: 'an acknowledged message first arrived after one that was sent later, although the test asks for order',
    samples: samples('b', 'a'),
  },
}
