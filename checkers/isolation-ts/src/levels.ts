/** The isolation levels, weakest first. Each level implies those before it. The README has definitions and sources. */
export const LEVELS = [
  'read-uncommitted',
  'read-committed',
  'monotonic-read-committed',
  'read-atomic',
  'causal',
  'prefix',
  'snapshot-isolation',
  'repeatable-read',
  'serializable',
] as const

export type Level = (typeof LEVELS)[number]

/** Without predicate reads, repeatable read equals serializable (Adya 1999, 3.2.4). */
export const DISTINCT_LEVELS: readonly Level[] = LEVELS.filter((level) => level !== 'repeatable-read')

/** An isolation level, together with the client-side orders (session, real time) that it must respect. */
export type Guarantee = {
  readonly level: Level
  /** If true, a transaction must follow the earlier committed transactions of its session. */
  readonly sessionOrder: boolean
  /** If true, a transaction must follow all transactions that committed before it began. */
  readonly realTime: boolean
}

export function isAtLeast(level: Level, other: Level): boolean {
  return LEVELS.indexOf(level) >= LEVELS.indexOf(other)
}

export function allowsRealTime(level: Level): boolean {
  return isAtLeast(level, 'snapshot-isolation')
}

export function implies(strong: Guarantee, weak: Guarantee): boolean {
  return (
    isAtLeast(strong.level, weak.level) &&
    (strong.sessionOrder || !weak.sessionOrder) &&
    (strong.realTime || !weak.realTime)
  )
}
