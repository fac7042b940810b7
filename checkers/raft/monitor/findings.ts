/**
 * Collects the violations of one Raft property. The first few, and the first of each name, are kept in full. The rest are only
 * counted, since one defect shows up again at every later entry.
 */

import type { EntryId } from '../../../harness/core/raft/message.ts'
import type { AnomalyName } from '../../../harness/core/results/anomaly-kinds.ts'
import type { FindingPlace, MonitorName, RaftFinding } from './monitor.ts'

const KEPT_MAX = 4
const TEXT_MAX = 100

export class FindingList {
  readonly checker: MonitorName
  readonly #kept: RaftFinding[] = []
  #count = 0

  constructor(checker: MonitorName) {
    this.checker = checker
  }

  get kept(): readonly RaftFinding[] {
    return this.#kept
  }

  get count(): number {
    return this.#count
  }

  /**
   * Records a violation. `sentence` is called only if the finding is kept. The last of `places` is where the violation
   * became visible.
   */
  note(anomaly: AnomalyName, places: readonly FindingPlace[], sentence: () => string): void {
    this.#count++
    if (this.#kept.length >= KEPT_MAX && this.#kept.some((kept) => kept.anomaly === anomaly)) return
    const timeUs = places.at(-1)?.timeUs ?? 0
    this.#kept.push({ checker: this.checker, anomaly, sentence: sentence(), timeUs, places })
  }
}

/** A function that describes a command of the log briefly, such as 'r3=17'. */
export type DescribeCommand = (command: unknown) => string

/** The default description of a command, for systems that supply none: its JSON text, truncated. */
export function commandText(command: unknown): string {
  const text = JSON.stringify(command) ?? ''
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}...` : text
}

/** Formats a log entry as '(2, 14)', or with a description of its command as '(2, 14) r3=17'. */
export function entryText({ term, index }: EntryId, description = ''): string {
  return description === '' ? `(${term}, ${index})` : `(${term}, ${index}) ${description}`
}

/** Formats a time in microseconds as seconds, such as '12.345678 s'. */
export function timeText(timeUs: number): string {
  const time = `${(Math.abs(timeUs) / 1e6).toFixed(6)} s`
  return timeUs < 0 ? `cluster start-up, ${time} before the run began` : time
}
