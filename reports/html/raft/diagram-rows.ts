/**
 * The rows of the message diagram: time runs downwards, a row a point in time at one node, so that a second of silence takes
 * no more room than a millisecond. What a node receives, does and sends at the same instant shares a row; so do a sending and
 * its arrival if nothing else happens in between. No two messages end in one row at one node.
 * Pure.
 */
import type { InsideEvent, InsideMessage } from '../../../harness/core/results/inside-record.ts'
import type { OperationView } from '../../operation-view.ts'

export type MarkedEvent = {
  readonly event: InsideEvent
  /** 'A', or the number of an operation in its witness. */
  readonly mark: string
  /** Its mark is its name instead, and no list explains it. */
  readonly isNamed?: true
  /** Of an operation that is in this history. */
  readonly operation?: OperationView
}

export type ShownMessage = Omit<InsideMessage, 'lost'> & {
  /** `dropped`: by a rule, or since the receiver did not run; a trace does not tell them apart. */
  readonly lost?: NonNullable<InsideMessage['lost']> | 'held' | 'dropped'
  /** Where links on the page lead to. */
  readonly id?: string
}

/** `events`: several only where they concern the same node at the same time, or no single one. */
export type DiagramRow = { readonly timeNs: number; readonly events: readonly MarkedEvent[] }

export type PlacedMessage = {
  readonly message: ShownMessage
  /** Rows of its sending and of its arrival or loss; where neither is known it ends where it began. */
  readonly from: number
  readonly to: number
}

export type Diagram = { readonly rows: readonly DiagramRow[]; readonly messages: readonly PlacedMessage[] }

/** A node at an instant. `uses`: ends of messages that meet here. */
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
    // Of a message with one time for both ends nothing is known but their order.
    const begin = pointAt(sentNs, endNs === sentNs ? own : `at ${sent.from}`)
    const meeting = endNs === undefined || endNs === sentNs ? begin : pointAt(endNs, `at ${sent.to}`)
    // The words are at the end: those of two messages would cover each other.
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
  // Only what a message leads straight to shares its row: at most one message, and no event.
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
