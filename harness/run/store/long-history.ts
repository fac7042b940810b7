/**
 * Reads a history whose values do not fit in memory. The whole file is validated once, and only the columns of numbers are kept. A value
 * is read from the file again whenever somebody asks for it.
 */

import { computedList } from '../../core/history/computed-list.ts'
import { History, NEMESIS } from '../../core/history/history.ts'
import { HistoryParser, NEWLINE, type ParsedHistory } from '../../core/history/history-file.ts'
import { lowerBound } from '../../core/lower-bound.ts'

/** The file is read in pages of whole lines, of about this size. */
const PAGE_BYTES = 1 << 16
const PAGES_KEPT = 32
/** No op that ordeal writes is shorter. */
const LINE_BYTES_MIN = 64
const PART_LENGTH = 20_000

type Page = { readonly room: Buffer; readonly bytes: Buffer; readonly starts: readonly number[] }

/** Returns the bytes of a file from one offset up to another. It puts them into `room` if they fit. */
export type ReadRange = (from: number, to: number, room?: Buffer) => Buffer

/** `read` must work for as long as the history is used. */
export function readLongHistory(size: number, read: ReadRange): ParsedHistory {
  const parser = new HistoryParser(Math.ceil(size / LINE_BYTES_MIN))
  const [offsets, firstLines] = [[0], [1]]
  for (let from = 0; from < size; from += PAGE_BYTES) {
    const chunk = read(from, Math.min(size, from + PAGE_BYTES))
    parser.push(chunk)
    if (!chunk.includes(NEWLINE)) continue
    offsets.push(from + chunk.lastIndexOf(NEWLINE) + 1)
    firstLines.push(parser.lines + 1)
  }
  const { history, tornBytes } = parser.end()
  const pages = new Map<number, Page>()
  const load = (number: number): Page => {
    const [oldest = -1] = pages.size === PAGES_KEPT ? pages.keys() : []
    // A new buffer for each page would make V8 collect the whole heap several times a second.
    const room = pages.get(oldest)?.room ?? Buffer.allocUnsafe(2 * PAGE_BYTES)
    pages.delete(oldest)
    const bytes = read(offsets[number] as number, offsets[number + 1] ?? size, room)
    const starts = [0]
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, end + 1)) starts.push(end + 1)
    pages.set(number, { room, bytes, starts })
    return { room, bytes, starts }
  }
  let number = 0
  const value = computedList(history.length, (index) => {
    const line = parser.lineOf(index)
    if (!(line >= (firstLines[number] as number) && line < (firstLines[number + 1] ?? 0)))
      number = lowerBound(firstLines, line + 1) - 1
    const { bytes, starts } = pages.get(number) ?? load(number)
    const row = line - (firstLines[number] as number)
    return parser.valueAgain(
      index,
      bytes,
      starts[row] as number,
      starts[row + 1] ?? bytes.length,
      history.columns.process[index] !== NEMESIS,
    )
  })
  return { history: new History({ ...history.columns, value, partLength: PART_LENGTH }), tornBytes }
}
