/** Renders the analysis of an exploration for a terminal. */
import { type ExplorationResult, folderOf } from '../../../harness/core/results/exploration.ts'
import type { Status } from '../../../harness/core/results/suite-result.ts'
import { wrapped } from '../../format.ts'
import { visibleLine } from '../../visible.ts'
import { STATUS_SYMBOL } from '../rows.ts'
import { tryText } from '../try-sentences.ts'
import {
  bugsText,
  companionsText,
  diskText,
  explorationHeadline,
  followUpText,
  frequencyText,
  groupsOf,
  inconclusiveText,
  neverReachedSentences,
  otherWorkloadsText,
  promiseText,
  repeatingCommand,
  type ShownFinding,
  untestedSentences,
} from './sentences.ts'

const WIDTH = 78
const LABEL_WIDTH = 15
const NUMBER_WIDTH = 4
const HOW_TO_SHRINK = [
  'To shrink a finding, run `ordeal shrink FOLDER --anomaly NAME`.',
  'A search spends a third of its --budget on that, and needs two minutes or more for a finding.',
]

/** `out` is the path of the result's folder with a closing slash, and `page` is the name of the analysis in it. */
export function analysisText(
  exploration: ExplorationResult,
  status: Status,
  out: string,
  page: string | undefined,
): string {
  const { counting, unspecified, ofObservation } = groupsOf(exploration)
  const inShort = (finding: ShownFinding): string => {
    const often = `${finding.headline} (${finding.name}), in ${frequencyText(finding, exploration)}.`
    return [often, finding.unspecified, companionsText(finding)].filter(Boolean).join(' ')
  }
  const commonest = exploration.inconclusive[0]?.sentence.split('\n')[0]
  const isUnshrunk = counting.some(({ followUp, known }) => followUp === undefined && known === undefined)
  const lines = [
    ...counting.flatMap((finding, i) => findingLines(finding, i + 1, exploration, out)),
    ...labelled('not shrunk', isUnshrunk ? HOW_TO_SHRINK : []),
    ...labelled('unspecified', unspecified.map(inShort)),
    ...labelled('harmless', ofObservation.map(inShort)),
    ...labelled(
      'no conclusion',
      [inconclusiveText(exploration), commonest && `For example: ${commonest}`].flatMap((each) => each ?? []),
    ),
    ...labelled('never reached', neverReachedSentences(exploration)),
    ...labelled('untested', untestedSentences({ untested: withImpossibleJoined(exploration.untested) })),
    ...(page === undefined ? [] : [`${'analysis'.padEnd(LABEL_WIDTH)}${out}${page}`]),
  ]
  return [`${STATUS_SYMBOL[status]} ${explorationHeadline(exploration)}`, ...lines].map(visibleLine).join('\n  ')
}

/** Most faults cannot be injected into a local process. A reason for each would fill the terminal, so they share one sentence. */
function withImpossibleJoined(untested: ExplorationResult['untested']): ExplorationResult['untested'] {
  const impossible = untested.filter(({ isImpossible }) => isImpossible)
  if (impossible.length < 2) return untested
  const joined = {
    what: impossible.flatMap(({ what }) => what),
    why: 'This is not possible here. The analysis says why.',
  }
  return [...untested.filter(({ isImpossible }) => !isImpossible), joined]
}

function findingLines(
  finding: ShownFinding,
  number: number,
  exploration: ExplorationResult,
  out: string,
): readonly string[] {
  const { headline, name, followUp, known } = finding
  const folder = folderOf(finding)
  const sentences = [
    headline,
    `${name}: ${frequencyText(finding, exploration)}; ${followUpText(followUp)}`,
    ...[
      tryText(finding),
      companionsText(finding),
      otherWorkloadsText(finding),
      promiseText(finding),
      diskText(finding),
      bugsText(finding),
      known && `It is listed as known: ${known}`,
    ].flatMap((text) => text ?? []),
  ]
  const command = folder === undefined ? finding.example.command : repeatingCommand(out + folder)
  const lines = [...sentences.flatMap((text) => wrapped(text, WIDTH - NUMBER_WIDTH)), command]
  return lines.map((line, i) => (i === 0 ? String(number) : '').padEnd(NUMBER_WIDTH) + line)
}

function labelled(label: string, sentences: readonly string[]): readonly string[] {
  const lines = sentences.flatMap((text) => wrapped(text.trim(), WIDTH - LABEL_WIDTH))
  return lines.map((line, i) => (i === 0 ? label : '').padEnd(LABEL_WIDTH) + line)
}
