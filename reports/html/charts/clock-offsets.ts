/**
 * Computes how far each node's clocks were skewed, from the measurements of the fault families clock, clock-jump and
 * wall-*. A monotonic clock keeps its jumps and its accumulated drift after the fault ends. A wall clock is reset when
 * its fault is healed.
 */
import type { Json } from '../../../harness/core/json.ts'
import type { FaultSummary, RunRecord } from '../../../harness/core/results/record.ts'

const MOST_FAULTS = 300
const MOST_LINES = 32
/** A strobing clock is drawn with this many jumps. The number must be even. */
const DRAWN_JUMPS = 20

export type ClockLine = {
  readonly node: string
  readonly clock: 'monotonic' | 'wall'
  /**
   * The corners of the line in order of time, with the offset in microseconds ahead of true time. Two corners at the
   * same time form a jump.
   */
  readonly corners: readonly (readonly [timeNs: number, offsetUs: number])[]
}

/**
 * A period from `fromNs` to `toNs` in which a clock is skewed by `offsetUs` and drifts by `ratePpm`. If `stays` is
 * true, the clock keeps its final offset afterwards.
 */
type Stretch = {
  readonly fromNs: number
  readonly toNs: number
  readonly offsetUs: number
  readonly ratePpm: number
  readonly stays: boolean
}

/** Returns one line for each clock that a fault skewed. */
export function clockOffsets({ faults }: RunRecord, endNs: number): readonly ClockLine[] {
  const stretches = new Map<string, { node: string; clock: ClockLine['clock']; own: Stretch[] }>()
  for (const fault of faults.filter(({ type }) => /^(clock|wall)(-|$)/.test(type)).slice(0, MOST_FAULTS)) {
    const clock = fault.type.startsWith('wall') ? 'wall' : 'monotonic'
    for (const [node, measured] of measurements(fault.detail)) {
      const line = stretches.get(`${clock} ${node}`) ?? { node, clock, own: [] }
      line.own.push(...stretchesOf(fault, measured, endNs))
      stretches.set(`${clock} ${node}`, line)
    }
  }
  return [...stretches.values()]
    .filter(({ own }) => own.length > 0)
    .slice(0, MOST_LINES)
    .map(({ node, clock, own }) => ({ node, clock, corners: cornersOf(own, endNs) }))
}

/** The detail of a clock fault is a list of objects, each of which maps nodes to their measurements. */
function measurements(detail: Json): readonly (readonly [node: string, measured: Json])[] {
  if (!Array.isArray(detail)) return []
  return detail.flatMap((answer: Json) =>
    typeof answer === 'object' && answer !== null && !Array.isArray(answer) ? Object.entries(answer) : [],
  )
}

function stretchesOf({ type, phases, flapNs }: FaultSummary, measured: Json, endNs: number): readonly Stretch[] {
  // The times of single flaps are not recorded, so any line for them would be made up.
  if (phases.applied === undefined || phases.verified === undefined || flapNs !== undefined) return []
  const fromNs = phases.applied
  const toNs = Math.max(fromNs, phases.healed ?? endNs)
  const none = { fromNs, toNs, offsetUs: 0, ratePpm: 0, stays: true }
  if (typeof measured === 'number') {
    if (type === 'clock') return [{ ...none, ratePpm: measured }]
    return type === 'clock-jump' ? [{ ...none, offsetUs: measured }] : []
  }
  const read = (Array.isArray(measured) ? measured : [measured]).map(wallReading).filter((found) => found !== undefined)
  const [furthest] = read.toSorted((a, b) => Math.abs(b.offsetUs) - Math.abs(a.offsetUs))
  if (furthest === undefined) return []
  const whole = { ...none, ...furthest, stays: false }
  return type === 'wall-strobe' ? strobe({ ...whole, ratePpm: 0 }) : [whole]
}

/**
 * Reads the measurement of a wall clock. Containers report the drift rate, while the simulator reports the offset one
 * second later. A drift of 1 ms per second is 1,000 ppm.
 */
function wallReading(json: Json): Pick<Stretch, 'offsetUs' | 'ratePpm'> | undefined {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return undefined
  const { offsetMs, inASecondMs = offsetMs, ratePpm } = json as { readonly [name: string]: Json }
  if (typeof offsetMs !== 'number' || typeof inASecondMs !== 'number') return undefined
  const gained = (inASecondMs - offsetMs) * 1000
  return { offsetUs: offsetMs * 1000, ratePpm: typeof ratePpm === 'number' ? ratePpm : gained }
}

/**
 * Alternates between periods with and without the offset. The real frequency is not measured, and more jumps would blur
 * into one grey bar.
 */
function strobe(whole: Stretch): readonly Stretch[] {
  const stepNs = (whole.toNs - whole.fromNs) / DRAWN_JUMPS
  return Array.from({ length: DRAWN_JUMPS / 2 }, (_, i) => {
    const fromNs = whole.fromNs + 2 * i * stepNs
    return { ...whole, fromNs, toNs: fromNs + stepNs }
  })
}

function cornersOf(stretches: readonly Stretch[], endNs: number): readonly (readonly [number, number])[] {
  const turns = [...new Set(stretches.flatMap(({ fromNs, toNs }) => [fromNs, toNs]))].sort((a, b) => a - b)
  const inside = turns.flatMap((atNs) => [
    [atNs, offsetAt(stretches, atNs, false)] as const,
    [atNs, offsetAt(stretches, atNs, true)] as const,
  ])
  return [[0, 0], ...inside, [endNs, offsetAt(stretches, endNs, false)]]
}

/**
 * Returns the total offset at `atNs`. If the clock jumps at that time, `after` selects the offset just after the jump
 * instead of just before it.
 */
function offsetAt(stretches: readonly Stretch[], atNs: number, after: boolean): number {
  let sum = 0
  for (const { fromNs, toNs, offsetUs, ratePpm, stays } of stretches) {
    if (atNs < fromNs || (atNs === fromNs && !after)) continue
    const isOver = atNs > toNs || (atNs === toNs && after)
    if (isOver && !stays) continue
    sum += offsetUs + ((Math.min(atNs, toNs) - fromNs) / 1e9) * ratePpm
  }
  return Math.round(sum)
}
