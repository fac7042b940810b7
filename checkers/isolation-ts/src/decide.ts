/** Chooses the algorithm that decides a guarantee. */
import { type Meter, TRY_SHARE } from './budget.ts'
import { type Decision, isRefutation, type Witness } from './decision.ts'
import { hasTimes, isAnsweredRead } from './history.ts'
import { COUNTER, REGISTER } from './indexed/columns.ts'
import type { IndexedHistory } from './indexed/indexed-history.ts'
import { type Guarantee, isAtLeast } from './levels.ts'
import { type Assumptions, type Observation, observe } from './reads/observe.ts'
import { wrongTotal } from './reads/wrong-total.ts'
import { decideStrong } from './strong/strong.ts'
import { chooseSources, decideWith, sourcesIn } from './weak/choose-sources.ts'
import { decideReadUncommitted } from './weak/read-uncommitted.ts'
import { decideWeak } from './weak/weak.ts'

/**
 * With about this many sessions, checking causal consistency takes as long as checking prefix consistency in real-time
 * order.
 */
const FEW_SESSIONS = 1_000
/** Reading one operation takes the time of this many steps. */
const OP_STEPS = 20

/** Returns a witness or a refutation of the guarantee. Throws BudgetSpent. */
export function decide(
  indexed: IndexedHistory,
  guarantee: Guarantee,
  meter: Meter,
  assumed: Assumptions = new Map(),
): Decision {
  meter.spend(OP_STEPS * indexed.opCount)
  if (guarantee.level === 'read-uncommitted') return decideReadUncommitted(indexed, guarantee, meter)
  const observation = observe(indexed, assumed)
  if (isRefutation(observation)) return observation
  const decision = decideObserved(observation, guarantee, meter)
  // The reads of optional transactions (unknown outcome) were left out. They count if the transaction committed, so
  // both outcomes are tried.
  const reader = observation.optional.find((txn) => indexed.history[txn]?.ops.some(isAnsweredRead))
  if (reader === undefined || isRefutation(decision)) return decision
  const ifAborted = decide(indexed, guarantee, meter, new Map(assumed).set(reader, false))
  if (!isRefutation(ifAborted)) return ifAborted
  const ifCommitted = decide(indexed, guarantee, meter, new Map(assumed).set(reader, true))
  return isRefutation(ifCommitted) ? { suspects: [...ifAborted.suspects, ...ifCommitted.suspects] } : ifCommitted
}

function decideObserved(observation: Observation, guarantee: Guarantee, meter: Meter): Decision {
  const { level } = guarantee
  const notAtomic = wrongTotal(observation, meter)
  if (notAtomic !== undefined && isAtLeast(level, 'read-atomic')) return notAtomic
  if (isAtLeast(level, 'prefix'))
    return tryStronger(observation, guarantee, meter) ?? decideStrong(observation, guarantee, meter)
  const ofKnownReads = decideKnownReads(observation, guarantee, meter)
  if (observation.ambiguous.length === 0 || isRefutation(ofKnownReads)) return ofKnownReads
  const stronger = notAtomic === undefined ? tryStronger(observation, guarantee, meter) : undefined
  if (stronger === undefined) return chooseSources(observation, guarantee, ofKnownReads, meter)
  return decideWith(observation, sourcesIn(stronger, observation, meter), guarantee, meter)
}

/**
 * The cost of checking causality grows with the number of paths that cover the graph. Few sessions give few paths, so
 * session order is tried first. With many sessions, prefix consistency in real-time order is cheaper to check, and it
 * implies causal consistency.
 */
function decideKnownReads(observation: Observation, guarantee: Guarantee, meter: Meter): Decision {
  if (guarantee.level !== 'causal') return decideWeak(observation, guarantee, meter)
  const { columns, history } = observation.indexed
  // A transaction of unknown outcome precedes nothing in its session, so it needs a path of its own.
  const sessions = columns.sessionCount + observation.participants.length - columns.committed.length
  if (sessions > FEW_SESSIONS && observation.ambiguous.length === 0 && history.every(hasTimes)) {
    const witness = witnessWithinShare(observation, { level: 'prefix', sessionOrder: true, realTime: true }, meter)
    if (witness !== undefined) return { order: witness.order }
  }
  const inSessionOrder = decideWeak(observation, { ...guarantee, sessionOrder: true }, meter)
  return guarantee.sessionOrder || !isRefutation(inSessionOrder)
    ? inSessionOrder
    : decideWeak(observation, guarantee, meter)
}

/**
 * Most systems respect sessions and real time even where they do not promise it. Those orders leave the search far fewer
 * choices, and a witness that respects them also proves the weaker guarantee.
 */
function tryStronger(observation: Observation, asked: Guarantee, meter: Meter): Witness | undefined {
  if (![REGISTER, COUNTER].some((kind) => observation.indexed.writes.kinds.includes(kind))) return undefined
  const level = isAtLeast(asked.level, 'prefix') ? asked.level : 'prefix'
  const times = observation.indexed.history.every(hasTimes) ? [true] : []
  for (const realTime of asked.realTime ? times : [...times, false]) {
    if (level === asked.level && asked.sessionOrder && realTime === asked.realTime) break
    const witness = witnessWithinShare(observation, { level, sessionOrder: true, realTime }, meter)
    if (witness !== undefined) return witness
  }
  return undefined
}

/** Returns a witness, or undefined if the guarantee is violated or the attempt uses up its share of the budget. */
function witnessWithinShare(observation: Observation, guarantee: Guarantee, meter: Meter): Witness | undefined {
  const decision = meter.attempt(TRY_SHARE, () => decideStrong(observation, guarantee, meter))
  return decision === undefined || isRefutation(decision) ? undefined : decision
}
