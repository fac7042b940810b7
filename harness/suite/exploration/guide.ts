/** Decides when an exploration follows up a finding, and which seeds it skips. It reads no clock: the journal's entries have the times. */
import { Random } from '../../core/random.ts'
import {
  counts,
  type DrawnTest,
  type DrawRecord,
  type FollowUp,
  labelOf,
  type Occurrence,
} from '../../core/results/exploration.ts'
import { isKnown } from '../../core/results/known.ts'
import type { TimedRun } from '../../core/results/suite-result.ts'
import type { JournalEntry } from '../journal.ts'
import type { FollowUpOrder, Guide } from '../runner-contract.ts'
import type { Judging } from './judged-draw.ts'

/** Follow-ups get at most this share of the budget, and of the time that the exploration has had so far. */
const FOLLOW_UP_SHARE = 1 / 3
/** A finding gets its share of the time for follow-ups, within these bounds. At the end of the budget, `least` still allows a few tries. */
const FOLLOW_UP_MS = { least: 2 * 60_000, usual: 4 * 60_000, most: 15 * 60_000 }
/** A follow-up needs this long to remove its last cluster and to write its reports. */
const CLOSING_MS = 15_000
/** The tests that show one bug may show others too, so some of them are always kept. */
const AVOIDED_MAX = 0.75
/** A draw that takes more than this share of the budget would crowd out the others. */
const DRAW_SHARE = 1 / 2
const FUTILE_FORMS = 2

type DrawnRun = TimedRun & { readonly draw: DrawRecord }

export type GuideParts = Judging & {
  testOf(seed: number): DrawnTest
  /** Returns false if the test needs an image or a kernel feature that this machine lacks, or a workload that does not fit. */
  isPossible(seed: number): boolean
  /** Returns true if the test may need more memory than there is. It then runs only if no other fits, and warns the user. */
  lacksMemory?(seed: number): boolean
}

export class ExplorationGuide implements Guide {
  readonly #parts: GuideParts
  readonly #runs = new Map<number, DrawnRun>()
  /** The labels of the findings that have had their follow-up. One that broke no promise leaves a turn for a namesake that does. */
  readonly #followed = new Set<string>()
  /** Says of each form so far whether it has reached a conclusion. */
  readonly #formsConcluded: boolean[] = []
  /** The seed whose follow-up is under way. Two at once could both replace the entry of one run. */
  #following: number | undefined
  #searchMs = 0
  #followUpMs = 0

  constructor(parts: GuideParts) {
    this.#parts = parts
  }

