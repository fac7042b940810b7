/** Keeps the kinds of line that `--nemesis log-points` has seen, and decides which one it tries next, and how it provokes that one. */
import type { Moment } from '../../harness/core/plan/aimed.ts'
import { kindOfLine, type LineKind } from '../../harness/core/plan/line-kinds.ts'
import type { LineFault, Provoker, SweepSetting } from '../../harness/core/plan/log-points.ts'
import type { Random } from '../../harness/core/random.ts'
import type { TriedLine } from '../../harness/core/results/log-points.ts'

/** The last pass kills the node just after a hold, since a later write may repair what the hold has damaged only on its disk. */
type Pass = LineFault | 'hold, then kill'

export type LineTrial = {
  readonly moment: Moment
  readonly pass: Pass
  readonly provoker: Provoker
  /** True if the trap is set only when the provoking fault is about to be healed. */
  readonly isAfterHeal: boolean
}

export type SeenLine = LineKind & {
  readonly isAfterHeal: boolean
  /** True if the provoking fault had restarted the node that logged the line. */
  readonly isAfterRestart?: boolean
}

export type TrialOutcome = {
  /** The line at which the fault was confirmed. It is absent after a miss. */
  readonly line?: string
  readonly hasChangedLeader?: boolean
  /** True if the node acknowledged writes while its thread was held. */
  readonly hasServed?: boolean
}

/** A server that logs its users' data could have any number of kinds. */
const KINDS_MAX = 500
/** A race seldom does visible damage at the first try, so a line whose hold changed the leader is held this many more times. */
const RETURNS = 3
/** While there are such lines, one in this many trials returns to one. A long list of untried lines then cannot crowd them out. */
const RETURN_EVERY = 3
const MISSES_MAX: { readonly [pass in Pass]: number } = { hold: 2, kill: 1, 'hold, then kill': 1 }

/** The estimated chance of a line that came in both of two provocations exceeds this, and that of a line that was seen once does not. */
const RELIABLE = 0.6

/** `times` counts the provocations in which a line came, and `afterHeal` those in which it came once the heal had begun. */
type Occasion = { readonly provoker: Provoker; times: number; afterHeal: number }

type Tally = { hits: number; misses: number }

type Entry = LineKind & {
  readonly tallies: { readonly [pass in Pass]: Tally }
  readonly occasions: Map<Provoker, Occasion>
  /** True if the system names this line as one of its moments. */
  readonly isDeclared: boolean
  /** The seed orders kinds that are equally rare. */
  readonly lot: number
  lines: number
  leaderChanges: number
  hasServed: boolean
  /** True as long as only restarted nodes have logged this kind. */
  isOfStart: boolean
}

export class LineBook {
  readonly #sweep: SweepSetting
  readonly #random: Random
  readonly #entries = new Map<string, Entry>()
  readonly #provocations = new Map<Provoker, number>()
  #trials = 0
  #round = 1

  constructor(sweep: SweepSetting, random: Random) {
    this.#sweep = sweep
    this.#random = random
  }

