/** `guarantees --accept` names the findings that are only warnings. */
import { type ChoiceKind, choice } from './option-kinds.ts'

const FINDINGS = ['majority-stalled', 'unexpected-exit'] as const

export type Accepted = (typeof FINDINGS)[number] | 'majority-stalled,unexpected-exit'

/** The command line takes the names in any order. */
export const ACCEPTED: ChoiceKind<Accepted> = {
  ...choice<Accepted>([...FINDINGS, 'majority-stalled,unexpected-exit'], 'result'),
  read(typed, flag) {
    const names = typed.split(',').map((name) => choice(FINDINGS).read(name.trim(), flag))
    return FINDINGS.filter((name) => names.includes(name)).join() as Accepted
  },
}
