/** Chooses the log lines that every report shows. It knows no server's words, and goes only by when and where each kind of line occurs. */
import type { Period } from '../harness/core/outages/outage.ts'
import { kindOfLine } from '../harness/core/plan/line-kinds.ts'
import type { QuotedLine } from '../harness/core/results/log-quote.ts'
import { type LogLine, type NodeLines, shortLine } from './log-window.ts'

/** A node keeps repeating a kind of line if the last third of a period has this many of them, and they are more than one burst. */
const REPEATS = 3
/** A kind is decided by the beginning of a line. */
const SHAPE_LENGTH = 1_000
const FOLDED_FRAMES = /^\(\d[\d\s]* stack frames\)/

/** `place` orders the lines of a node even if they have the same timestamp, or none. `nextNs` is the time of the node's next line. */
type PlacedLine = LogLine & { readonly place: number; readonly nextNs: number }

/** The lines of one kind on one node, in order of time. */
type Series = { readonly node: string; readonly lines: readonly PlacedLine[] }

/** Each entry has the series of one kind of line. */
export type Kinds = readonly (readonly Series[])[]

/** The fault-free start of a run lasts until `faultFreeEndNs`. `key` is the key of a witness, and `suspects` are the nodes that a finding names. */
export type Focus = Period & {
  readonly faultFreeEndNs: number
  readonly key?: string | undefined
  readonly suspects?: readonly string[] | undefined
}

/** A series within a period. `line` stands for it, and a lower `rank` is better. */
export type RankedLine = Series &
  Pick<QuotedLine, 'reason'> & {
    readonly line: LogLine
    readonly kind: readonly Series[]
    readonly rank: readonly number[]
  }

export function kindsIn(logs: readonly NodeLines[]): Kinds {
  // Most lines differ from an earlier one only in their numbers, and finding a kind takes far longer than looking it up.
  const names = new Map<string, string | undefined>()
  const nameOf = (line: LogLine): string | undefined => {
    const shape = shapeOf(line)
    if (!names.has(shape)) names.set(shape, kindName(line, shape))
    return names.get(shape)
  }
  const series = logs.flatMap(({ node, lines: all }) => {
    const placed = all.map(({ timeNs, text }, place) => ({
      timeNs,
      text,
      place,
      nextNs: all[place + 1]?.timeNs ?? Infinity,
    }))
    return [...Map.groupBy(placed, nameOf)].flatMap(([name, lines]) =>
      name === undefined ? [] : { name, node, lines },
    )
  })
  return [...Map.groupBy(series, ({ name }) => name).values()]
}

/** A line without fixed words, such as `event=retry term=2`, has its shape as its kind. An indented one only continues another line. */
function kindName({ text }: LogLine, shape: string): string | undefined {
  if (FOLDED_FRAMES.test(shape)) return undefined
  return kindOfLine(text)?.name ?? (/^\S.*[a-z]/i.test(shape) ? shape : undefined)
}

/** Ranks the kinds that the fault-free start lacks first, and then the rarest. A kind counts as more common for each node that has it. */
export function rareLines(kinds: Kinds, focus: Focus): readonly RankedLine[] {
  const choices = kinds.flatMap((kind) => {
    const all = linesIn(kind)
    // A line without a timestamp may be from the fault-free start.
    const isNew = all.every(({ timeNs }) => timeNs >= focus.faultFreeEndNs)
    const commonness = kind.length * all.length
    return within(kind, focus).map(({ node, lines }): RankedLine => {
      const ofKey = lines.find((line) => namesKey(line, focus))
      const line = ofKey ?? (lines[0] as LogLine)
      const rank = [Number(!isNew), Number(ofKey === undefined), commonness, line.timeNs]
      return { node, lines, line, kind, rank, reason: isNew ? 'new' : 'rare' }
    })
  })
  return choices.sort(byRank)
}

/** Ranks the lines that name the key, also those before the period, since one queue among many may have been damaged by any fault. */
export function linesOfKey(kinds: Kinds, focus: Focus): readonly RankedLine[] {
  return rareLines(kinds, { ...focus, fromNs: focus.faultFreeEndNs }).filter(({ line }) => namesKey(line, focus))
}

