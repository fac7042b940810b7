import { crashText } from '../../reports/crash-sentences.ts'
import { isDeathName } from '../core/doubts/doubt.ts'
import { EnvironmentError, UsageError } from '../core/errors.ts'
import { isExpected } from '../core/results/expectation.ts'
import { findingNamed, findingsOfRun, type RunFinding, showsFinding } from '../core/results/finding.ts'
import type { RunRecord } from '../core/results/record.ts'
import type { Failure } from '../core/results/suite-result.ts'
import type { Verdict } from '../core/verdict.ts'
import { displayPath } from '../execute/display-path.ts'
import { errorForReport } from '../execute/error-text.ts'
import { type Observer, prefixed } from '../execute/observer.ts'
import { requireStoredPlans } from '../execute/shrink/failed-run.ts'
import { isAfterDeath } from '../run/servers/server-death.ts'
import { readRun } from '../run/store/reader.ts'
import { isRun, storedKind } from '../run/store/store.ts'
import { checkScenario } from '../scenario/check-scenario.ts'
import { prepareStoredRun } from '../scenario/prepare-stored-run.ts'
import { outcomeWord, type Search } from './bisect-text.ts'
import { bisectVersions, type Certainty } from './bisection.ts'
import { cellRunner, runAsCell } from './cell-runner.ts'
import { type Cell, requireFitting } from './cells.ts'
import type { CellRun } from './judged-run.ts'
import type { CellRunner } from './runner-contract.ts'
import { SEED_COUNT } from './seeds.ts'

/** Every version gets the same seeds, which count up from `firstSeed`. */
export type Runner = Pick<CellRunner, 'run'> & {
  readonly firstSeed: number
  /** The finding of the stored run that is being bisected. */
  readonly finding?: RunFinding | undefined
}

/** The test that is being bisected, with an object that runs it for each version of the system. */
export type Bisected = { readonly name: string; readonly runners: ReadonlyMap<string, Runner> }

export type SearchOptions = {
  readonly certainty: Certainty
  readonly out: string
  /** If this is set, a run counts as failed only if it shows a finding of this name. */
  readonly anomaly?: string | undefined
}

/**
 * Returns an object that runs the bisected test on the version or image `tested`. `subjectName` names a stored run or a
 * directed scenario. Without it, the options in `given` describe the run.
 */
export async function runnerOf(
  subjectName: string | undefined,
  given: Cell['options'],
  tested: { version: string } | { image: string },
  trustPlugins: boolean,
  name?: string,
): Promise<Runner> {
  if (subjectName === undefined || !(subjectName.endsWith('.json') || storedKind(subjectName))) {
    const options = { system: 'etcd', ...given, ...tested, ...(subjectName !== undefined && { scenario: subjectName }) }
    requireFitting(options)
    return { ...(await cellRunner(options)), firstSeed: 1 }
  }
  if (Object.keys(given).length > 0)
    throw new UsageError(
      'SCENARIO_AND_OPTIONS',
      `a stored run makes every choice: leave out ${Object.keys(given).join(', ')}`,
    )
  const { fallback, versionWarnings, ...prepared } = await prepareStoredRun(subjectName, trustPlugins)
  const { version: _, image: __, sameImages: ___, expect: ____, ...stored } = prepared.scenario
  if (stored.attached !== undefined)
    throw new UsageError(
      'BAD_OPTION',
      `${subjectName} tested a cluster of your own, so ordeal cannot change its version`,
    )
  const scenario = { ...stored, ...tested }
  checkScenario(scenario, prepared, prepared.faultPlans)
  const record = recordIn(subjectName)
  const finding = record && (name === undefined ? findingsOfRun(record)[0] : findingNamed(record, name))
  if (record && finding?.words !== undefined) requireStoredPlans(subjectName, record.scenario, 'BAD_OPTION')
  return {
    finding,
    firstSeed: stored.seed,
    run: (seed, context) => runAsCell({ ...prepared, scenario: { ...scenario, seed } }, context),
  }
}

