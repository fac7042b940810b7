/** Counts how often each finding comes while `ordeal run` repeats a test. On real servers a finding may stay away, and a pass must say so. */
import { join } from 'node:path'
import { counted } from '../../../reports/format.ts'
import { brokenIn } from '../../core/results/expectation.ts'
import { findingNamed, findingsOfRun } from '../../core/results/finding.ts'
import { byRank } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { ScriptRecord } from '../../core/results/script-record.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import { readParsed } from '../../run/store/reader.ts'
import { RECORD_FILE } from '../../run/store/store.ts'

export type AnyRecord = RunRecord | ScriptRecord

/** A scenario file has no findings, and a run can be repeated although its record is damaged. */
export function findingsStoredIn(path: string): readonly string[] {
  return unlessThrown(() => readParsed(join(path, RECORD_FILE), (json) => namesIn(json as AnyRecord)), [])
}

export class FindingTally {
  readonly #sought: readonly string[]
  readonly #hits: Map<string, number>
  #runs = 0

  constructor(sought: readonly string[]) {
    this.#sought = sought
    this.#hits = new Map(sought.map((name) => [name, 0]))
  }

  note(record: AnyRecord): void {
    this.#runs += 1
    const again = this.#sought.filter((name) => findingNamed(record, name))
    for (const name of new Set([...again, ...namesIn(record)])) this.#hits.set(name, (this.#hits.get(name) ?? 0) + 1)
  }

  /** After a single run, only the findings that stayed away get a line, since its report has the others. */
  lines(): readonly string[] {
    const runs = counted(this.#runs, 'run')
    return [...this.#hits].flatMap(([name, hits]) => {
      if (hits === 0) return this.#runs === 0 ? [] : `${name} did not come again in ${runs}`
      return this.#runs === 1 ? [] : `${name} came${this.#sought.includes(name) ? ' again' : ''} in ${hits} of ${runs}`
    })
  }
}

/** An attempt may break its guarantee without an anomaly in the history. */
function namesIn(record: AnyRecord): readonly string[] {
  const [worst] = 'facts' in record ? brokenIn(record).toSorted(byRank) : []
  return [...(worst ? [worst.name] : []), ...findingsOfRun(record).map(({ name }) => name)]
}
