/** `ordeal replay` runs a stored case again, and reports whether the new run is identical to the stored one. */
import { replayText } from '../../../reports/text/replay.ts'
import { UsageError } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import { partsOf } from '../../execute/campaign/campaign-parts.ts'
import { readCaseRun } from '../../execute/campaign/stored-case.ts'
import { admit, openStored } from '../../execute/stored-folder.ts'
import { CASE_FILE, type StoredKind, storedKind } from '../../run/store/store.ts'
import { KIND_NAMES } from '../../scenario/other-folders.ts'
import { replayCase } from '../../simulator/campaign/replay-case.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

export type ReplayOptions = { readonly json?: boolean; readonly trustPlugins?: boolean }

/** Resolves with exit code 0 if the replay is identical to the stored case, and otherwise 1. */
export async function replay(directory: string, options: ReplayOptions): Promise<number> {
  const opened = storedKind(directory) && openStored(directory)
  if (opened?.kind !== 'case') throw notACase(directory, opened?.kind)
  await admit(directory, opened.scenario, options)
  const stored = readCaseRun(directory)
  const { run, ...compared } = replayCase(stored, partsOf(stored.planned))
  const { verdict, eventHash, events } = run.result
  const record = { ...compared, verdict, eventHash, storedEventHash: stored.result.eventHash, events }
  print(options.json === true ? `${JSON.stringify(record)}\n` : replayText(record))
  return record.sameEvents && record.sameHistory && record.sameVerdict ? EXIT.valid : EXIT.invalid
}

function notACase(directory: string, kind: StoredKind | undefined): UsageError {
  const holds = kind === undefined ? `has no ${CASE_FILE}` : `holds ${KIND_NAMES[kind]}`
  return new UsageError('NOT_A_CASE', `${directory} ${holds}, and only a case of a campaign has events to compare`, {
    hint:
      kind === undefined
        ? 'Give a folder that `ordeal explore` kept.'
        : `To run it again: ordeal run ${quoted(directory)}`,
    facts: { directory },
  })
}
