/** Says that a finding of an exploration came in a try, and not in the test that its seed draws. */
import { type ExplorationFinding, folderOf } from '../../harness/core/results/exploration.ts'

export function tryText({ ofTry }: ExplorationFinding): string | undefined {
  return (
    ofTry &&
    'It came in a try that repeated or shrank another finding of its draw, so the test of that draw may not show it.'
  )
}

/** Reports for CI print the command of the draw, since they do not know where the suite's folder will be. */
export function storedTryText(finding: ExplorationFinding): string | undefined {
  const [text, folder] = [tryText(finding), folderOf(finding)]
  return text && folder
    ? `${text} To repeat that try, give ordeal run ${folder}, which is below the suite's folder.`
    : text
}
