/** Executes the runs of `--nemesis risks`, and gives them one verdict. */

import { countingHeadline } from '../../reports/total-sentences.ts'
import { because } from '../core/doubts/doubt.ts'
import { EnvironmentError, UsageError } from '../core/errors.ts'
import { headlineOf, severityOf } from '../core/results/anomaly-kinds.ts'
import { brokenIn } from '../core/results/expectation.ts'
import { hasOnlyKnown, hasUnacceptedViolation } from '../core/results/known.ts'
import type { RunRecord } from '../core/results/record.ts'
import { RISKS, type Risk, type RiskTrial, risksIn, SAFE_RISKS } from '../core/results/risks.ts'
import { totalsOf } from '../core/results/totals.ts'
import { risksCommand } from '../core/risk-warnings.ts'
import { hideInStoredError } from '../core/secrets.ts'
import { undecided } from '../core/verdict.ts'
import { circumstancesOf, judge } from '../run/judge/judge.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { displayPath } from './display-path.ts'
import type { FinishedRun } from './finished-run.ts'
import { isOutOfTime, type Observer } from './observer.ts'
import { writeRunReports } from './write-reports.ts'

/**
 * Returns the worst of the runs, with the table of all of them in its record. Without `--nemesis risks`, it only calls
 * `execute`. A risk that was not exposed is still a risk, so it makes the verdict unknown.
 */
export async function tryRisks(
  { trials, ...usual }: PreparedRun,
  observer: Observer,
  execute: (run: PreparedRun) => Promise<FinishedRun>,
): Promise<FinishedRun> {
  if (trials === undefined) return execute(usual)
  const executeAndReport = async (run: PreparedRun) => {
    const finished = await execute(run)
    writeRunReports(finished, observer)
    return finished
  }
  // Only a running cluster of the user's reveals its settings. With no risk to try, this run is the whole test.
  const first = usual.scenario.attached || trials.known.length === 0 ? await executeAndReport(usual) : undefined
  const risks = first ? risksIn(first.record.declared) : trials.known
  const readBack = first?.record.declared?.inForce?.readBack
  const runs: FinishedRun[] = []
  const rows: RiskTrial[] = []
  const errors: Error[] = []
  const { expect, known } = usual.scenario
  const hasUnaccepted = ({ record }: FinishedRun) => hasUnacceptedViolation(record, expect, known)
  warnOfOtherWorkloads(risks, trials.workload, observer)
  for (const risk of risks) {
    const { settings, instead } = risk
    observer.onMessage?.(
      `trying ${trials.isSafe ? instead : settings.join(', ')} (${rows.length + 1} of ${risks.length})`,
    )
    try {
      const run = await executeAndReport(await trials.prepare(risk, risks, readBack?.peerPort))
      runs.push(run)
      rows.push({
        settings,
        instead,
        ...outcomeOf(risk, run.record, trials.isSafe),
        folder: displayPath(run.directory),
      })
    } catch (error) {
      if (isOutOfTime(observer) && runs.some(hasUnaccepted)) break
      if (observer.signal?.aborted || !(error instanceof UsageError || error instanceof EnvironmentError)) throw error
      errors.push(error)
      rows.push({ settings, instead, outcome: 'not tried', detail: hideInStoredError(error.message, process.env) })
    }
  }
  // The first run had the risky values, so it says nothing about the safe ones.
  if (first && !(trials.isSafe && risks.length > 0)) runs.push(first)
  const worst = runs.find(hasUnaccepted) ?? runs.find(({ record }) => record.verdict === 'invalid') ?? runs[0]
  if (worst === undefined) throw errors[0]
  const { record, history } = worst
  const safeCommand = risksCommand(usual.scenario, record.declared, SAFE_RISKS)
  const riskTrials = { rows, ...(!trials.isSafe && rows.length > 0 && { safeCommand }) }
  const results = [...record.results, ...doubtsAbout(rows, usual.scenario.attached && readBack?.problem)]
  const judged = judge(record.scenario, history, results, { ...circumstancesOf(record), riskTrials })
  const others = runs.filter((run) => run !== worst)
  const isKnown = expect === undefined && hasOnlyKnown([judged, ...others.map((run) => run.record)], known)
  return { ...worst, record: isKnown ? { ...judged, expectationMet: true } : judged, others }
}

function warnOfOtherWorkloads(risks: readonly Risk[], given: string | undefined, { onMessage }: Observer): void {
  if (given === undefined) return
  for (const { settings, exposedBy } of risks) {
    if ((exposedBy.workload ?? given) === given) continue
    const risk = settings.join(', ')
    onMessage?.(
      `warning: --workload ${given} does not apply to the risk ${risk}, which needs the workload ${exposedBy.workload}`,
    )
  }
}

function doubtsAbout(rows: readonly RiskTrial[], whyUnread: string | undefined): RunRecord['results'] {
  const doubts = rows
    .filter(({ outcome }) => ['not exposed', 'unknown', 'not tried'].includes(outcome))
    .map(
      ({ settings, outcome }) =>
        `the risk of ${settings.join(' with ')} ${outcome === 'unknown' ? 'is undecided' : `was ${outcome}`}`,
    )
  if (whyUnread !== undefined) doubts.push(`the settings of the servers could not be read: ${whyUnread}`)
  return doubts.length === 0 ? [] : [undecided(RISKS, because('risk-untested', doubts.join('; ')))]
}

function outcomeOf(risk: Risk, record: RunRecord, isSafe: boolean): Pick<RiskTrial, 'outcome' | 'detail'> {
  const isTried = ({ settings }: Pick<Risk, 'settings'>) => settings.join() === risk.settings.join()
  const inForce = risksIn(record.declared)
  if (isSafe && inForce.some(isTried)) return { outcome: 'unknown', detail: 'the risky value stayed in force' }
  if (record.verdict === 'valid') return { outcome: isSafe ? 'valid' : 'not exposed' }
  const found = brokenIn(record).toSorted((a, b) => severityOf(a.name) - severityOf(b.name))
  if (found[0] === undefined) return { outcome: 'unknown', detail: record.reasons.join('; ') }
  const explains = ({ exposedBy }: Risk, anomaly: string) => exposedBy.anomalies?.includes(anomaly) ?? true
  const damage = isSafe ? undefined : found.find(({ name }) => explains(risk, name))
  if (damage === undefined)
    return { outcome: 'invalid', detail: `${headlineOf(found[0])}, which this setting does not explain` }
  // Another risk is still in force if the system refused its safe value.
  const rival = inForce.find(
    (each, i) => !isTried(each) && record.risks?.inForce[i]?.couldShow && explains(each, damage.name),
  )
  const detail = countingHeadline(totalsOf(record), damage) ?? headlineOf(damage)
  if (rival === undefined) return { outcome: 'exposed', detail }
  return { outcome: 'invalid', detail: `${detail}, but ${rival.settings.join(' with ')} may be the cause` }
}
