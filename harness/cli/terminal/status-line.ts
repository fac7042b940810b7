/**
 * How a run is doing, on stderr: one line rewritten in place on a terminal, else a plain line every five seconds.
 * The text is a pure function of the status; the writer knows only a stream and a clock.
 */

import { visibleLine } from '../../../reports/visible.ts'
import { coloursOn, writeIfPossible } from './output.ts'

const PLAIN_INTERVAL_MS = 5_000
const LIVE_INTERVAL_MS = 100
/** Of a terminal that does not say how wide it is, or says 0. */
const COLUMNS_DEFAULT = 80
const CLEAR_LINE = '\r\u001b[K'

/** Cut to the terminal's width: a line that wraps could not be rewritten. */
export function fitted(text: string, columns: number): string {
  return text.length < columns ? text : `${text.slice(0, Math.max(0, columns - 2))}…`
}

export type StatusStream = Pick<NodeJS.WriteStream, 'write' | 'isTTY'> & { readonly columns?: number }

export class StatusLine {
  readonly #stream: StatusStream
  readonly #nowMs: () => number
  readonly #live: boolean
  #shownAtMs = Number.NEGATIVE_INFINITY
  #shown = ''
  readonly #steps = new Set<string>()

  /** `nowMs` is monotonic. */
  constructor(stream: StatusStream, nowMs: () => number, live: boolean = coloursOn(stream as NodeJS.WriteStream)) {
    this.#stream = stream
    this.#nowMs = nowMs
    this.#live = live
  }

  /** Shows the text unless the last one is too recent. Without a terminal, it prints one line per `plainIntervalMs`. */
  progress(text: () => string, plainIntervalMs = PLAIN_INTERVAL_MS): void {
    const nowMs = this.#nowMs()
    if (nowMs - this.#shownAtMs < (this.#live ? LIVE_INTERVAL_MS : plainIntervalMs)) return
    this.#shownAtMs = nowMs
    this.#show(text())
  }

  /** Shows one step of what comes before or after the run, at once. Where lines stay, each is printed once. */
  step(text: string): void {
    if (this.#live || !this.#steps.has(text)) this.#show(text)
    this.#steps.add(text)
  }

  /** Takes the line off the terminal, so that what is printed next stands alone. */
  clear(): void {
    if (this.#live && this.#shown !== '') writeIfPossible(this.#stream, CLEAR_LINE)
    this.#shown = ''
  }

  #show(said: string): void {
    const text = visibleLine(said)
    if (text === this.#shown) return
    this.#shown = text
    if (this.#live)
      writeIfPossible(this.#stream, `${CLEAR_LINE}${fitted(text, this.#stream.columns || COLUMNS_DEFAULT)}`)
    else writeIfPossible(this.#stream, `${text}\n`)
  }
}