  note(entry: JournalEntry): void {
    const ms = 1000 * (('seconds' in entry && entry.seconds) || 0)
    const draw = 'status' in entry ? entry.draw : undefined
    const followed = draw?.findings.find(({ name }) => name === draw.followedUp)
    if (followed !== undefined) this.#followed.add(labelOf(followed))
    const isFollowUp = entry.seed === this.#following || draw?.followedUp !== undefined
    if (isFollowUp) this.#followUpMs += ms
    else this.#searchMs += ms
    if (!isFollowUp && this.#isForm(entry)) this.#formsConcluded.push('status' in entry && entry.status !== 'unknown')
    if (entry.seed === this.#following) this.#following = undefined
    if ('status' in entry && entry.draw !== undefined) this.#runs.set(entry.seed, { ...entry, draw: entry.draw })
  }

  rate(seed: number, leftMs: number, budgetMs: number): ReturnType<Guide['rate']> {
    const test = this.#parts.testOf(seed)
    const neededMs = test.timeMs + this.#overheadMs()
    const owesFollowUp = this.#pending().length > 0 && this.#unusedMs(budgetMs) >= FOLLOW_UP_MS.least
    const keptMs = owesFollowUp && leftMs >= FOLLOW_UP_MS.least + CLOSING_MS ? FOLLOW_UP_MS.least + CLOSING_MS : 0
    if (neededMs > leftMs - keptMs || !this.#parts.isPossible(seed)) return 'impossible'
    if (test.form !== undefined && this.#areFormsFutile()) return 'impossible'
    const isAvoided =
      test.form === undefined &&
      Random.stream(seed, 'steering').fraction() < Math.min(AVOIDED_MAX, this.#chanceOfRepeat(test))
    return isAvoided || test.timeMs > DRAW_SHARE * budgetMs || this.#parts.lacksMemory?.(seed) ? 'poor' : 'good'
  }

  nextFollowUp(leftMs: number, budgetMs: number): FollowUpOrder | undefined {
    const pending = this.#following === undefined ? this.#pending() : []
    const unusedMs = this.#unusedMs(budgetMs)
    const earnedMs = (this.#searchMs * FOLLOW_UP_SHARE) / (1 - FOLLOW_UP_SHARE) - this.#followUpMs
    // Follow-ups normally wait until the draws have had twice their time. Near the end of the budget they may use their whole share.
    const isEnding = leftMs <= unusedMs + CLOSING_MS + this.#usualRunMs()
    const creditMs = isEnding ? unusedMs : Math.min(earnedMs, unusedMs)
    const usableMs = Math.min(creditMs, leftMs - CLOSING_MS)
    // One share is kept for a worse finding that may still come.
    const shareMs = unusedMs / (pending.length + 1)
    const wantedMs = Math.min(Math.max(shareMs, FOLLOW_UP_MS.usual), FOLLOW_UP_MS.most)
    const [next] = pending
    if (next === undefined || (creditMs < wantedMs && !isEnding) || usableMs < FOLLOW_UP_MS.least) return undefined
    this.#followed.add(labelOf(next.finding))
    this.#following = next.run.seed
    const found = [...this.#runs.values()].flatMap(({ draw }) => draw.findings.map(labelOf))
    return { run: next.run, finding: next.finding.name, budgetMs: Math.min(wantedMs, usableMs), found }
  }

  /**
   * Returns the findings that await their follow-up, the worst first, each with the kept run that had the fewest faults before it.
   * The further findings of a run that has had a follow-up come later, because they are often the same bug.
   */
  #pending(): readonly { readonly run: DrawnRun; readonly finding: Occurrence }[] {
    const { scope, known = {} } = this.#parts
    const wasFollowed = (finding: Occurrence): boolean =>
      this.#followed.has(finding.name) || this.#followed.has(labelOf(finding))
    const isOpen = (finding: Occurrence): boolean =>
      !finding.isOfObservation && !wasFollowed(finding) && !isKnown(finding, known)
    const all = [...this.#runs.values()]
      .filter(({ folder }) => folder !== undefined)
      .flatMap((run) =>
        leadsIn(run.draw)
          .filter(isOpen)
          .map((finding) => ({ run, finding })),
      )
      .sort(
        (a, b) =>
          Number(counts(b.finding, scope)) - Number(counts(a.finding, scope)) ||
          Number(a.run.draw.followedUp !== undefined) - Number(b.run.draw.followedUp !== undefined) ||
          a.finding.rank - b.finding.rank ||
          a.finding.faultsBefore - b.finding.faultsBefore,
      )
    return all.filter(({ finding }, i) => all.findIndex((each) => each.finding.name === finding.name) === i)
  }

  /**
   * Estimates the chance that the test shows an old finding. A finding is taken to need what all its runs had in common, and the chance
   * is how often the runs with those features showed it.
   */
  #chanceOfRepeat(test: DrawnTest): number {
    const draws = [...this.#runs.values()]
      .filter(({ draw }) => draw.test.form === undefined)
      .map(({ draw }) => ({ ...draw, features: featuresOf(draw.test) }))
    const names = new Set(
      draws.flatMap(({ findings }) => findings.flatMap((each) => (each.isOfObservation ? [] : each.name))),
    )
    const chances = [...names].map((name) => {
      const hits = draws.filter(({ findings }) => findings.some((each) => each.name === name))
      const needed = hits.map(({ features }) => features).reduce((a, b) => a.intersection(b))
      if (!needed.isSubsetOf(featuresOf(test))) return 0
      return hits.length / draws.filter(({ features }) => needed.isSubsetOf(features)).length
    })
    return Math.max(0, ...chances)
  }

  /** Returns the part of the follow-ups' share of the budget that they have not used yet. */
  #unusedMs(budgetMs: number): number {
    return FOLLOW_UP_SHARE * budgetMs - this.#followUpMs
  }

  #isForm(entry: JournalEntry): boolean {
    const test = 'status' in entry ? entry.draw?.test : 'error' in entry ? this.#parts.testOf(entry.seed) : undefined
    return test?.form !== undefined
  }

  /** All forms need a leader that ordeal can steer, and the same calls of the client. If the first ones reached nothing, the others will not either. */
  #areFormsFutile(): boolean {
    return this.#formsConcluded.length >= FUTILE_FORMS && !this.#formsConcluded.includes(true)
  }

  /** Returns the usual time that a run takes beyond its main phase. One that went wrong has often waited for minutes. */
  #overheadMs(): number {
    const plain = [...this.#runs.values()].filter(({ draw }) => draw.findings.length === 0 && !draw.doubt)
    const overheads = plain.map(({ seconds, draw }) => 1000 * seconds - draw.test.timeMs).sort((a, b) => a - b)
    return Math.max(0, overheads[(overheads.length - 1) >> 1] ?? 0)
  }

  /** The next run will take about this long, and must not use up the time of the follow-ups. */
  #usualRunMs(): number {
    return this.#searchMs / Math.max(1, this.#runs.size)
  }
}

/** The anomalies of one run are often symptoms of one bug. If its plan did not repeat one of them, it is not tried for the others. */
function leadsIn({ findings }: DrawRecord): readonly Occurrence[] {
  const missed = findings.filter(({ kind, followUp }) => kind === 'anomaly' && hasMissed(followUp))
  return findings.filter(({ kind, ofTry }) => kind !== 'anomaly' || !missed.some((each) => each.ofTry === ofTry))
}

function hasMissed(followUp: FollowUp | undefined): boolean {
  return followUp !== undefined && followUp.tries > 0 && followUp.smallest === undefined && !followUp.hits
}

function featuresOf({ workload, nodes, faults, settings }: DrawnTest): ReadonlySet<string> {
  return new Set([`workload ${workload}`, `nodes ${nodes}`, ...faults, ...settings])
}
