/** Words the warnings about risky settings, and the table of `--nemesis risks`, for every kind of report. */
import type { RunRecord } from '../harness/core/results/record.ts'
import { type RiskTrial, riskSentence } from '../harness/core/results/risks.ts'

type Risky = Pick<RunRecord, 'risks' | 'riskTrials'>

type RiskReport = {
  readonly sentences: readonly string[]
  /** The table of `--nemesis risks`. Its columns are TRIAL_HEAD. */
  readonly rows: readonly (readonly string[])[]
  readonly next?: { readonly label: string; readonly purpose: string; readonly command: string }
}

export const TRIAL_HEAD = ['setting', 'damage seen', 'safe value']

export const NO_RISKS = 'Ordeal knows of no risky setting in force, so the run has the default faults.'

/** The report has no warnings if the `remedy` of a violation already names the safe value of every risky setting. */
export function riskReport({ risks, riskTrials }: Risky, remedy = ''): RiskReport {
  if (riskTrials !== undefined) return trialsReport(riskTrials)
  if (risks === undefined || risks.inForce.every(({ instead }) => remedy.includes(instead)))
    return { sentences: [], rows: [] }
  const sentences = risks.inForce.map(
    (risk) => `${riskSentence(risk)} A run like this one ${risk.couldShow ? 'can' : 'is unlikely to'} expose the risk.`,
  )
  return {
    sentences,
    rows: [],
    next: { label: 'try risks', purpose: 'aim faults at each setting that has such a warning', command: risks.command },
  }
}

function trialsReport({ rows, safeCommand }: NonNullable<Risky['riskTrials']>): RiskReport {
  if (rows.length === 0) return { sentences: [NO_RISKS], rows: [] }
  const tried = ({ settings, instead }: RiskTrial) => (safeCommand === undefined ? instead : settings.join(', '))
  const cells = rows.map((row) => [tried(row), damageText(row), row.instead])
  const details = rows.flatMap((row) =>
    row.detail === undefined || row.outcome === 'exposed' ? [] : `${tried(row)}: ${row.detail}.`,
  )
  if (safeCommand === undefined)
    return { sentences: ['These runs were given the safe values.', ...details], rows: cells }
  return {
    sentences: details,
    rows: cells,
    next: {
      label: 'try safe',
      purpose: 'repeat the test with safe values (risks:safe overrides the risky ones)',
      command: safeCommand,
    },
  }
}

function damageText({ outcome, detail = '' }: RiskTrial): string {
  const texts = {
    exposed: detail,
    'not exposed': 'none in this run; still a risk',
    valid: 'none',
    invalid: 'damage of unclear cause',
  }
  return outcome === 'unknown' || outcome === 'not tried' ? outcome : texts[outcome]
}

export function trialSentence([setting, damage, safe]: readonly string[]): string {
  return `Damage seen for ${setting}: ${damage}. The safe value is ${safe}.`
}

/** Returns the report as plain lines, for a dry run, a suite or a test. */
export function riskLines(record: Risky): readonly string[] {
  const { sentences, rows, next } = riskReport(record)
  return [...rows.map(trialSentence), ...sentences, ...(next ? [`To ${next.purpose}: ${next.command}`] : [])]
}
