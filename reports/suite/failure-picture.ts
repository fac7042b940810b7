/** Takes the first picture from the report of a failed run or attempt, for the page of its suite. */
import type { History } from '../../harness/core/history/history.ts'
import { namingAnomaly } from '../../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { ScriptRecord } from '../../harness/core/results/script-record.ts'
import { diagnosisOf } from '../diagnosis/diagnosis.ts'
import { faultViews } from '../fault-view.ts'
import { note } from '../html/blocks.ts'
import { causePicture } from '../html/cause.ts'
import { CHART_STYLE } from '../html/charts/chart-style.ts'
import { pictures } from '../html/first-screen.ts'
import { INSIDE_STYLE } from '../html/inside/inside-style.ts'
import { LIFE_STYLE } from '../html/life-lines/life-style.ts'
import { type Content, constantMarkup, joined, type Markup } from '../html/markup.ts'
import { bandColours } from '../html/page.ts'
import { RAFT_STYLE } from '../html/raft/raft-style.ts'
import { stepper } from '../html/script/stepper.ts'
import { STEPPER_STYLE } from '../html/script/stepper-style.ts'
import { TRANSACTION_STYLE } from '../html/transactions.ts'
import { addressOf } from './run-table.ts'

export const PICTURE_STYLES: readonly Markup[] = [
  CHART_STYLE,
  LIFE_STYLE,
  TRANSACTION_STYLE,
  RAFT_STYLE,
  INSIDE_STYLE,
  STEPPER_STYLE,
]

/** The files of a run or an attempt that a suite has kept. */
export type KeptFiles = { readonly record: RunRecord | ScriptRecord; readonly history: History }

/** `kind` names the failure, `number` is its place on the page, and `report` is the address of the run's own page. */
type PicturePlace = { readonly kind: string; readonly number: number; readonly report: string }

/** A picture only explains, so a page is written without one that fails. */
export function pictureIfKept(
  { folder, kind }: { readonly folder: string | undefined; readonly kind: string },
  number: number,
  filesOf: ((folder: string) => KeptFiles | undefined) | undefined,
): Markup | undefined {
  if (folder === undefined) return undefined
  try {
    const files = filesOf?.(folder)
    return files && failurePicture(files, { kind, number, report: addressOf(`${folder}/report.html`) })
  } catch {
    return note('The picture is missing, because the files of this run cannot be read.')
  }
}

function failurePicture({ record, history }: KeptFiles, { kind, number, report }: PicturePlace): Markup {
  if ('facts' in record)
    return joined(
      stepper(record, { id: `steps-${number}`, label: `Steps of failure ${number}`, page: report, history }),
    )
  // The links of a picture lead into the run's page, and the regions of one page need different labels. Values are escaped, so
  // neither pattern can match inside one.
  return constantMarkup(
    joined(pictureOfRun(record, history, kind))
      .text.replaceAll(' href="#', () => ` href="${joined(report).text}#`)
      .replaceAll(' role="region" aria-label="', ` role="region" aria-label="Failure ${number}: `),
  )
}

function pictureOfRun(record: RunRecord, history: History, kind: string): Content {
  const colour = bandColours(record)
  if ((namingAnomaly(record.results)?.name ?? kind) === kind)
    return pictures(record, history, faultViews(record), colour, diagnosisOf(record, history)).find(Boolean)
  // The anomaly that names the run is known, so another one failed the suite. The nodes' events explain only the first.
  const { inside: _, ...rest } = record
  const results = record.results.map((each) => ({
    ...each,
    anomalies: each.anomalies.filter(({ name }) => name === kind),
  }))
  const diagnosis = diagnosisOf({ ...rest, results }, history)
  return diagnosis && causePicture({ ...rest, results }, history, diagnosis, colour)
}