  get kinds(): readonly TriedLine[] {
    return this.#rarestFirst().map((entry) => ({
      name: entry.name,
      pattern: entry.pattern,
      cause: this.#mildestOf(entry).provoker.cause,
      holds: entry.tallies.hold.hits + entry.tallies['hold, then kill'].hits,
      kills: entry.tallies.kill.hits,
      misses: Object.values(entry.tallies).reduce((sum, { misses }) => sum + misses, 0),
      leaderChanges: entry.leaderChanges,
    }))
  }

  /** Notes all lines of one provocation. It must have had no hold, because a line that only a hold brings about cannot be held. */
  learn(provoker: Provoker, lines: readonly SeenLine[]): void {
    this.#provocations.set(provoker, (this.#provocations.get(provoker) ?? 0) + 1)
    for (const [name, ofKind] of Map.groupBy(lines, (line) => line.name)) {
      const entry = this.#entries.get(name) ?? this.#add(ofKind[0] as SeenLine)
      if (entry === undefined) continue
      entry.lines += ofKind.length
      entry.isOfStart &&= ofKind.every(({ isAfterRestart }) => isAfterRestart)
      const occasion = entry.occasions.get(provoker) ?? { provoker, times: 0, afterHeal: 0 }
      entry.occasions.set(provoker, occasion)
      occasion.times += 1
      if (ofKind.some(({ isAfterHeal }) => isAfterHeal)) occasion.afterHeal += 1
    }
  }

  /** Returns the next trial, or undefined once this round has tried everything. */
  next(): LineTrial | undefined {
    const all = this.#rarestFirst()
    if (this.#sweep.cutsPower) {
      const toCut = this.#firstDue(all, 'kill', 1)
      return toCut && this.#trialOf(toCut, 'kill')
    }
    const untried = this.#firstDue(all, 'hold', 1)
    const again = this.#firstDue(
      all.filter(({ leaderChanges }) => leaderChanges > 0),
      'hold',
      1 + RETURNS,
    )
    const toHold = this.#trials % RETURN_EVERY === RETURN_EVERY - 1 ? (again ?? untried) : (untried ?? again)
    if (toHold !== undefined) return this.#trialOf(toHold, 'hold')
    if (!this.#sweep.mayKill) return undefined
    const reached = all.filter(({ tallies }) => tallies.hold.hits > 0)
    const toKill = this.#firstDue(reached, 'kill', 1)
    if (toKill !== undefined) return this.#trialOf(toKill, 'kill')
    const serving = all.filter(({ hasServed }) => hasServed)
    const toRestart = this.#firstDue(serving, 'hold, then kill', 1)
    return toRestart && this.#trialOf(toRestart, 'hold, then kill')
  }

  /** Makes every kind due again. */
  beginRound(): void {
    this.#round += 1
  }

  /** A pattern may also match a longer line of another kind, and then that kind gets the credit. */
  note({ moment, pass }: LineTrial, { line, hasChangedLeader, hasServed }: TrialOutcome): void {
    this.#trials += 1
    const wanted = this.#entries.get(moment.name) as Entry
    const reached = line === undefined ? undefined : (this.#entries.get(kindOfLine(line)?.name ?? '') ?? wanted)
    if (reached !== wanted) wanted.tallies[pass].misses += 1
    if (reached === undefined) return
    reached.tallies[pass].hits += 1
    if (hasChangedLeader) reached.leaderChanges += 1
    if (hasServed) reached.hasServed = true
  }

  #add({ name, pattern }: LineKind): Entry | undefined {
    if (this.#entries.size >= KINDS_MAX) return undefined
    const entry: Entry = {
      name,
      pattern,
      tallies: {
        hold: { hits: 0, misses: 0 },
        kill: { hits: 0, misses: 0 },
        'hold, then kill': { hits: 0, misses: 0 },
      },
      occasions: new Map(),
      isDeclared: this.#sweep.moments.some(({ trigger }) => trigger.on === 'log' && RegExp(trigger.pattern).test(name)),
      lot: this.#random.integer(0, 1e9),
      lines: 0,
      leaderChanges: 0,
      hasServed: false,
      isOfStart: true,
    }
    this.#entries.set(name, entry)
    return entry
  }

  #rarestFirst(): readonly Entry[] {
    return [...this.#entries.values()].sort((a, b) => a.lines - b.lines || a.lot - b.lot)
  }

  /**
   * Of the kinds that have had fewer than `wanted` hits in each round, returns the one that was tried least often. The rarest lines are
   * mostly errors that came by chance, so those that come whenever they are provoked go first. The lines of a start go last, since a
   * server may log a hundred settings before it runs a second thread.
   */
  #firstDue(entries: readonly Entry[], pass: Pass, wanted: number): Entry | undefined {
    const triesOf = ({ tallies }: Entry) => tallies[pass].hits + tallies[pass].misses
    const isDue = ({ tallies: { [pass]: tally } }: Entry) =>
      tally.hits < wanted * this.#round && tally.misses < MISSES_MAX[pass] * this.#round
    return entries.filter(isDue).sort((a, b) => triesOf(a) - triesOf(b) || this.#rankOf(a) - this.#rankOf(b))[0]
  }

  #rankOf(entry: Entry): number {
    // A system declares the lines at which its steps begin, whereas a power loss matters just after a step has written something.
    if (entry.isDeclared && !this.#sweep.cutsPower) return 0
    if (entry.isOfStart) return 3
    return this.#chanceOf(this.#occasionOf(entry, 0)) > RELIABLE ? 1 : 2
  }

  #trialOf(entry: Entry, pass: Pass): LineTrial {
    const { name, pattern, tallies } = entry
    const { provoker, times, afterHeal } = this.#occasionOf(entry, tallies[pass].hits + tallies[pass].misses)
    const moment: Moment = { name, cause: provoker.cause, trigger: { on: 'log', pattern, isExact: true } }
    return { moment, pass, provoker, isAfterHeal: provoker.fault !== undefined && 2 * afterHeal > times }
  }

  /** Later tries take turns among the likely occasions, since the same line may be harmless on one of them and not on another. */
  #occasionOf(entry: Entry, tries: number): Occasion {
    const likely = this.#likelyOf(entry)
    return likely[tries % likely.length] as Occasion
  }

  /** The report names the mildest provocation of a line, because a harsher one brings the lines of the milder ones too. */
  #mildestOf(entry: Entry): Occasion {
    return this.#likelyOf(entry).toSorted((a, b) => this.#harshnessOf(a) - this.#harshnessOf(b))[0] as Occasion
  }

  /** Returns the provocation that is likeliest to bring this line, followed by those that brought it in over half of their tries. */
  #likelyOf({ occasions }: Entry): readonly Occasion[] {
    const shareOf = ({ provoker, times }: Occasion) => times / (this.#provocations.get(provoker) ?? 1)
    return [...occasions.values()]
      .sort((a, b) => this.#chanceOf(b) - this.#chanceOf(a) || this.#harshnessOf(a) - this.#harshnessOf(b))
      .filter((each, i) => i === 0 || shareOf(each) > 0.5)
  }

  #harshnessOf({ provoker }: Occasion): number {
    return this.#sweep.provokers.indexOf(provoker)
  }

  /** Estimates the chance that the line comes again. The estimate assumes one more miss, so that a single sighting counts for little. */
  #chanceOf({ provoker, times }: Occasion): number {
    return times / ((this.#provocations.get(provoker) ?? 0) + 1)
  }
}
