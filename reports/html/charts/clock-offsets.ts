/**
 * Computes how far each node's clocks were skewed, from the readings taken to verify each fault that changed a clock. A monotonic
 * clock keeps its jumps and its accumulated drift after the fault ends. A wall clock is reset when its fault is healed.
 */
import { promisedName, type StepKind, takesStep } from '../../../harness/core/faults/conduct.ts'
import { fieldsIn, type Json } from '../../../harness/core/json.ts'
import { parametersOf } from '../../../harness/core/plan/parameters.ts'
import type { FaultSummary, RunRecord } from '../../../harness/core/results/record.ts'
import { knownFamily } from '../../../nemesis/index.ts'

const CLOCK_STEPS: readonly StepKind[] = ['wall-clock set', 'clock set', 'clock jump']
/** Later faults are not plotted. A fault that begins during a strobe may be plotted with a wrong offset. */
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
  readonly isStrobe?: boolean
}

/** Returns one line for each clock that a fault skewed. */
export function clockOffsets({ faults, ownFamilies }: RunRecord, endNs: number): readonly ClockLine[] {
  const lines = new Map<string, { node: string; clock: ClockLine['clock']; own: Stretch[] }>()
  const onClocks = faults.filter((fault) => isDrawn(fault) && takesStep(fault.type, ownFamilies, ...CLOCK_STEPS))
  for (const { type, detail, phases } of onClocks.slice(0, MOST_FAULTS)) {
    const { applied: fromNs = 0, healed = endNs, verified: readNs = phases.impugned ?? fromNs } = phases
    const none = { fromNs, toNs: Math.max(fromNs, healed), offsetUs: 0, ratePpm: 0, stays: true }
    const original = knownFamily(promisedName(type, ownFamilies))
    const isStrobe = original !== undefined && parametersOf(original).has('periodMs')
    const unit = takesStep(type, ownFamilies, 'clock set') ? 'ratePpm' : 'offsetUs'
    for (const { node, values, field = unit } of measurements(detail)) {
      const [amount] = values
      const clock = typeof amount === 'number' ? 'monotonic' : 'wall'
      if (clock === 'monotonic' && !takesStep(type, ownFamilies, 'clock set', 'clock jump')) continue
      const line = lines.get(`${clock} ${node}`) ?? { node, clock, own: [] }
      if (clock === 'monotonic') line.own.push({ ...none, [field]: amount })
      else line.own.push(...wallStretches({ ...none, stays: false, isStrobe }, values, line.own, readNs))
      lines.set(`${clock} ${node}`, line)
    }
  }
  return [...lines.values()]
    .filter(({ own }) => own.length > 0)
    .slice(0, MOST_LINES)
    .map(({ node, clock, own }) => ({ node, clock, corners: cornersOf(own, endNs) }))
}

/**
 * A clock fault is drawn even if its verification failed, since one dead node causes that and the other clocks were
 * still read. A fault that toggles on and off is not drawn, because the times of the toggles are not recorded.
 */
function isDrawn({ phases, flapNs }: FaultSummary): boolean {
  return phases.applied !== undefined && (phases.verified ?? phases.impugned) !== undefined && flapNs === undefined
}

type Measured = { readonly node: string; readonly values: readonly Json[]; readonly field?: keyof Stretch }

/** Extracts each node's clock readings from a fault's record. Containers list monotonic readings under `ratePpm` or `jumpedUs`. */
function measurements(detail: Json): readonly Measured[] {
  const byKey = (json: Json | undefined): readonly Measured[] =>
    Object.entries(fieldsIn(json)).map(([node, read]) => ({ node, values: Array.isArray(read) ? read : [read] }))
  return (Array.isArray(detail) ? detail : []).flatMap((answer: Json) => {
    const { ratePpm, jumpedUs, ...nodes } = fieldsIn(answer)
    const rates = byKey(ratePpm).map((each): Measured => ({ ...each, field: 'ratePpm' }))
    return [...rates, ...byKey(jumpedUs).map((each): Measured => ({ ...each, field: 'offsetUs' })), ...byKey(nodes)]
  })
}

/** A clock reading includes the skews of `earlier` faults, so this subtracts them. It skips strobes, since they may have been on or off. */
function wallStretches(
  none: Stretch,
  values: readonly Json[],
  earlier: readonly Stretch[],
  readNs: number,
): readonly Stretch[] {
  const others = earlier.filter(({ toNs, isStrobe }) => toNs > readNs && !isStrobe)
  const [othersUs, othersPpm] = [offsetAt(others, readNs, true), others.reduce((sum, each) => sum + each.ratePpm, 0)]
  const [furthest] = values
    .flatMap((value) => wallReading(value) ?? [])
    .map(({ offsetUs, ratePpm }) => ({ ...none, offsetUs: offsetUs - othersUs, ratePpm: ratePpm - othersPpm }))
    .sort((a, b) => Math.abs(b.offsetUs) - Math.abs(a.offsetUs))
  if (furthest === undefined) return []
  return none.isStrobe ? strobe({ ...furthest, ratePpm: 0 }) : [furthest]
}

/**
 * Reads the measurement of a wall clock. Containers report the drift rate, while the simulator reports the offset one
 * second later. A drift of 1 ms per second is 1,000 ppm.
 */
function wallReading(json: Json): Pick<Stretch, 'offsetUs' | 'ratePpm'> | undefined {
  const { offsetMs, inASecondMs = offsetMs, ratePpm } = fieldsIn(json)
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
