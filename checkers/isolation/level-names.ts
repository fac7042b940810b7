/** Warns where a level's name means something else in the tools whose files are read. */
import type { Guarantee, Level } from 'isolation-ts'
import { isolationName } from '../../harness/core/isolation.ts'

/** The sources are src/checker.rs of AWDIT, and docs/consistency-models.md of dbcop. */
const OTHER_MEANINGS: { readonly [level in Level]?: string } = {
  'read-committed':
    'In AWDIT and dbcop, read committed also demands monotonic reads. That level is strong-session-monotonic-read-committed here.',
  'repeatable-read':
    'Here repeatable-read equals serializable. In dbcop, the level of that name is weaker than read-atomic.',
}

/** Returns the notes for a file of dbcop, Cobra, Plume or AWDIT. Without a level, it returns those for all levels. */
export function levelNotes(asked?: Guarantee): readonly string[] {
  const sessions = 'In dbcop, Cobra, Plume and AWDIT, levels include session order'
  if (asked === undefined)
    return [`${sessions}, as the strong-session- levels do here.`, ...Object.values(OTHER_MEANINGS)]
  const meaning = OTHER_MEANINGS[asked.level]
  if (meaning !== undefined) return [meaning]
  if (asked.sessionOrder) return []
  return [`${sessions}. For that, give --isolation ${isolationName({ ...asked, sessionOrder: true })}.`]
}
