/**
 * Finds where the verdict changes in an ordered list of versions. One invalid attempt proves that a version fails. A version passes
 * only after so many valid attempts that a failing one would probably have shown its failure.
 */
import type { Verdict } from '../core/verdict.ts'

export type Certainty = {
  /**
   * The required probability, such as 0.95, that the bisection does not mistake any failing version for a passing one.
   */
  readonly confidence: number
  /** The share of attempts that show the failure. If it is absent, it is measured on the versions that fail. */
  readonly rate?: number
  /** The maximum number of attempts for one version. */
  readonly maxAttempts: number
}

type Counts = { [verdict in Verdict]: number }

export type TestedVersion = Readonly<Counts> & {
  readonly version: string
  readonly state: 'fails' | 'passes' | 'undecided' | 'not needed'
}

export type Boundary = {
  readonly change: 'fixed' | 'introduced'
  readonly after: string
  readonly in: string
  /**
   * The versions between `after` and `in` that could not be shown to pass or fail. The bug may have been introduced or
   * fixed in any of them.
   */
  readonly orIn: readonly string[]
}

export type Bisection = {
  readonly versions: readonly TestedVersion[]
  readonly boundaries: readonly Boundary[]
  /** The number of valid attempts that a version needed in order to pass. */
  readonly needed: number
}

type Tally = Counts & { readonly version: string; unknownInRow: number }

/**
 * If no reproduction rate is given, failing versions are rerun until this many runs were invalid, in order to estimate
 * it. A rougher estimate would require many more runs of each passing version.
 */
const FAILURES_TO_MEASURE = 3
const UNKNOWN_IN_ROW_MAX = 3

/**
 * Returns how many valid runs in a row a version needs in order to pass. That is the smallest number that a buggy
 * version reaches with a probability of at most 1 - confidence. If no reproduction rate is given, the chance of each
 * further valid run is estimated from the counts by Laplace's rule of succession. A result above maxAttempts means that
 * the confidence cannot be reached.
 */
export function attemptsNeeded(
  { valid, invalid }: Pick<Counts, 'valid' | 'invalid'>,
  { confidence, rate, maxAttempts }: Certainty,
): number {
  let needed = 0
  for (let missed = 1; missed > 1 - confidence + 1e-12 && needed <= maxAttempts; needed++)
    missed *= rate === undefined ? (valid + needed + 1) / (valid + invalid + needed + 2) : 1 - rate
  return Math.max(1, needed)
}

/**
 * The callback `attempt` receives a version, and the number of earlier attempts at that version. It adds the version to `suspects` if an
 * attempt without a verdict may have had the failure. Such a version can fail, but it cannot pass.
 */
export async function bisectVersions(
  versions: readonly string[],
  certainty: Certainty,
  attempt: (version: string, earlier: number) => Promise<Verdict>,
  suspects: ReadonlySet<string> = new Set(),
): Promise<Bisection> {
  const tallies: readonly Tally[] = versions.map((version) => ({
    version,
    valid: 0,
    invalid: 0,
    unknown: 0,
    unknownInRow: 0,
  }))
  // Divide the allowed error probability among the steps of the binary search, because one wrong step misleads all of
  // it.
  const steps = Math.ceil(Math.log2(versions.length)) + 1
  const ofStep = { ...certainty, confidence: 1 - (1 - certainty.confidence) / steps }
  for (;;) {
    const failing = tallies.filter(({ invalid }) => invalid > 0)
    const sum = (verdict: Verdict) => failing.reduce((all, tally) => all + tally[verdict], 0)
    const needed = attemptsNeeded(
      { valid: sum('valid'), invalid: sum('invalid') },
      failing.length > 0 ? ofStep : certainty,
    )
    const tested = tallies.map((tally) => testedOf(tally, needed, certainty, suspects.has(tally.version)))
    const isMeasuring = certainty.rate === undefined && sum('invalid') < FAILURES_TO_MEASURE && tested.some(isOpen)
    const measured = isMeasuring ? failing.find((tally) => !isExhausted(tally, certainty)) : undefined
    const version = (measured ?? nextToTest(tested))?.version
    const next = tallies.find((tally) => tally.version === version)
    if (next === undefined) return { versions: tested, boundaries: gapsIn(tested).map(boundaryOf), needed }
    const verdict = await attempt(next.version, attemptsOf(next))
    next[verdict] += 1
    next.unknownInRow = verdict === 'unknown' ? next.unknownInRow + 1 : 0
  }
}

