/** For a gzipped history in ordeal's format, programs rely on the fields that `--json` has for a check by the model alone. */
import { fileJson } from '../../../reports/checked-file.ts'
import { UsageError } from '../../core/errors.ts'
import { checkFile } from './check-file.ts'
import { type CheckOptions, withinBudget } from './check-options.ts'
import type { HistorySource } from './history-source.ts'

/** Adds those fields to the record of all checkers. `verdict` is then the model's, and `summary.verdict` is that of all checkers. */
export async function withFieldsOfModel(json: string, source: HistorySource, options: CheckOptions): Promise<string> {
  const record = source.isGzipped && JSON.parse(json)
  if (!record?.results) return json
  try {
    const checked = await withinBudget(source.path, options, (budget) =>
      checkFile({ given: source.path, source, options, budget, isByModelAlone: true, onVerdict: () => {} }),
    )
    const alone = JSON.parse(fileJson(checked))
    const summary = record.summary ?? {
      ...alone.summary,
      verdict: record.verdict,
      reasons: record.reasons,
      doubts: record.doubts,
    }
    return `${JSON.stringify({ ...record, ...alone, summary })}\n`
  } catch (error) {
    // No model can judge this file alone, so it has no such fields.
    if (error instanceof UsageError) return json
    throw error
  }
}
