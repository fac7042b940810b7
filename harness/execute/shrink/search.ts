/**
 * Searches for the smallest timeline that still shows an anomaly. The search reads no clock and starts no cluster: the
 * caller makes the tries. On a real cluster every try is slow and may miss by chance, so the search goes like this:
 *
 * 1. It tries a few short guesses. One that proves reliable saves all tries of the long original.
 * 2. Otherwise it measures how often the original shows the anomaly, and asks no more than that of smaller timelines.
 * 3. It removes and shortens faults (passes.ts), and repeats each try until the test in rate-test.ts decides.
 * 4. It runs the result afresh. The tries that chose it overestimate its rate, because some candidates are lucky. If the
 *    fresh tries reject it, the search resumes from the previous timeline.
 */
import type { HitCount } from '../../core/results/shrunk-plan.ts'
import { scaled } from './edits.ts'
import { runPasses } from './passes.ts'
import { compareEvidence, decide, NO_TRIES, type RateDecision, RELIABLE, rateOf, withTry } from './rate-test.ts'
import { guesses, untilAnomaly, type Witnesses, withSuspicion } from './suspects.ts'
import { compareSize, type Timeline } from './timeline.ts'

export type SearchParts = {
  /** True if a fault schedule always gives the same result, as in the simulator, so that one run of it is enough. */
  readonly isExact: boolean
  /** Returns a cache key that is equal for equivalent fault schedules, so that they share the results of their runs. */
  readonly keyOf: (timeline: Timeline) => string
  /** Resolves with whether one run showed the anomaly, or with undefined if no more tries can be made. */
  readonly shows: (timeline: Timeline) => Promise<boolean | undefined>
  /** Returns true if there is probably enough time left to run each of these fault schedules once. */
  readonly hasTimeFor: (timelines: readonly Timeline[]) => boolean
  /** This callback receives the best result so far, after each run and after each decision on a candidate fault schedule. */
  readonly onResult?: (found: Found) => void
}

export type Found = {
  readonly timeline: Timeline
  /** How many times this fault schedule was run in all, and how many of those runs showed the anomaly. */
  readonly tally: HitCount
  /** The confirmation runs, which were made after the search had chosen this fault schedule. */
  readonly fresh: HitCount
}

export type SearchResult = {
  /** The best fault schedule so far. It is absent if no run showed the anomaly. */
  readonly found?: Found
  /** True if the search skipped a test run for lack of time. */
  readonly isCutShort: boolean
}

type Tried = { -readonly [name in keyof Found]: Found[name] } & { isRefuted: boolean }

const FRESH_TRIES = 5
/** The original faults are re-run until the anomaly has appeared this many times, which estimates its rate to within about 50 %. */
const ORIGINAL_HITS = 4
/** If this many runs all miss the anomaly, it reproduces less than 10 % of the time, with 95 % confidence. */
const ORIGINAL_MISSES = 30

export function search(original: Timeline, witnesses: Witnesses, parts: SearchParts): Promise<SearchResult> {
  return new Search(withSuspicion(original, witnesses), witnesses, parts).run()
}

class Search {
  readonly #parts: SearchParts
  readonly #original: Timeline
  /** The original fault schedule, cut off after the anomaly, with targets given as roles (leader) instead of names (n1). */
  readonly #portable: Timeline
  readonly #hasRoles: boolean
  readonly #tried = new Map<string, Tried>()
  /** The fault schedules that reproduced the anomaly often enough, each smaller than the one before it. */
  readonly #accepted: Timeline[] = []
  /** The original fault schedule, with targets either as roles (leader) or as names (n1), whichever reproduced the anomaly better. */
  #measured: Timeline | undefined
  #rate = RELIABLE
  #isCutShort = false
  #hasEnded = false

  constructor(original: Timeline, witnesses: Witnesses, parts: SearchParts) {
    this.#parts = parts
    this.#original = original
    this.#hasRoles = original.faults.some(({ led }) => led !== undefined)
    this.#portable = { ...untilAnomaly(original, witnesses), isByRole: this.#hasRoles }
  }

