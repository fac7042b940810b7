/** Drafts a bug report in Markdown from one finding. It says what was seen and how to see it again, and names no cause. */
import type { ExplorationFinding, ExplorationResult } from '../../../harness/core/results/exploration.ts'
import { plain, verbatim } from '../markdown.ts'
import { tryText } from '../try-sentences.ts'
import {
  bugsText,
  companionsText,
  diskText,
  followUpSentences,
  frequencyText,
  promiseText,
  type ShownFinding,
  testText,
} from './sentences.ts'

export function bugReport(finding: ShownFinding, exploration: ExplorationResult): string {
  const { headline, rows, evidence, example, followUp } = finding
  const sentences = [
    ...rows.map(({ text }) => text),
    companionsText(finding),
    promiseText(finding),
    diskText(finding),
    bugsText(finding),
  ]
  const frequency = `A random search showed it in ${frequencyText(finding, exploration)}, while it steered away from what it had found.`
  return `${[
    `# ${plain(example.subject)}: ${plain(headline)}`,
    '## What happened',
    ...sentences.flatMap((text) => (text ? plain(text) : [])),
    ...(evidence === '' ? [] : [verbatim(evidence)]),
    '## How to reproduce it',
    plain([frequency, tryText(finding), followUpSentences(followUp)].filter(Boolean).join(' ')),
    ...stepsOf(finding),
  ].join('\n\n')}\n`
}

function stepsOf({ example, followUp }: ExplorationFinding): readonly string[] {
  const { smallest } = followUp ?? {}
  if (smallest === undefined)
    return [
      plain(`One of them ran ${testText(example.test)}. With ordeal, this command makes the same test:`),
      verbatim(example.command),
    ]
  return [
    'With ordeal, save this as `plan.yaml`:',
    verbatim(smallest.plan.trimEnd()),
    'Then run:',
    verbatim(smallest.command),
  ]
}
