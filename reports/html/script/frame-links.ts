/** Finds the links between the nodes that are known to be cut, or open, in each frame. */
import type { History } from '../../../harness/core/history/history.ts'
import { type FaultOp, isFaultOp } from '../../../harness/core/history/op.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { RecordedStep } from '../../../harness/core/sequence.ts'
import { type ConfirmedCut, cutsOf } from './cuts.ts'
import type { PlacedStep } from './history-steps.ts'

/** A link that is cut 'one-way' drops only the packets from `from` to `to`. */
export type FrameLink = { readonly from: string; readonly to: string; readonly kind: 'open' | 'cut' | 'one-way' }

type Drops = (from: string, to: string) => boolean

/**
 * A step of a scenario from outside has stored its links. The other steps have no times, so they are placed in the history by the
 * requests and crashes that they show. A step that shows neither keeps the cuts that last until the next one that does.
 */
export function linksOf(
  { plan, story }: ScriptRecord,
  steps: readonly PlacedStep[],
  history: History | undefined,
): readonly (readonly FrameLink[])[] {
  const faults = history === undefined ? [] : [...history.ops()].filter(isFaultOp)
  const cuts = cutsOf(plan, faults)
  const written = story.operations['write'] ?? 0
  let now = written
  const places = steps.map((step, i) => {
    if (step.place !== undefined) return step.place
    const ends = step.answers.map(({ op }) => Math.max(op, history?.columns.pair[op] ?? op))
    const shown = [...ends, ...crashesOf(step, steps[i - 1], faults, written)]
    const isWriting = !steps[i - 1]?.logs.some(({ entries = [] }) => entries.length > 0)
    const from = now
    now = Math.max(now, ...shown)
    return isWriting || now > from ? now : undefined
  })
  return steps.map((step, i) => {
    const { links, logs } = step
    if (links !== undefined)
      return pairsOf(step, (a, b) => !links.some((group) => group.includes(a) && group.includes(b)))
    const earlier = dropsAt(cuts, places.slice(0, i + 1).findLast(isKnown))
    const later = dropsAt(cuts, places.slice(i).find(isKnown))
    const cutOff = logs.flatMap(({ node, state }) => (state === 'cut off' ? [node] : []))
    const drops: Drops = (a, b) => earlier(a, b) && (later(a, b) || cutOff.includes(a) || cutOff.includes(b))
    // A proxy may drop messages on a link that no partition cuts, so such a link is not known to be open.
    return pairsOf(step, drops).filter(({ kind }) => kind !== 'open')
  })
}

function isKnown(place: number | undefined): boolean {
  return place !== undefined
}

/** Returns the places in the history at which the step's crashes were applied. A node that crashes twice is placed only by its first crash. */
function crashesOf(
  step: RecordedStep,
  before: RecordedStep | undefined,
  faults: readonly FaultOp[],
  since: number,
): readonly number[] {
  const isDown = (each: RecordedStep | undefined, name: string) =>
    each?.logs.some(({ node, state }) => node === name && state === 'crashed') === true
  const kills = faults.filter(({ f, index, value }) => f === 'kill' && value.phase === 'applied' && index > since)
  return step.logs
    .filter(({ node }) => isDown(step, node) && !isDown(before, node))
    .flatMap(({ node }) => kills.find(({ value }) => value.nodes.includes(node))?.index ?? [])
}

function dropsAt(cuts: readonly ConfirmedCut[], place = -1): Drops {
  return (from, to) => cuts.some(({ began, ended, drops }) => began <= place && place < ended && drops(from, to))
}

/** A crashed node reaches nobody, so it has no links at all. */
function pairsOf({ logs }: RecordedStep, drops: Drops): readonly FrameLink[] {
  const running = logs.filter(({ state }) => state !== 'crashed').map(({ node }) => node)
  return running.flatMap((a, i) =>
    running.slice(i + 1).map((b): FrameLink => {
      if (drops(a, b) === drops(b, a)) return { from: a, to: b, kind: drops(a, b) ? 'cut' : 'open' }
      return drops(a, b) ? { from: a, to: b, kind: 'one-way' } : { from: b, to: a, kind: 'one-way' }
    }),
  )
}