/** Ranks what the nodes keep repeating by how much more often they log it than the other nodes do, and than the fault-free start has it. */
export function repeatedLines(kinds: Kinds, focus: Focus): readonly RankedLine[] {
  const lastThird = lastThirdOf(focus)
  const burstNs = (lastThird.toNs - lastThird.fromNs) / 4
  const choices = kinds.flatMap((kind) => {
    const late = within(kind, lastThird)
    const all = linesIn(late).length + linesIn(kind).filter(({ timeNs }) => timeNs < focus.faultFreeEndNs).length
    return within(kind, focus).flatMap(({ node, lines }): RankedLine[] => {
      const repeats = late.find((series) => series.node === node)?.lines ?? []
      const spanNs = (repeats.at(-1)?.timeNs ?? 0) - (repeats[0]?.timeNs ?? 0)
      if (repeats.length < REPEATS || spanNs < burstNs) return []
      // Several threads may log one kind of line, so the most frequent wording stands for it.
      const wordings = [...Map.groupBy(repeats, shapeOf).values()].sort((a, b) => b.length - a.length)
      const line = wordings[0]?.at(-1) as LogLine
      const rank = [Number(!isSuspect(node, focus)), (1 + all - repeats.length) / repeats.length]
      return [{ node, lines, line, kind, rank, reason: 'repeated' }]
    })
  })
  return choices.sort(byRank)
}

/**
 * Returns the last line of each node, then the one before it, and so on. Other threads of a server that hangs may continue to log, so
 * only the kinds count that the node has stopped logging.
 */
export function lastLines(kinds: Kinds, focus: Focus): readonly RankedLine[] {
  const late = lastThirdOf(focus)
  const ends = kinds.flatMap((kind) =>
    within(kind, { ...focus, fromNs: -Infinity }).map(({ node, lines }) => ({
      node,
      kind,
      line: lines.at(-1) as PlacedLine,
    })),
  )
  const choices = [...Map.groupBy(ends, ({ node }) => node)].flatMap(([node, own]) => {
    const ceased = own.filter(({ line }) => !(line.timeNs >= late.fromNs))
    ceased.sort((a, b) => b.line.place - a.line.place)
    const isSilent = ceased.length === own.length
    return ceased.map(({ kind, line }, i): RankedLine => {
      const rank = [i, Number(!isSuspect(node, focus)), Number(!isSilent), linesIn(kind).length]
      return { node, lines: [line], line, kind, rank, reason: line.nextNs > focus.toNs ? 'last' : 'ceased' }
    })
  })
  return choices.sort(byRank)
}

/** Takes the best of each list, then the second best of each, and so on. */
export function inTurn(...lists: readonly (readonly RankedLine[])[]): readonly RankedLine[] {
  return lists.flatMap((list) => list.map((choice, i) => ({ ...choice, rank: [i] }))).sort(byRank)
}

/** Collapses each kind into one line, with its count. The last lines of two nodes stay apart, because each says where its node stopped. */
export function quoted(choices: readonly RankedLine[], period: Period, most: number): readonly QuotedLine[] {
  const taken: RankedLine[] = []
  for (const choice of choices) {
    if (taken.length === most) break
    const same = taken.filter(({ kind }) => kind === choice.kind)
    if (same.every(({ node }) => choice.reason === 'last' && node !== choice.node)) taken.push(choice)
  }
  return taken.map(({ node, line, lines, kind, reason }) => ({
    node,
    ...(Number.isFinite(line.timeNs) && { timeNs: line.timeNs }),
    text: shortLine(line).text,
    reason,
    count: lines.length,
    alsoOn: within(kind, period).flatMap((other) => (other.node === node ? [] : other.node)),
  }))
}

/** A line without a timestamp has the time NaN, and may belong to any period. */
function within(kind: readonly Series[], { fromNs, toNs }: Period): readonly Series[] {
  return kind
    .map(({ node, lines }) => ({ node, lines: lines.filter(({ timeNs }) => !(timeNs <= fromNs || timeNs > toNs)) }))
    .filter(({ lines }) => lines.length > 0)
}

function lastThirdOf({ fromNs, toNs }: Period): Period {
  return { fromNs: toNs - (toNs - fromNs) / 3, toNs }
}

function linesIn(kind: readonly Series[]): readonly LogLine[] {
  return kind.flatMap(({ lines }) => lines)
}

function isSuspect(node: string, { suspects = [] }: Focus): boolean {
  return suspects.includes(node)
}

/** A key that is only a number would match terms and indexes too. */
function namesKey({ text }: LogLine, { key }: Focus): boolean {
  if (key === undefined || !/\D/.test(key)) return false
  return text.includes(key) && wordsOf(text).includes(wordsOf(key))
}

function wordsOf(text: string): string {
  return ` ${text.replaceAll(/[\W_]+/g, ' ')} `
}

function shapeOf({ text }: LogLine): string {
  return text.slice(0, SHAPE_LENGTH).replaceAll(/\d+/g, '0')
}

function byRank(a: Pick<RankedLine, 'rank'>, b: Pick<RankedLine, 'rank'>): number {
  return a.rank.map((value, i) => value - (b.rank[i] ?? 0)).find((difference) => Boolean(difference)) ?? 0
}