  async run(): Promise<SearchResult> {
    do await this.#shrink()
    while (!(await this.#confirm()))
    const found = this.#found()
    return { ...(found && { found }), isCutShort: this.#isCutShort }
  }

  async #shrink(): Promise<void> {
    const guessed = guesses({ ...this.#original, isByRole: this.#hasRoles })
    if (this.#best() === undefined && !(await this.#attempt(guessed))) {
      await this.#measureOriginal()
      if (this.#best() === undefined) return
      await this.#attempt([...guessed, this.#portable])
    }
    const best = () => this.#best() as Timeline
    const { isExact } = this.#parts
    for (let before: Timeline | undefined; before !== best(); ) {
      before = best()
      await runPasses({
        best,
        attempt: (candidates) => this.#attempt(candidates),
        showsOnce: (each) => this.#showsOnce(each),
        isExact,
      })
      // Runs on a real cluster are slow, so shrinking continues there only while at least two faults are left.
      if (!isExact && best().faults.length < 2) return
    }
  }

  #best(): Timeline | undefined {
    return this.#accepted.at(-1) ?? this.#measured
  }

  /** Measures how often the original faults reproduce. Each run targets nodes by role or by name, whichever has done better so far. */
  async #measureOriginal(): Promise<void> {
    const forms = [this.#portable, this.#original].map((timeline) => this.#triesOf(timeline))
    const better = () => forms.reduce((a, b) => (rateOf(b.tally) > rateOf(a.tally) ? b : a))
    const isKnown = ({ hits, tries }: HitCount) =>
      this.#parts.isExact ? tries > 0 : hits >= ORIGINAL_HITS || (hits === 0 && tries >= ORIGINAL_MISSES)
    while (!isKnown(better().tally) && (await this.#try(better())) !== undefined);
    const shown = forms.filter(({ tally }) => tally.hits > 0).toSorted((a, b) => rateOf(b.tally) - rateOf(a.tally))[0]
    if (shown === undefined) return
    this.#measured = shown.timeline
    this.#rate = rateOf(shown.tally)
  }

  async #attempt(candidates: readonly Timeline[]): Promise<boolean> {
    for (const candidate of candidates.flatMap((each) => this.#formsOf(each))) {
      if (compareSize(candidate, this.#best() ?? this.#original) >= 0) continue
      const tried = this.#triesOf(candidate)
      if (tried.isRefuted || this.#isCalmerThanRejected(candidate)) continue
      // As a safety margin, removing all faults is accepted only if the anomaly also appears in a fault-free run a third as long.
      if (candidate.faults.length === 0 && !(await this.#showsOnce(scaled(candidate, 1 / 3)))) continue
      while (this.#decide(tried.tally) === 'open' && (await this.#try(tried)) !== undefined);
      if (this.#decide(tried.tally) !== 'accepted') continue
      this.#accepted.push(candidate)
      this.#report()
      return true
    }
    return false
  }

  /** Runs the fault schedule until the anomaly appears once, or until it has missed so often that the statistical test rejects it. */
  async #showsOnce(timeline: Timeline): Promise<boolean> {
    if (this.#parts.isExact) return true
    if (this.#isCalmerThanRejected(timeline)) return false
    const tried = this.#triesOf(timeline)
    while (tried.tally.hits === 0 && this.#decide(tried.tally) === 'open' && (await this.#try(tried)) !== undefined);
    return tried.tally.hits > 0
  }

  /** Returns the versions of a schedule to try. The simulator targets both by role and by node name, as its seed fixes the first leader. */
  #formsOf(candidate: Timeline): readonly Timeline[] {
    if (!this.#hasRoles) return [{ ...candidate, isByRole: false }]
    return this.#parts.isExact ? [true, false].map((isByRole) => ({ ...candidate, isByRole })) : [candidate]
  }

  /** A fault-free run need not be tried if a longer fault-free run has already been rejected. */
  #isCalmerThanRejected({ faults, timeNs }: Timeline): boolean {
    const isLonger = ({ timeline, tally }: Tried) =>
      timeline.faults.length === 0 && timeline.timeNs > timeNs && this.#decide(tally) === 'rejected'
    return faults.length === 0 && [...this.#tried.values()].some(isLonger)
  }

  /** Re-runs the best fault schedule. If it now shows the anomaly too rarely, it is discarded and the result is false. */
  async #confirm(): Promise<boolean> {
    const best = this.#accepted.at(-1)
    if (best === undefined || this.#parts.isExact) return true
    const tried = this.#triesOf(best)
    while (tried.fresh.tries < FRESH_TRIES || this.#decide(tried.fresh) === 'open') {
      if ((await this.#try(tried, true)) === undefined) break
    }
    if (tried.fresh.tries < FRESH_TRIES || this.#decide(tried.fresh) !== 'rejected') return true
    tried.isRefuted = true
    this.#accepted.pop()
    this.#report()
    return false
  }

  #decide(tally: HitCount): RateDecision {
    if (!this.#parts.isExact) return decide(tally, this.#rate)
    return tally.tries === 0 ? 'open' : tally.hits > 0 ? 'accepted' : 'rejected'
  }

  async #try(tried: Tried, isFresh = false): Promise<boolean | undefined> {
    const best = this.#accepted.at(-1)
    // Reserve enough time for the final runs that confirm the best fault schedule.
    const reserve: Timeline[] =
      best === undefined || isFresh || this.#parts.isExact ? [] : Array(FRESH_TRIES).fill(best)
    const canTry = !this.#hasEnded && this.#parts.hasTimeFor([tried.timeline, ...reserve])
    const isHit = canTry ? await this.#parts.shows(tried.timeline) : undefined
    if (isHit === undefined) {
      this.#isCutShort = true
      this.#hasEnded ||= canTry
      return undefined
    }
    tried.tally = withTry(tried.tally, isHit)
    if (isFresh) tried.fresh = withTry(tried.fresh, isHit)
    this.#report()
    return isHit
  }

  #triesOf(timeline: Timeline): Tried {
    const key = this.#parts.keyOf(timeline)
    const tried = this.#tried.get(key) ?? { timeline, tally: NO_TRIES, fresh: NO_TRIES, isRefuted: false }
    this.#tried.set(key, tried)
    return tried
  }

  /** Returns the smallest accepted fault schedule or, if none was accepted, the one that showed the anomaly most reliably. */
  #found(): Found | undefined {
    const best = this.#accepted.at(-1)
    const shown =
      best === undefined ? [...this.#tried.values()].filter(({ tally }) => tally.hits > 0) : [this.#triesOf(best)]
    const [first] = shown.toSorted((a, b) => compareEvidence(b.tally, a.tally) || compareSize(a.timeline, b.timeline))
    return first && { timeline: first.timeline, tally: first.tally, fresh: first.fresh }
  }

  #report(): void {
    const found = this.#found()
    if (found !== undefined) this.#parts.onResult?.(found)
  }
}