function recordIn(folder: string): RunRecord | undefined {
  return isRun(folder) ? readRun(folder).record : undefined
}

/** Returns the failure of a run if it is the one that the search is about. */
function soughtFailure(run: CellRun, wanted: RunFinding | undefined, name: string | undefined): Failure | undefined {
  const { verdict, kinds, failure, found = [], folder } = run
  const isInvalid = isExpected({ verdict: 'invalid', anomaly: name }, verdict, kinds)
  // Another seed or version may show the same defect as another anomaly.
  if (wanted?.kind === 'anomaly' && wanted.words === undefined) return isInvalid ? failure : undefined
  if (wanted === undefined && isInvalid) return failure
  const record = folder === undefined ? undefined : recordIn(folder)
  // A directed scenario is about its facts, so its other findings count only if the user names them.
  if (record === undefined) return verdict === 'unknown' && found.includes(name ?? '') ? failure : undefined
  // A crash that fails no run is common in the logs of some systems, so it counts only if it is asked for.
  if (wanted === undefined && name === undefined)
    return found.some((name) => findingNamed(record, name)) ? failure : undefined
  const finding = wanted ?? findingNamed(record, name ?? '')
  if (finding === undefined || !showsFinding(record, finding)) return undefined
  const crash = record.crashes?.found.find((each) => each.name === finding.name)
  if (crash === undefined) return failure
  return { kind: crash.name, cause: crashText(crash, record), witness: '', repeat: record.replay }
}

/** Searches one release branch for the versions at which the verdict changes. */
export async function searchBranch(
  { name, runners }: Bisected,
  branch: string,
  versions: readonly string[],
  { certainty, out, anomaly }: SearchOptions,
  observer: Observer,
): Promise<Search> {
  const failures = new Map<string, Search['failures'][string]>()
  const obstacles = new Map<string, string>()
  const suspects = new Set<string>()
  let hasOtherVerdicts = false
  const attempt = async (version: string, earlier: number, label: string): Promise<Verdict> => {
    const { run, firstSeed, finding } = runners.get(version) as Runner
    try {
      const ran = await run((firstSeed + earlier) % SEED_COUNT, { ...prefixed(observer, () => `${label}: `), out })
      const sought = soughtFailure(ran, finding, anomaly)
      if (sought !== undefined) {
        failures.set(version, { ...sought, folder: displayPath(ran.folder ?? '') })
        hasOtherVerdicts ||= ran.verdict !== 'invalid'
        return 'invalid'
      }
      if (ran.failure === undefined) return 'valid'
      obstacles.set(version, `${ran.failure.kind}: ${ran.failure.cause}`)
    } catch (error) {
      if (observer.signal?.aborted || !(error instanceof EnvironmentError) || error.code === 'NO_ENGINE') throw error
      obstacles.set(version, errorForReport(error))
      // An old version may only dislike the configuration, so its death proves nothing. But it may be the very failure that is sought.
      const sought = finding?.name ?? anomaly
      if (isAfterDeath(error) && (sought === undefined || isDeathName(sought))) suspects.add(version)
    }
    return 'unknown'
  }
  const announced = async (version: string, earlier: number): Promise<Verdict> => {
    const label = `${version}, attempt ${earlier + 1}`
    const verdict = await attempt(version, earlier, label)
    observer.onMessage?.(`${name} on ${label}: ${outcomeWord(verdict, hasOtherVerdicts)}`)
    return verdict
  }
  const bisection = await bisectVersions(versions, certainty, announced, suspects)
  return {
    subject: name,
    branch,
    ...bisection,
    ...(hasOtherVerdicts ? { hasOtherVerdicts } : {}),
    failures: Object.fromEntries(failures),
    obstacles: Object.fromEntries(obstacles),
  }
}
