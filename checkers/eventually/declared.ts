/** Declares the anomalies of the checker `eventually`, each with a sample history. */
import type { DeclaredAnomalies, SampleHistory, SampleOperation } from '../../harness/contracts/checker.ts'
import { type EffectRules, USUAL_EFFECT_RULES } from '../../harness/core/eventually.ts'

const add = (value: number): SampleOperation => ({ f: 'add', value })
const refused = (value: number): SampleOperation => ({ ...add(value), type: 'fail' })
const read = (...returns: number[]): SampleOperation => ({ f: 'read', returns })
/** Builds a final phase that adds 9 to prove that processing still works, and then twice reads `shown` followed by 9. */
const settles = (...shown: number[]): SampleHistory => ['final', add(9), read(...shown, 9), read(...shown, 9)]
/** The ops of a sample history are only nanoseconds apart, so the checker must not demand a quiet period at the end. */
const facts = (rules: Partial<EffectRules> = {}) => ({ effects: { ...USUAL_EFFECT_RULES, quietMs: 0, ...rules } })

export const EVENTUALLY_ANOMALIES: DeclaredAnomalies = {
  'lost-input': {
    meaning:
      'the effect of an accepted input is missing, although later inputs had theirs and nothing changes any more',
    samples: [{ facts: facts(), invalid: [add(1), ...settles()], valid: [add(1), read(), ...settles(1)] }],
  },
  'overdue-effect': {
    meaning: 'the effect of an accepted input was still missing after the time limit',
    samples: [
      {
        facts: facts({ withinMs: 0 }),
        invalid: [add(1), 'final', read()],
        valid: [add(1), read(), ...settles(1)],
      },
    ],
  },
  'vanished-effect': {
    meaning:
      'a read lacks an effect that its node had shown before, or every replica lacks a write that a client had read',
    samples: [{ facts: facts(), invalid: [add(1), read(1), read()], valid: [add(1), read(), read(1), ...settles(1)] }],
  },
  'refused-effect': {
    meaning: 'an input that definitely failed had an effect',
    samples: [{ facts: facts(), invalid: [refused(1), ...settles(1)], valid: [refused(1), add(2), ...settles(2)] }],
  },
  'unexpected-effect': {
    meaning: 'a read shows the effect of an input that no client had sent under that key',
    samples: [{ facts: facts(), invalid: [add(1), ...settles(1, 2)], valid: [add(1), ...settles(1)] }],
  },
  'duplicate-effect': {
    meaning: 'an input had its effect more than once',
    samples: [{ facts: facts(), invalid: [add(1), ...settles(1, 1)], valid: [add(1), ...settles(1)] }],
  },
  'reordered-effect': {
    meaning: 'an input had its effect before one of the same key that was accepted before it was sent',
    samples: [
      {
        facts: facts({ isOrdered: true }),
        invalid: [add(1), add(2), ...settles(2, 1)],
        valid: [add(1), add(2), ...settles(1, 2)],
      },
    ],
  },
}
