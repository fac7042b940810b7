/**
 * Facts are the named proof obligations of a directed scenario. Each is proved, refuted or unknown, and points to its
 * evidence.
 */

/**
 * A pointer to evidence: a position in a member's log, a record of the message trace, or an op of the history. `shows`
 * describes the evidence in a few words.
 */
export type Proof =
  | { readonly node: string; readonly file: string; readonly offset: number; readonly shows: string }
  | { readonly trace: number; readonly shows: string }
  | { readonly op: number; readonly shows: string }

/**
 * A `reached` fact states that the scenario produced the intended situation. A `held` fact states the guarantee itself.
 */
export type FactKind = 'reached' | 'held'
export type FactStatus = 'proved' | 'refuted' | 'unknown'

/** The likely cause of a violation and its remedy, both as full sentences. */
export type Guess = { readonly cause: string; readonly cure: string }

export type Fact = {
  /** The fact's name in kebab-case, unique within its scenario. */
  readonly name: string
  readonly kind: FactKind
  readonly status: FactStatus
  /** The finding as a readable sentence, such as 'n2, n3 and n4 held (3, 17) before any state of term 4'. */
  readonly sentence: string
  readonly proofs: readonly Proof[]
  /** The usual cause and remedy when this claim is refuted. Nothing proves that the cause applies to this run. */
  readonly guess?: Guess
  /** What the read that refuted this showed: a stale value, an old one even after a later commit, or a wrong element of a collection. */
  readonly symptom?: 'stale' | 'old-value' | 'missing' | 'doubled' | 'removed'
  /** Only the records of earlier releases have this. */
  readonly missesEarlierWrites?: true
  /** Only the records of earlier releases have this. */
  readonly isLateAnswer?: true
  /** Set if the check failed on an observed event, so that waiting longer could not have helped. The flag is not stored. */
  readonly isWitnessed?: true
}

/** These values of a fact's `symptom` show that an acknowledged write is gone. */
export const LOSS_SYMPTOMS: readonly (string | undefined)[] = ['old-value', 'missing']

/**
 * The outcome of a directed scenario:
 * - held: every fact is proved, and no checker found a violation.
 * - violated: the intended situation was reached, and a fact about the guarantee is refuted or a checker found a violation.
 * - not reached: a fact about reaching the situation is refuted or unknown, so the guarantee was not tested.
 * - undecided: the situation was reached, but a fact about the guarantee is unknown.
 */
export type ScenarioOutcome = 'held' | 'violated' | 'not reached' | 'undecided'

/** The name of the default assertion of a scenario that states no guarantee of its own: the checkers must find the history valid. */
export const CHECKERS_FACT = 'history-is-valid'

/** The name of the assertion that the nodes' parsed logs agree with what a black-box scenario has concluded. */
export const LOGS_FACT = 'logs-agree'

export function concludeFacts(facts: readonly Fact[]): ScenarioOutcome {
  const of = (kind: FactKind) => facts.filter((fact) => fact.kind === kind)
  const reached = of('reached')
  const guarantee = of('held')
  // A scenario proves nothing unless it has both a fact about reaching the situation and a fact about the guarantee.
  if (reached.length === 0 || guarantee.length === 0) return 'not reached'
  if (reached.some(({ status }) => status !== 'proved')) return 'not reached'
  if (guarantee.some(({ status }) => status === 'refuted')) return 'violated'
  return guarantee.every(({ status }) => status === 'proved') ? 'held' : 'undecided'
}
