/** Finds the results in what the command of `--results` prints, and notices when that cannot show a loss or a duplicate. */
import { hasFields } from '../core/json.ts'
import { unlessThrown } from '../core/unless-thrown.ts'
import { mentionsIn } from './ids.ts'
import type { Ledger } from './ledger.ts'

/** The ids of one run are close together, so few other rows have their first digits. */
const PREFIX_DIGITS = 6

export class PrintedResults {
  /** These inputs may have had a result that came and vanished between two reads. */
  readonly mayBeUnread: Set<number> = new Set()
  /** True if a line names several inputs, and some more often than others. That may or may not be a duplicate. */
  isBlurred = false
  readonly #ledger: Ledger
  /** The highest number of results that a read has shown for each input. */
  readonly #most = new Map<number, number>()
  #latest: ReadonlySet<number> = new Set()

  constructor(ledger: Ledger) {
    this.#ledger = ledger
  }

  /** The number of inputs whose results an earlier read showed, and the latest one does not. */
  get vanished(): number {
    return this.#most.size - this.#latest.size
  }

  /** Returns the id in each result so far. Ordeal never harms this store, so a result that has vanished from the output still counts. */
  read(output: string): readonly number[] {
    this.isBlurred = false
    const ids = this.#linesWithIds(output).flatMap((line) => this.#resultsIn(line))
    const byInput = Map.groupBy(ids, (id) => id)
    // While an older result is still printed, so is every one that was written after it.
    if (this.#most.size > 0 && this.#latest.isDisjointFrom(byInput))
      for (const id of this.#ledger.open) this.mayBeUnread.add(id)
    this.#latest = new Set(byInput.keys())
    for (const [id, { length }] of byInput) this.#most.set(id, Math.max(length, this.#most.get(id) ?? 0))
    return [...this.#most].flatMap(([id, count]) => Array(count).fill(id))
  }

  /** One search of the text skips the rows of earlier runs. A look at each of them would stall the relays for seconds. */
  #linesWithIds(output: string): readonly string[] {
    const prefixes = new Set(this.#ledger.inputs.keys().map((id) => String(id).slice(0, PREFIX_DIGITS)))
    if (prefixes.size === 0) return []
    return output.match(new RegExp(`^.*(?:${[...prefixes].join('|')}).*`, 'gm')) ?? []
  }

  /** A result counts once for an input, however often it names it. A REST API prints all results on one line, as a list in JSON. */
  #resultsIn(text: string): readonly number[] {
    const mentions = mentionsIn(text).filter((id) => this.#ledger.inputs.has(id))
    const byInput = Map.groupBy(mentions, (id) => id)
    if (byInput.size === 1 || byInput.size === mentions.length) return [...byInput.keys()]
    const rows = listIn(unlessThrown(() => JSON.parse(text), undefined))
    if (rows !== undefined) return rows.flatMap((row) => this.#resultsIn(JSON.stringify(row)))
    this.isBlurred ||= new Set(byInput.values().map(({ length }) => length)).size > 1
    return [...byInput.keys()]
  }
}

/** Returns the value if it is a list, or else its only list, as in {"data": {"items": [...]}}. */
function listIn(value: unknown): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value
  const lists = hasFields(value) ? Object.values(value).map(listIn) : []
  const filled = lists.filter((list) => list !== undefined && list.length > 0)
  return filled.length === 1 ? filled[0] : undefined
}
