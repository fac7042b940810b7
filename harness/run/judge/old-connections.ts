/** Adds a likely cause to a violation if the final reads of the old clients and those of the new ones saw different data. It changes no verdict. */
import { beforeEpilogue, phaseMarks } from '../../core/history/before-closing.ts'
import type { History } from '../../core/history/history.ts'
import { type KeyAccess, KeyAccesses } from '../../core/history/key-accesses.ts'
import type { CheckResult } from '../../core/verdict.ts'
import { shows, valueText } from './replica-answers.ts'

/** The indices at which the recovery, the final reads of the old clients and those of the new ones begin. */
type Ending = { readonly healed: number; readonly old: number; readonly renewed: number }

export function withOldConnections(results: readonly CheckResult[], whole: History): readonly CheckResult[] {
  const isOfAnswers = ({ anomalies }: CheckResult) => anomalies.some(({ ops, whiteBox }) => ops.length > 0 && !whiteBox)
  const sentence = results.some(isOfAnswers) ? splitIn(beforeEpilogue(whole)) : undefined
  if (sentence === undefined) return results
  return results.map((result) => {
    if (!isOfAnswers(result)) return result
    const anomalies = result.anomalies.map((each) => ({ ...each, cause: `${sentence} ${each.cause ?? ''}`.trim() }))
    return { ...result, anomalies }
  })
}

function splitIn(history: History): string | undefined {
  const marks = phaseMarks(history)
  const [healed, old] = ['recovery', 'final'].map((phase) => marks.find(({ value }) => value.phase === phase)?.index)
  const renewed = marks.find(({ value }) => value.isRepeated)?.index
  if (healed === undefined || old === undefined || renewed === undefined) return undefined
  const accesses = new KeyAccesses(history)
  for (const key of accesses.keys) {
    const write = hiddenWrite(accesses.of(key), { healed, old, renewed })
    if (write === undefined) continue
    // A store that forgot the write just between the two reads would give the same answers, so this is not stated as certain.
    return (
      'Old and new clients seem to reach different primaries. ' +
      `After the last fault, clients that had kept their connections wrote ${valueText(write.value)} to key ${key} and read it at the end, ` +
      'but no client that connected after that could see it.'
    )
  }
  return undefined
}

/** Returns a write from after the last fault that an old client read at the end, and that every new client missed. */
function hiddenWrite(all: readonly KeyAccess[], { healed, old, renewed }: Ending): KeyAccess | undefined {
  const reads = all.filter(({ kind, call }) => kind === 'read' && call > old)
  const before = reads.filter(({ call }) => call < renewed)
  const after = reads.filter(({ call }) => call > renewed)
  // A change of unknown outcome may have replaced or removed the write between the two reads.
  const mayBeReplaced = all.some(
    (change) =>
      change.end > old &&
      (change.kind === 'other' || (change.kind === 'write' && after.some((read) => shows(read, change)))),
  )
  if (after.length === 0 || mayBeReplaced) return undefined
  return all.findLast(
    (write) =>
      (write.kind === 'write' || write.kind === 'add') &&
      write.call > healed &&
      write.end < old &&
      !after.some((read) => shows(read, write)) &&
      before.some((read) => shows(read, write)),
  )
}
