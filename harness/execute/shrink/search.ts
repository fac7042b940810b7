/**
 * Searches for the smallest timeline that still shows a finding. The search reads no clock and starts no cluster: the
 * caller makes the tries. On a real cluster every try is slow and may miss by chance, so the search goes like this:
 *
 * 1. It tries short guesses, and then the original, until one shows the finding.
 * 2. It removes faults and settings (passes.ts). A single hit without them proves that they are not needed.
 * 3. It tries several times without each remaining part. That gives the counts of the result, or a smaller timeline.
 * 4. It runs the result afresh, since some candidates are lucky. If the finding is now rarer than in the original, the search resumes
 *    from the previous timeline, and from then on it repeats each try until the test in rate-test.ts decides.
 * 5. With the time that is left, it shortens the faults, and repeats steps 3 and 4.
 */
import type { FindingPeriod } from '../../../reports/suspects/suspect-faults.ts'
import type { HitCount, PartCount } from '../../core/results/shrunk-plan.ts'
import { scaled } from './edits.ts'
import { partsOf, type RemovablePart } from './parts.ts'
import { narrowFaults, removeParts } from './passes.ts'
import { compareEvidence, decide, NO_TRIES, type RateDecision, RELIABLE, rateOf, withTry } from './rate-test.ts'
import { guesses, untilFinding } from './suspects.ts'
import { compareSize, type Timeline } from './timeline.ts'

/**
 * Besides a hit (true) and a miss (false), a try may be an `incomplete` miss, in which a step could not happen as planned, or which
 * an overloaded machine spoilt. A timeline is `impossible` if it cannot run at all, as may happen without a setting. That says nothing
 * about the finding.
 */
export type TryOutcome = boolean | 'incomplete' | 'impossible'

export type SearchParts = {
  /** True if a fault schedule always gives the same result, as in the simulator, so that one run of it is enough. */
  readonly isExact: boolean
  /** Returns a cache key that is equal for equivalent fault schedules, so that they share the results of their runs. */
  readonly keyOf: (timeline: Timeline) => string
  /** Resolves with whether one run showed the finding, or with undefined if no more tries can be made. */
  readonly shows: (timeline: Timeline) => Promise<TryOutcome | undefined>
  /** Returns true if there is probably enough time left to run each of these fault schedules once. */
  readonly hasTimeFor: (timelines: readonly Timeline[]) => boolean
  /** How often the result is run afresh, and without each of its parts. */
  readonly freshTries?: number | undefined
  /** This callback receives the best result so far, after each run and after each decision on a candidate fault schedule. */
  readonly onResult?: (found: Found) => void
}

export type TriedTimeline = {
  readonly timeline: Timeline
  /** How many times this fault schedule was run in all, and how many of those runs showed the finding. */
  readonly tally: HitCount
}

export type Found = TriedTimeline & {
  /** The confirmation runs, which were made after the search had chosen this fault schedule. */
  readonly fresh: HitCount
  readonly parts: readonly PartCount[]
  /** The smallest fault schedule that ever showed the finding, if that is a smaller one. */
  readonly smallest?: TriedTimeline
}

export type SearchResult = {
  /** The best fault schedule so far. It is absent if no run showed the finding. */
  readonly found?: Found
  /** True if the search skipped a test run for lack of time. */
  readonly isCutShort: boolean
}

type Tried = { readonly timeline: Timeline; tally: HitCount; fresh: HitCount; isRefuted: boolean; isIncomplete?: true }

type CountedPart = Omit<RemovablePart, 'without'> & { readonly tried: Tried }

const FRESH_TRIES = 5
/** The original faults are re-run until the finding has appeared this many times, which estimates its rate to within about 50 %. */
const ORIGINAL_HITS = 4
/** If this many runs all miss the finding, it reproduces less than 10 % of the time, with 95 % confidence. */
const ORIGINAL_MISSES = 30

export function search(original: Timeline, period: FindingPeriod, parts: SearchParts): Promise<SearchResult> {
  return new Search(original, period, parts).run()
}

