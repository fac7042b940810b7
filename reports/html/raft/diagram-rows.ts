/**
 * Computes the rows of the message diagram. Time runs downwards, and a row is one instant at one node, so an idle
 * second takes no more room than a millisecond. Everything that a node receives, does and sends at one instant shares a
 * row. So do the sending and the arrival of a message if nothing happens in between. No two messages end in the same
 * row at the same node.
 */
import type { InsideEvent, InsideMessage } from '../../../harness/core/results/inside-record.ts'
import type { OperationView } from '../../operation-view.ts'

export type MarkedEvent = {
  readonly event: InsideEvent
  /** The label of the event: a letter such as 'A', or the number that the operation has in its witness. */
  readonly mark: string
  /** If this is set, `mark` is the event's full name, and no list explains it. */
  readonly isNamed?: true
  /** The client operation that the event stands for, if it belongs to the witness. */
  readonly operation?: OperationView
}

export type ShownMessage = Omit<InsideMessage, 'lost'> & {
  /**
   * The reason why the message did not arrive. `dropped` means that a rule dropped it or that the receiver was down,
   * which a trace cannot distinguish.
   */
  readonly lost?: NonNullable<InsideMessage['lost']> | 'held' | 'dropped'
  /** The element id by which links on the page reach this message. */
  readonly id?: string
}

/** A row has several events only if they happen at the same node at the same time. */
export type DiagramRow = { readonly timeNs: number; readonly events: readonly MarkedEvent[] }

export type PlacedMessage = {
  readonly message: ShownMessage
  /**
   * The rows in which the message was sent and in which it arrived or was lost. If its fate is unknown, both rows are
   * the same.
   */
  readonly from: number
  readonly to: number
}

export type Diagram = { readonly rows: readonly DiagramRow[]; readonly messages: readonly PlacedMessage[] }

/** One node at one instant. `uses` counts the messages that start or end here. */
type Point = { readonly timeNs: number; readonly order: number; uses: number; readonly events: MarkedEvent[] }

export function diagramOf(messages: readonly ShownMessage[], marked: readonly MarkedEvent[]): Diagram {
  const points = new Map<string, Point>()
  const ended = new Set<Point>()
  const pointAt = (timeNs: number, where: string): Point => {
    const key = JSON.stringify([timeNs, where])
    const point = points.get(key) ?? { timeNs, order: points.size, uses: 0, events: [] }
    points.set(key, point)
    return point
  }
  const placed = messages.map((message, i) => {
    const { sentNs, message: sent } = message
    const endNs = message.arrivedNs ?? message.lostNs
    const own = `message ${i}`
    // If a message has the same time at both ends, only its order is known, so it gets a row of its own.
    const begin = pointAt(sentNs, endNs === sentNs ? own : `at ${sent.from}`)
    const meeting = endNs === undefined || endNs === sentNs ? begin : pointAt(endNs, `at ${sent.to}`)
    // A message is labelled at its end, so two messages that ended at one point would cover each other's labels.
    const end = ended.has(meeting) ? pointAt(endNs ?? sentNs, own) : meeting
    ended.add(end)
    for (const point of new Set([begin, end])) point.uses++
    return { message, begin, end }
  })
  for (const each of marked) {
    const [node, another] = each.event.nodes
    const isOfOne = node !== undefined && another === undefined
    pointAt(each.event.timeNs, isOfOne ? `at ${node}` : `event ${each.mark}`).events.push(each)
  }
  // An arrival shares the row of its sending only if no other message touches either point and no event happens at the
  // arrival.
  const shares = new Map(
    placed.flatMap(({ begin, end }) =>
      begin !== end && begin.uses === 1 && end.uses === 1 && end.events.length === 0 ? [[end, begin] as const] : [],
    ),
  )
  const rows: DiagramRow[] = []
  const rowOf = new Map<Point, number>()
  for (const point of [...points.values()].sort((a, b) => a.timeNs - b.timeNs || a.order - b.order)) {
    const before = shares.get(point)
    const last = rows.length - 1
    if (before !== undefined && rowOf.get(before) === last) rowOf.set(point, last)
    else {
      rows.push({ timeNs: point.timeNs, events: point.events })
      rowOf.set(point, rows.length - 1)
    }
  }
  const row = (point: Point) => rowOf.get(point) ?? 0
  return { rows, messages: placed.map(({ message, begin, end }) => ({ message, from: row(begin), to: row(end) })) }
}
