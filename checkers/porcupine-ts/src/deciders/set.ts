/**
 * Decides linearizability of a set that is read as a whole. The sum of stages (set-lifetimes.ts) orders the reads. In a
 * grow-only set that sum is the size of the read. Reads with equal sums must have seen the same elements, and an
 * element that two reads saw must be seen by all reads in between. The layers are then: the adds and removes before the
 * first reads, those reads, the adds and removes before the next reads, and so on. The theorem of layers.ts decides.
 * The cost is O(n log n), where n also counts the elements that reads returned.
 *
 * An element that nobody removes may be added many times. The add that was called first goes before the first reads
 * that saw it, since it can take the place of any other, and the other adds go anywhere from there on. Adds that no
 * read saw come last, or are dropped if they crashed. A crashed remove happened iff a read can only have come after it.
 * A remove of an element that nobody added has no effect.
 *
 * The decider declines elements that are not plain. It also declines if real time leaves the lifetime of a removed
 * element open (set-lifetimes.ts), unless a single element contradicts a read (set-elements.ts).
 */
import type { Decision } from '../decision.ts'
import { Layers } from './layers.ts'
import { misreadElement } from './set-elements.ts'
import { type SetHistory, type SetOperations, setHistoryOf } from './set-history.ts'
import { countBelow, type Lifetimes, lifetimesOf } from './set-lifetimes.ts'
import { type ReadLayers, readLayers } from './set-reads.ts'

export function decideSet(operations: SetOperations): Decision {
  const history = setHistoryOf(operations)
  if ('type' in history) return history
  const lifetimes = lifetimesOf(history)
  if ('type' in lifetimes) return misreadElement(history) ?? lifetimes
  const reads = readLayers(history, lifetimes)
  if ('type' in reads) return reads
  const order = layersOf(history, lifetimes, reads).order()
  if (!('early' in order)) return { type: 'linearizable', order }
  const say = (index: number) => `${operations[index]?.input.f} ${operations[index]?.input.value ?? ''}`.trim()
  const { early, late } = order
  const proof =
    `by what reads saw, '${say(late)}' (operation ${late}) comes before '${say(early)}' (operation ${early}), ` +
    'which had returned before it was called'
  return { type: 'violation', operations: [late, early], proof }
}

/**
 * Assigns each operation a layer, its step in the required order. The i-th group of reads is in layer 2i + 1, and the
 * adds and removes before it are in layer 2i. Those after all reads are in the last layer.
 */
function layersOf(
  { columns, elements, elementOf, isRemove }: SetHistory,
  lifetimes: Lifetimes,
  reads: ReadLayers,
): Layers {
  const { adds, remove, there } = lifetimes
  const { count, layerOf, firstSeen, lastSeen, lastCall } = reads
  const isOver = (index: number) => columns.end[index] !== Number.POSITIVE_INFINITY
  // Find where to order the add and remove of an element that no read saw. Both go just before the first group of reads
  // that began after the add returned, or last if there is none or the element is never removed.
  const unseen = (element: number) =>
    countBelow(count, (layer) => !((lastCall[layer] as number) > (there[element] as number)))
  const layers = new Layers(columns, 2 * count + 1)
  for (const [read, layer] of layerOf) layers.put(read, 2 * layer + 1)
  for (let element = 0; element < elements.length; element++) {
    const add = adds.first(element)
    const removal = remove[element] as number
    const isSeen = (firstSeen[element] as number) >= 0
    const from = isSeen ? (firstSeen[element] as number) : unseen(element)
    if (add >= 0) layers.put(add, 2 * from)
    for (let other = add < 0 ? -1 : adds.after(add); other >= 0; other = adds.after(other))
      if (isOver(other)) layers.putFrom(other, 2 * from)
    if (removal < 0) continue
    const gone = isSeen ? (lastSeen[element] as number) + 1 : from
    if (gone < count || isOver(removal)) layers.put(removal, 2 * gone)
  }
  for (let index = 0; index < elementOf.length; index++) {
    if (isRemove[index] === 0 || !isOver(index)) continue
    if (remove[elementOf[index] as number] !== index) layers.putFrom(index)
  }
  return layers
}