class Search {
  readonly #parts: SearchParts
  readonly #freshTries: number
  readonly #original: Timeline
  /** The original fault schedule, cut off after the finding, with targets given as roles (leader) instead of names (n1). */
  readonly #portable: Timeline
  readonly #hasRoles: boolean
  readonly #guesses: readonly Timeline[]
  readonly #tried = new Map<string, Tried>()
  readonly #counts = new WeakMap<Timeline, readonly CountedPart[]>()
  /** The fault schedules that reproduced the finding, each smaller than the one before it. */
  readonly #accepted: Timeline[] = []
  /** The original fault schedule, with targets either as roles (leader) or as names (n1), whichever reproduced the finding better. */
  #measured: Timeline | undefined
  #rate = RELIABLE
  #isRateKnown = false
  /** If true, one hit without a fault or setting removes it. This ends once a plan chosen that way has proved unreliable. */
  #acceptsOneHit = true
  /** A shorter plan is worth less than the counts, so it is tried only while there is time to count again. */
  #isNarrowing = false
  #isCutShort = false
  #hasEnded = false

  constructor(original: Timeline, period: FindingPeriod, parts: SearchParts) {
    this.#parts = parts
    this.#freshTries = parts.freshTries ?? FRESH_TRIES
    this.#original = original
    this.#hasRoles = original.faults.some(({ led }) => led !== undefined)
    this.#portable = original.lines ? original : { ...untilFinding(original, period), isByRole: this.#hasRoles }
    // A fault that came after the finding cannot have caused it.
    const faults = original.faults.filter((each) => each.atNs <= period.toNs || this.#portable.faults.includes(each))
    const suspects = { ...original, faults, isByRole: this.#hasRoles }
    const isHurried = !parts.isExact && !parts.hasTimeFor(Array(ORIGINAL_MISSES).fill(this.#portable))
    const limits = { faultsMax: original.faults.length - 1, isHurried }
    this.#guesses = this.#portable.faults.length === 0 ? [] : guesses(suspects, limits)
  }

  async run(): Promise<SearchResult> {
    const best = () => this.#best() as Timeline
    const { isExact } = this.#parts
    while (await this.#begin()) {
      await removeParts({ best, attempt: (candidates) => this.#attempt(candidates, this.#acceptsOneHit) })
      await this.#count()
      if (!(await this.#confirm())) continue
      const before = best()
      this.#isNarrowing = true
      const showsOnce = (each: Timeline) => this.#showsOnce(each)
      await narrowFaults({ best, attempt: (candidates) => this.#attempt(candidates), showsOnce, isExact })
      this.#isNarrowing = false
      if (before === best()) break
    }
    const found = this.#found()
    return { ...(found && { found }), isCutShort: this.#isCutShort }
  }

  /** Looks for a fault schedule to start from, and resolves with false if there is none. */
  async #begin(): Promise<boolean> {
    if (this.#accepted.length > 0) return true
    const candidates = [...this.#guesses, this.#portable]
    if (await this.#attempt(candidates, this.#acceptsOneHit)) return true
    if (!this.#isRateKnown) await this.#measureOriginal(1)
    // A guess may have missed by chance, and the lower rate now gives it more tries.
    if (this.#measured !== undefined) await this.#attempt(candidates, this.#acceptsOneHit)
    return this.#best() !== undefined
  }

  #best(): Timeline | undefined {
    return this.#accepted.at(-1) ?? this.#measured
  }

  /** Measures how often the original faults reproduce. Each run targets nodes by role or by name, whichever has done better so far. */
  async #measureOriginal(hitsWanted: number, missesMax = ORIGINAL_MISSES): Promise<void> {
    const forms = [this.#portable, this.#original].map((timeline) => this.#triesOf(timeline))
    const better = () => forms.reduce((a, b) => (rateOf(b.tally) > rateOf(a.tally) ? b : a))
    const isKnown = ({ hits, tries }: HitCount) =>
      this.#parts.isExact ? tries > 0 : hits >= hitsWanted || tries - hits >= missesMax
    while (!isKnown(better().tally) && (await this.#try(better())) !== undefined);
    const shown = forms.filter(({ tally }) => tally.hits > 0).toSorted((a, b) => rateOf(b.tally) - rateOf(a.tally))[0]
    this.#measured = shown?.timeline
    this.#rate = rateOf((shown ?? better()).tally)
  }

  /** Tries the candidates in turn, and accepts the first that shows the finding often enough, or with `acceptsOneHit` at all. */
  async #attempt(candidates: readonly Timeline[], acceptsOneHit = false): Promise<boolean> {
    for (const candidate of candidates.flatMap((each) => this.#formsOf(each))) {
      if (compareSize(candidate, this.#best() ?? this.#original) >= 0) continue
      const tried = this.#triesOf(candidate)
      if (tried.isRefuted || isBroken(tried) || this.#isShorterThanRejected(candidate)) continue
      // As a safety margin, removing all faults is accepted only if the finding also appears in a fault-free run a third as long.
      if (isFaultFree(candidate) && !(await this.#showsOnce(scaled(candidate, 1 / 3)))) continue
      const decision = () => (acceptsOneHit && tried.tally.hits > 0 ? 'accepted' : this.#decide(tried.tally))
      while (decision() === 'open' && !isBroken(tried) && (await this.#try(tried)) !== undefined);
      if (decision() !== 'accepted') continue
      this.#accepted.push(candidate)
      this.#report()
      return true
    }
    return false
  }

  /** Runs the fault schedule until the finding appears once, or until it has missed so often that the statistical test rejects it. */
  async #showsOnce(timeline: Timeline): Promise<boolean> {
    if (this.#parts.isExact) return true
    if (this.#isShorterThanRejected(timeline)) return false
    const tried = this.#triesOf(timeline)
    while (tried.tally.hits === 0 && this.#decide(tried.tally) === 'open' && (await this.#try(tried)) !== undefined);
    return tried.tally.hits > 0
  }

  /** Returns the versions of a schedule to try. The simulator targets both by role and by node name, as its seed fixes the first leader. */
  #formsOf(candidate: Timeline): readonly Timeline[] {
    if (!this.#hasRoles) return [{ ...candidate, isByRole: false }]
    return this.#parts.isExact ? [true, false].map((isByRole) => ({ ...candidate, isByRole })) : [candidate]
  }

  /** A fault-free run need not be tried if a longer one with the same settings has already been rejected. */
  #isShorterThanRejected(candidate: Timeline): boolean {
    const isLonger = ({ timeline, tally }: Tried) =>
      isFaultFree(timeline) &&
      timeline.timeNs > candidate.timeNs &&
      timeline.settings.join() === candidate.settings.join() &&
      this.#decide(tally) === 'rejected'
    return isFaultFree(candidate) && [...this.#tried.values()].some(isLonger)
  }

  /** Runs the best fault schedule without each of its parts in turn, so that all have their counts if the time runs out. */
  async #count(): Promise<void> {
    const isOpen = ({ tally, isRefuted }: Tried): boolean =>
      !isRefuted && (this.#decide(tally) === 'open' || (!this.#parts.isExact && tally.tries < this.#freshTries))
    for (;;) {
      const open = this.#countsOf(this.#best() as Timeline).filter(({ tried }) => isOpen(tried))
      const ranked = open.map((part) => ({ tried: part.tried, evidence: this.#evidenceFor(part) }))
      const next = ranked.toReversed().sort((a, b) => a.evidence - b.evidence)[0]?.tried
      if (next === undefined) return
      const isHit = await this.#try(next)
      if (isHit === undefined && !next.isRefuted) return
      if (isHit) await this.#attempt([next.timeline], this.#acceptsOneHit)
    }
  }

  /** The part with the least evidence is tried first. It includes misses of larger schedules, a fault's rank, and steps that could not run. */
  #evidenceFor(part: CountedPart): number {
    const earlier = this.#accepted.slice(0, -1).flatMap((each) => this.#countsOf(each))
    const all = [part, ...earlier.filter(({ text }) => text === part.text)].map(({ tried }) => tried)
    const misses = all.reduce((sum, { tally }) => sum + tally.tries - tally.hits, 0)
    return misses + (part.isPrimeSuspect ? 2 : 0) + (all.some(isBroken) ? this.#freshTries : 0)
  }

  #countsOf(timeline: Timeline): readonly CountedPart[] {
    const parts =
      this.#counts.get(timeline) ??
      partsOf(timeline).map(({ without, ...part }) => ({ ...part, tried: this.#triesOf(without) }))
    this.#counts.set(timeline, parts)
    return parts
  }

  /** Re-runs the best fault schedule. If it now shows the finding more rarely than the original does, it is discarded. */
  async #confirm(): Promise<boolean> {
    if (this.#parts.isExact) return true
    const tried = this.#triesOf(this.#best() as Timeline)
    const isRejected = () => tried.fresh.tries >= this.#freshTries && this.#decide(tried.fresh) === 'rejected'
    while (tried.fresh.tries < this.#freshTries || this.#decide(tried.fresh) === 'open') {
      if ((await this.#try(tried, true)) === undefined) break
    }
    if (!isRejected() || this.#accepted.length === 0) return true
    if (!this.#isRateKnown) {
      this.#isRateKnown = true
      await this.#measureOriginal(ORIGINAL_HITS, this.#freshTries)
      return false
    }
    // A larger schedule that cannot be measured any more would be a worse result.
    if (this.#measured === undefined || !this.#parts.hasTimeFor(this.#runsToSettle(tried.timeline))) return true
    tried.isRefuted = true
    this.#acceptsOneHit = false
    this.#accepted.pop()
    this.#report()
    return false
  }

  #decide(tally: HitCount): RateDecision {
    if (!this.#parts.isExact) return decide(tally, this.#rate)
    return tally.tries === 0 ? 'open' : tally.hits > 0 ? 'accepted' : 'rejected'
  }

  async #try(tried: Tried, isFresh = false): Promise<boolean | undefined> {
    const canTry = !this.#hasEnded && this.#parts.hasTimeFor([tried.timeline, ...(isFresh ? [] : this.#reserve())])
    const outcome = canTry ? await this.#parts.shows(tried.timeline) : undefined
    if (outcome === 'impossible') {
      tried.isRefuted = true
      return undefined
    }
    if (outcome === undefined) {
      this.#isCutShort = true
      this.#hasEnded ||= canTry
      return undefined
    }
    const isHit = outcome === true
    if (outcome === 'incomplete') tried.isIncomplete = true
    tried.tally = withTry(tried.tally, isHit)
    if (isFresh) tried.fresh = withTry(tried.fresh, isHit)
    this.#report()
    return isHit
  }

  /** Returns the runs for which time must be left after the next try. */
  #reserve(): readonly Timeline[] {
    const best = this.#accepted.at(-1)
    if (best === undefined || this.#parts.isExact) return []
    if (this.#isNarrowing) return this.#runsToSettle(best)
    return Array(Math.max(0, this.#freshTries - this.#triesOf(best).fresh.tries)).fill(best)
  }

  /** Returns the runs that it takes to accept such a schedule, to confirm it, and to count the tries without its parts. */
  #runsToSettle(timeline: Timeline): readonly Timeline[] {
    return Array(this.#freshTries * (2 + this.#countsOf(timeline).length)).fill(timeline)
  }

  #triesOf(timeline: Timeline): Tried {
    const key = this.#parts.keyOf(timeline)
    const tried = this.#tried.get(key) ?? { timeline, tally: NO_TRIES, fresh: NO_TRIES, isRefuted: false }
    this.#tried.set(key, tried)
    return tried
  }

  /** Returns the best fault schedule or, if there is none, the one that showed the finding most reliably. */
  #found(): Found | undefined {
    const best = this.#best()
    const shown = [...this.#tried.values()]
      .filter(({ tally }) => tally.hits > 0)
      .sort((a, b) => compareSize(a.timeline, b.timeline))
    const first = best ? this.#triesOf(best) : shown.toSorted((a, b) => compareEvidence(b.tally, a.tally))[0]
    const [least] = shown
    if (first === undefined || least === undefined) return undefined
    const { timeline, tally, fresh } = first
    const parts = this.#countsOf(timeline).map(({ kind, text, tried }) => ({ kind, text, without: tried.tally }))
    const isSmaller = compareSize({ ...least.timeline, isByRole: timeline.isByRole }, timeline) < 0
    return {
      timeline,
      tally,
      fresh,
      parts,
      ...(isSmaller && { smallest: { timeline: least.timeline, tally: least.tally } }),
    }
  }

  #report(): void {
    const found = this.#found()
    if (found !== undefined) this.#parts.onResult?.(found)
  }
}

/** A plan whose steps could not happen will hardly show the finding in a further try. */
function isBroken({ isIncomplete, tally }: Tried): boolean {
  return isIncomplete === true && tally.hits === 0
}

function isFaultFree({ faults, lines }: Timeline): boolean {
  return faults.length === 0 && lines === undefined
}
