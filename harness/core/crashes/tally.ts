/** Groups the reports of all nodes into crashes. A log may have millions of reports, so only the first of each crash is kept. */
import { CRASHES_MAX, type Crash, type Crashes, type ExpectedKind } from '../crash.ts'
import { crashName } from './name.ts'

export type Sighted = Omit<Crash, 'name' | 'counts' | 'firstOnOthersNs'>

/** A stored crash has this many frames. None of its texts is longer than this. */
const FRAMES_KEPT = 3
const TEXT_LENGTH = 200
const LINE_LENGTH = 500

type Group = {
  crash: Sighted
  isOfObservation: boolean
  readonly counts: Map<string, number>
  readonly firstNs: Map<string, number>
}

export class CrashTally {
  readonly #found = new Map<string, Group>()
  readonly #expected: { [kind in ExpectedKind]?: number } = {}
  #unlisted = 0

  addExpected(kind: ExpectedKind): void {
    this.#expected[kind] = (this.#expected[kind] ?? 0) + 1
  }

  add(crash: Sighted): void {
    const name = crashName(crash)
    const { node, timeNs = Infinity } = crash.first
    // The user's patterns are few, and each fails the run, so they always have room.
    const hasRoom = this.#found.size < CRASHES_MAX || crash.isOfPattern
    if (!this.#found.has(name) && hasRoom)
      this.#found.set(name, { crash: kept(crash), isOfObservation: true, counts: new Map(), firstNs: new Map() })
    const known = this.#found.get(name)
    if (known === undefined) {
      this.#unlisted += 1
      return
    }
    known.counts.set(node, (known.counts.get(node) ?? 0) + 1)
    if (timeNs < (known.firstNs.get(node) ?? Infinity)) known.firstNs.set(node, timeNs)
    // One report from elsewhere shows that observation is not the only way to this crash.
    if (!crash.isOfObservation) known.isOfObservation = false
    if (timeNs < (known.crash.first.timeNs ?? -Infinity)) known.crash = kept(crash)
  }

  /** Returns undefined if there was no report at all. */
  result(): Crashes | undefined {
    const found = [...this.#found]
      .map(([name, group]) => crashOf(name, group))
      .sort((a, b) => (a.first.timeNs ?? 0) - (b.first.timeNs ?? 0))
    const hasExpected = Object.keys(this.#expected).length > 0
    if (found.length === 0 && !hasExpected) return undefined
    return {
      found,
      ...(this.#unlisted > 0 && { unlisted: this.#unlisted }),
      ...(hasExpected && { expected: this.#expected }),
    }
  }
}

function crashOf(name: string, { crash, counts, firstNs, isOfObservation }: Group): Crash {
  const others = [...firstNs].filter(([node]) => node !== crash.first.node)
  return {
    name,
    ...crash,
    counts: Object.fromEntries(counts),
    ...(others.length > 0 && { firstOnOthersNs: Object.fromEntries(others) }),
    ...(isOfObservation && { isOfObservation }),
  }
}

/** The copy lets go of the large text, of which the lines are slices. */
function kept({ error, frames, process, first, isOfPattern }: Sighted): Sighted {
  const short = (text: string): string => text.slice(0, TEXT_LENGTH)
  return structuredClone({
    error: short(error),
    frames: frames.slice(0, FRAMES_KEPT).map(short),
    ...(process !== undefined && { process: short(process) }),
    first: { ...first, lines: first.lines.map((line) => line.slice(0, LINE_LENGTH)) },
    ...(isOfPattern && { isOfPattern }),
  })
}
