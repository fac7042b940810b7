/** Gives each finding of an exploration a JUnit test case under its name, so that a CI system can follow it from night to night. */
import type { ExplorationFinding, ExplorationResult } from '../../../harness/core/results/exploration.ts'
import { counted } from '../../format.ts'
import type { JunitCase } from '../../junit.ts'
import { seedLabel } from '../rows.ts'
import { storedTryText } from '../try-sentences.ts'
import { bugsText, followUpText, frequencyText, inconclusiveText, neverReachedSentences } from './sentences.ts'

export function explorationCases(exploration: ExplorationResult): readonly JunitCase[] {
  const { concluded, findings, seconds } = exploration
  const open = inconclusiveText(exploration)
  const text = [
    `${counted(concluded, 'run')} reached a conclusion.`,
    open && `No conclusion: ${open}.`,
    ...neverReachedSentences(exploration),
  ]
  const attributes = { time: (seconds.search + seconds.followUps).toFixed(3) }
  const search: JunitCase = { name: 'search', attributes, result: 'passed', text: text.filter(Boolean).join('\n') }
  return [...findings.map((finding) => caseOf(finding, exploration)), ...(concluded > 0 ? [search] : [])]
}

function caseOf(finding: ExplorationFinding, exploration: ExplorationResult): JunitCase {
  const { name, headline, rows, evidence, seeds, example, followUp, known, unspecified, isFailing } = finding
  const text = [
    headline,
    `${frequencyText(finding, exploration)} (${seedLabel(seeds)}); ${followUpText(followUp)}`,
    ...rows.map((row) => row.text),
    storedTryText(finding),
    unspecified,
    bugsText(finding),
    known && `Known: ${known}`,
    evidence,
    `Repeat: ${example.command}`,
  ]
    .filter(Boolean)
    .join('\n')
  return isFailing ? { name, result: 'failure', type: name, message: headline, text } : { name, result: 'passed', text }
}
