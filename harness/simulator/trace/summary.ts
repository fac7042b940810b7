/**
 * Summarises the notes up to a violation: it finds the log entries that the violation concerns, and the sentence that
 * explains it best.
 */
import { type EntryId, idText } from '../../core/raft/message.ts'
import { isCommitted } from './answers.ts'
import type { CommittedEntries } from './committed-entries.ts'
import { findingText, type InsideFocus } from './focus.ts'
import type { Note } from './note.ts'

const SUBJECTS_MAX = 4

/**
 * Returns the log entries that the violation concerns: those that occur in the most recorded events of the weight
 * 'wrong', with later entries first among equals. If no such event names an entry, all events count.
 */
export function subjectsOf(notes: readonly Note[]): readonly EntryId[] {
  const wrong = notes.filter(({ weight }) => weight === 'wrong')
  const counted = wrong.some(({ entries }) => entries.length > 0) ? wrong : notes
  const ids = new Map(counted.flatMap(({ entries }) => entries).map((id) => [idText(id), id]))
  const times = (id: EntryId) => counted.filter((note) => isAbout(note, id)).length
  return [...ids.values()]
    .reverse()
    .sort((a, b) => times(b) - times(a))
    .slice(0, SUBJECTS_MAX)
}

/**
 * Returns one sentence that explains the violation: that of the first event of the weight 'wrong' (such as a breach of
 * Raft's rules) about the log entry with the most such events. For example, among many writes that were applied too
 * early, it picks the one that was later lost. It falls back on a monitor's finding, and then on an event that is legal
 * but suspicious ('odd').
 */
export function summaryOf(
  notes: readonly Note[],
  { findings }: InsideFocus,
  committed: CommittedEntries,
): string | undefined {
  const wrong = withoutHarmlessAnswers(
    notes.filter(({ weight }) => weight === 'wrong'),
    committed,
  )
  const [subject] = subjectsOf(wrong)
  const first = subject === undefined ? wrong[0] : wrong.find((note) => isAbout(note, subject))
  if (first !== undefined) return first.sentence
  const [finding] = findings
  return finding === undefined ? notes.find(({ weight }) => weight === 'odd')?.sentence : findingText(finding)
}

/** Among writes acknowledged before their commit, keeps only those that never committed, if any, as they explain the failure best. */
function withoutHarmlessAnswers(wrong: readonly Note[], committed: CommittedEntries): readonly Note[] {
  const answers = wrong.filter(({ kind, entries }) => kind === 'operation' && entries.length > 0)
  const harmless = answers.filter(({ entries }) => entries.some((id) => isCommitted(committed, id)))
  return harmless.length === answers.length ? wrong : wrong.filter((note) => !harmless.includes(note))
}

function isAbout({ entries }: Note, id: EntryId): boolean {
  return entries.some(({ term, index }) => term === id.term && index === id.index)
}
