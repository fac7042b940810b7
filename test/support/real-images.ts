import { EnvironmentError } from '../../harness/core/errors.ts'
import { errorForReport } from '../../harness/execute/error-text.ts'
import { inLines } from '../../harness/runtime/start.ts'
import { cellRunner } from '../../harness/suite/cell-runner.ts'
import { excused } from './prerequisites.ts'

/** Pulls or builds the images as a user's command would. The test is skipped if this machine has no engine, or cannot get them. */
export async function imagesOrSkip(system, { skip, signal }) {
  const observer = inLines((line) => process.stderr.write(`${line}\n`), signal)
  try {
    return await (await cellRunner({ system })).getImages(observer)
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    skip(excused(errorForReport(error)))
  }
}
