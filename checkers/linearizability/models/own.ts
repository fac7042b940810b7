/** Adapts user-defined models (harness/contracts/model.ts) for the checker. Their states are compared as JSON. */
import { ILLEGAL } from 'porcupine-ts'
import type { ObjectModel } from '../../../harness/contracts/model.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { HistoryModel } from '../history-model.ts'

/** The models that loaded plugins have added. */
export const OWN_MODELS: readonly ObjectModel[] = []

/**
 * The step limit for shrinking a violation to a small witness. It is low because a user-defined model is slow, and a
 * witness is correct even if it is not the smallest.
 */
const EXPLANATION_STEPS = 100_000

export function ownModel({ name, summary, initial, apply }: ObjectModel): HistoryModel {
  // States are held as JSON text, which is quick to compare. Most states recur often, so this map caches their parsed
  // form.
  const states = new Map([[JSON.stringify(initial), initial]])
  return {
    name,
    summary,
    explanationSteps: EXPLANATION_STEPS,
    model: {
      name,
      init: JSON.stringify(initial),
      step(state, { f, value }, output) {
        const { asked, process } = value as { readonly asked: Json; readonly process: number }
        const answered = output === undefined ? {} : { answered: output as Json }
        const next = apply(states.get(state as string) as Json, { f, asked, process, ...answered })
        if (next === undefined) return ILLEGAL
        const text = JSON.stringify(next)
        if (!states.has(text)) states.set(text, next)
        return text
      },
      describe: ({ f, value }, output) => `${f} ${JSON.stringify(value)} → ${JSON.stringify(output) ?? 'unknown'}`,
    },
    translate: (f, asked, answered, process) => ({
      type: 'operation',
      input: { f, value: { asked, process } },
      ...(answered === undefined ? {} : { output: answered }),
    }),
  }
}
