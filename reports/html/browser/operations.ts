/** Unpacks the operations of the timeline, and selects those that pass the filters. */
import type { TimelineRows } from '../timeline/pack.ts'

export type PageOp = {
  readonly startNs: number
  /** The time of completion, or the end of the run if `isOpen`. */
  readonly endNs: number
  readonly isOpen: boolean
  readonly process: number | string
  /** This equals `process` if that is the user's name for a caller, and is otherwise empty. */
  readonly caller: string
  readonly node: string
  readonly keys: readonly string[]
  readonly outcome: string
  /** What a checker says became of the operation, such as 'lost'. */
  readonly damages: string[]
  readonly asked: string
  readonly result: string
  /** The operation's linearization point if it has one, and otherwise the time of its invocation. */
  atNs: number
  /** The linearization of this operation's key, if the operation is in it or is the one at which it fails. */
  order: PageOrder | undefined
  /** The operation's position in the linearization of its key. */
  place: number
  /** The lane among the operations that are shown now, or -1 if a filter hides the operation. */
  lane: number
}

export type PageOrder = {
  readonly operations: readonly PageOp[]
  readonly states: readonly string[]
  readonly failed: PageOp | undefined
  readonly lastState: string | undefined
}

export type Witness = {
  readonly operations: readonly PageOp[]
  readonly key: string | undefined
  readonly sentence: string
}

export type Operations = {
  readonly all: readonly PageOp[]
  readonly witnesses: readonly Witness[]
  readonly lines: TimelineRows['lines']
  readonly events: TimelineRows['events']
}

/** The values of the timeline's filters. An empty value matches every operation. */
export type Filter = { readonly [name in 'key' | 'process' | 'node' | 'outcome' | 'text']: string }

export type Shown = {
  /** The operations of each lane, in order of invocation. */
  readonly lanes: readonly (readonly PageOp[])[]
  /** The visible operations, sorted by linearization point or else by invocation, which agrees with the checker's order. */
  readonly sequence: readonly PageOp[]
  /** The linearization to draw. Each key has its own, so this is undefined if the visible operations belong to several. */
  readonly order: PageOrder | undefined
}

export async function unpackOperations(packed: ArrayBuffer, endNs: number): Promise<Operations> {
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'))
  const rows = (await new Response(stream).json()) as TimelineRows
  let startNs = 0
  const all = rows.gapUs.map((gapUs, i): PageOp => {
    startNs += gapUs * 1000
    const tookUs = rows.tookUs[i] ?? undefined
    return {
      startNs,
      endNs: tookUs === undefined ? endNs : startNs + tookUs * 1000,
      isOpen: tookUs === undefined,
      process: rows.process[i] as number | string,
      caller: rows.hasCallers ? String(rows.process[i]) : '',
      node: rows.node[i] as string,
      keys: rows.keys[i] as readonly string[],
      outcome: rows.outcome[i] as string,
      damages: [],
      asked: rows.asked[i] as string,
      result: rows.result[i] as string,
      atNs: startNs,
      order: undefined,
      place: 0,
      lane: -1,
    }
  })
  for (const [damage, own] of Object.entries(rows.damaged ?? {})) for (const row of own) all[row]?.damages.push(damage)
  for (const { steps, states, failed } of rows.orders) {
    let row = 0
    const operations = steps.flatMap((step) => {
      row += step
      return all[row] ?? []
    })
    placeOrder({ operations, states, failed: all[failed?.row ?? -1], lastState: failed?.state })
  }
  const witnesses = rows.witnesses.map(({ rows: own, key, sentence }) => ({
    operations: own.flatMap((row) => all[row] ?? []),
    key,
    sentence,
  }))
  return { all, witnesses, lines: rows.lines, events: rows.events }
}

/**
 * Gives each operation of an order a linearization point. The checker finds only the order, so each point is put halfway
 * between the earliest and the latest time that the order allows. An unknown operation may take effect after its end.
 */
export function placeOrder(order: PageOrder): void {
  const { operations, failed } = order
  let earliest = 0
  for (const [place, operation] of operations.entries()) {
    earliest = Math.max(earliest, operation.startNs)
    Object.assign(operation, { order, place, atNs: earliest })
  }
  let latest = earliest
  for (const [i, operation] of operations.toReversed().entries()) {
    if (operation.outcome === 'ok') latest = i === 0 ? operation.endNs : Math.min(latest, operation.endNs)
    operation.atNs = (operation.atNs + latest) / 2
  }
  if (failed !== undefined) Object.assign(failed, { order, place: operations.length, atNs: failed.endNs })
}

export function shownBy(all: readonly PageOp[], { key, process, node, outcome, text }: Filter): Shown {
  const words = text.toLowerCase()
  const passing = all.filter((operation) => {
    operation.lane = -1
    return (
      (key === '' || operation.keys.includes(key)) &&
      (process === '' || String(operation.process) === process) &&
      (node === '' || operation.node === node) &&
      (outcome === '' || operation.outcome === outcome || operation.damages.includes(outcome)) &&
      (words === '' || `${operation.asked} ${operation.result}`.toLowerCase().includes(words))
    )
  })
  const order = passing.find((operation) => operation.order !== undefined)?.order
  return {
    lanes: lanesOf(passing),
    sequence: passing.toSorted((a, b) => a.atNs - b.atNs || a.place - b.place),
    order: passing.every((operation) => (operation.order ?? order) === order) ? order : undefined,
  }
}

/**
 * Gives each process a row of the timeline. Every unknown outcome starts a new process, so a run may have thousands. With more
 * than 16, a process reuses the row of one that has ended. An operation without a process is treated as its own process.
 * A named caller gets as many rows as it has calls under way at once.
 */
export function lanesOf(operations: readonly PageOp[]): Shown['lanes'] {
  const processes = [
    ...Map.groupBy(operations, (each) => (each.process === '' || each.caller ? each : each.process)).values(),
  ]
  const lanes: PageOp[][] = []
  for (const own of processes) {
    const { startNs, node, caller } = own[0] as PageOp
    const endOf = (lane: readonly PageOp[]) => (lane.at(-1) as PageOp).endNs
    // Reuse the lane that became free last, which most likely belongs to the same worker's previous process.
    const [free] =
      processes.length <= 16 && !caller
        ? []
        : lanes
            .filter((lane) => lane[0]?.node === node && lane[0].caller === caller && endOf(lane) <= startNs)
            .sort((a, b) => endOf(b) - endOf(a))
    if (free) for (const operation of own) free.push(operation)
    else lanes.push(own)
  }
  // The lanes of a node lie together, so that its failure shows as one block.
  lanes.sort(
    ([a], [b]) =>
      String(a?.caller || a?.node).localeCompare(String(b?.caller || b?.node), 'en', { numeric: true }) ||
      Number(a?.process) - Number(b?.process),
  )
  for (const [i, lane] of lanes.entries()) for (const operation of lane) operation.lane = i
  return lanes
}

/** Returns how many items at the start of the list satisfy `isBefore`. No later item may satisfy it. */
export function countBefore<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (isBefore(items[middle] as Item)) low = middle + 1
    else high = middle
  }
  return low
}
