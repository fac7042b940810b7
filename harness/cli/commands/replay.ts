/** `ordeal replay` runs a stored case again, and reports whether the new run is identical to the stored one. */
import { replayText } from '../../../reports/text/replay.ts'
import { replayCase } from '../../campaign/replay-case.ts'
import { partsOf } from '../../execute/campaign/campaign-parts.ts'
import { readCaseRun } from '../../execute/campaign/stored-case.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

export type ReplayOptions = { readonly json?: boolean }

/** Returns exit code 0 if the replay is identical to the stored case, and otherwise 1. */
export function replay(directory: string, options: ReplayOptions): number {
  const stored = readCaseRun(directory)
  const { run, ...compared } = replayCase(stored, partsOf(stored.planned))
  const { verdict, eventHash, events } = run.result
  const record = { ...compared, verdict, eventHash, storedEventHash: stored.result.eventHash, events }
  print(options.json === true ? `${JSON.stringify(record)}\n` : replayText(record))
  return record.sameEvents && record.sameHistory && record.sameVerdict ? EXIT.valid : EXIT.invalid
}
