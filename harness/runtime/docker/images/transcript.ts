const LAST_LINES = 20

/** Passes the lines of a build on as progress, and keeps the last ones for the message of an error. */
export class Transcript {
  readonly #lines: string[] = []
  readonly #onLine: ((line: string) => void) | undefined

  constructor(onLine: ((line: string) => void) | undefined) {
    this.#onLine = onLine
  }

  get lastLines(): readonly string[] {
    return this.#lines
  }

  add(text: string): void {
    const line = text.trim()
    if (line === '') return
    this.#onLine?.(line)
    this.#lines.push(line)
    if (this.#lines.length > LAST_LINES) this.#lines.shift()
  }
}