function attemptsOf({ valid, invalid, unknown }: Counts): number {
  return valid + invalid + unknown
}

function isExhausted(tally: Tally, { maxAttempts }: Certainty): boolean {
  return tally.unknownInRow >= UNKNOWN_IN_ROW_MAX || attemptsOf(tally) >= maxAttempts
}

function testedOf(tally: Tally, needed: number, certainty: Certainty, isSuspect: boolean): TestedVersion {
  const { unknownInRow: _, ...counts } = tally
  if (tally.invalid > 0) return { ...counts, state: 'fails' }
  if (tally.valid >= needed) return { ...counts, state: isSuspect ? 'undecided' : 'passes' }
  return { ...counts, state: isExhausted(tally, certainty) ? 'undecided' : 'not needed' }
}

function isOpen({ state }: TestedVersion): boolean {
  return state === 'not needed'
}

function nextToTest(tested: readonly TestedVersion[]): TestedVersion | undefined {
  const usable = tested.filter(({ state }) => state !== 'undecided')
  const ends = [...usable.slice(0, 1), ...usable.slice(-1)].filter(isOpen)
  const open = usable.filter(isOpen)
  // Until a version fails, all versions are tested in turn, because a bug may appear and be fixed between the two ends.
  if (!usable.some(({ state }) => state === 'fails'))
    return [...ends, ...open].sort((a, b) => attemptsOf(a) - attemptsOf(b))[0]
  if (ends.length > 0) return ends[0]
  const gaps = gapsIn(usable)
  const between = gaps.length === 0 ? open : gaps.find((gap) => gap.between.length > 0)?.between
  return between?.[(between.length - 1) >> 1]
}

/** A passing and a failing version, in either order, such that no version between them is known to pass or fail. */
type Gap = { readonly older: TestedVersion; readonly newer: TestedVersion; readonly between: readonly TestedVersion[] }

function gapsIn(tested: readonly TestedVersion[]): readonly Gap[] {
  const decided = tested.filter(({ state }) => state === 'fails' || state === 'passes')
  return decided.flatMap((newer, i) => {
    const older = decided[i - 1]
    if (older === undefined || older.state === newer.state) return []
    return { older, newer, between: tested.slice(tested.indexOf(older) + 1, tested.indexOf(newer)) }
  })
}

function boundaryOf({ older, newer, between }: Gap): Boundary {
  return {
    change: newer.state === 'passes' ? 'fixed' : 'introduced',
    after: older.version,
    in: newer.version,
    orIn: between.map(({ version }) => version),
  }
}

/**
 * Groups versions, or image tags, by all numbers but the last, because a fix in 3.5.30 implies nothing about 3.6.0.
 * Each group is sorted by the last number. If any entry has no version number, all stay in their order in one group
 * named ''.
 */
export function releaseBranches(versions: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const parsed = versions.flatMap((version) => {
    const [, branch, patch] = /(?:^|:)v?(\d+(?:\.\d+)*)\.(\d+)(?:[-+][^:/]*)?$/.exec(version) ?? []
    return branch === undefined ? [] : { version, branch, patch: Number(patch) }
  })
  if (parsed.length < versions.length) return new Map([['', versions]])
  const groups = [...Map.groupBy(parsed, ({ branch }) => branch)]
  return new Map(
    groups.map(([branch, group]) => [branch, group.sort((a, b) => a.patch - b.patch).map(({ version }) => version)]),
  )
}
