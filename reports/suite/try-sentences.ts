/** Says that a finding of an exploration came in a try, and not in the test that its seed draws. */
import { type ExplorationFinding, folderOf } from '../../harness/core/results/exploration.ts'

export function tryText({ ofTry }: ExplorationFinding): string | undefined {
  return (
    ofTry &&
    'It came in a try that repeated or shrank another finding of its draw, so the test of that draw may not show it.'
  )
}

/** JUnit and the other reports for CI print only the command of the seed's own test, so this text adds the folder of the try. */
export function storedTryText(finding: ExplorationFinding): string | undefined {
  const [text, folder] = [tryText(finding), folderOf(finding)]
  return text && folder
    ? `${text} To repeat that try, give ordeal run ${folder}, which is below the suite's folder.`
    : text
}
