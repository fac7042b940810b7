import { EnvironmentError, UsageError } from '../core/errors.ts'
import { isExpected } from '../core/results/expectation.ts'
import type { Verdict } from '../core/verdict.ts'
import { displayPath } from '../execute/display-path.ts'
import { errorForReport } from '../execute/error-text.ts'
import { type Observer, prefixed } from '../execute/observer.ts'
import { storedKind } from '../run/store/store.ts'
import { checkScenario } from '../scenario/check-scenario.ts'
import { prepareStoredRun } from '../scenario/prepare-stored-run.ts'
import type { Search } from './bisect-text.ts'
import { bisectVersions, type Certainty } from './bisection.ts'
import { type CellRunner, cellRunner, runAsCell } from './cell-runner.ts'
import { type Cell, requireFitting } from './cells.ts'
import { SEED_COUNT } from './seeds.ts'

/** Every version gets the same seeds, which count up from `firstSeed`. */
export type Runner = Pick<CellRunner, 'run'> & { readonly firstSeed: number }

/** The test that is being bisected, with an object that runs it for each version of the system. */
export type Bisected = { readonly name: string; readonly runners: ReadonlyMap<string, Runner> }

export type SearchOptions = {
  readonly certainty: Certainty
  readonly out: string
  /** If this is set, a run counts as invalid only if it shows this anomaly. */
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
  return {
    firstSeed: stored.seed,
    run: (seed, context) => runAsCell({ ...prepared, scenario: { ...scenario, seed } }, context),
  }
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
  const attempt = async (version: string, earlier: number, label: string): Promise<Verdict> => {
    const { run, firstSeed } = runners.get(version) as Runner
    try {
      const {
        verdict,
        kinds,
        failure,
        folder = '',
      } = await run((firstSeed + earlier) % SEED_COUNT, { ...prefixed(observer, () => `${label}: `), out })
      if (failure === undefined) return 'valid'
      if (isExpected({ verdict: 'invalid', anomaly }, verdict, kinds)) {
        failures.set(version, { ...failure, folder: displayPath(folder) })
        return 'invalid'
      }
      obstacles.set(version, `${failure.kind}: ${failure.cause}`)
    } catch (error) {
      if (observer.signal?.aborted || !(error instanceof EnvironmentError) || error.code === 'NO_ENGINE') throw error
      obstacles.set(version, errorForReport(error))
    }
    return 'unknown'
  }
  const bisection = await bisectVersions(versions, certainty, async (version, earlier) => {
    const label = `${version}, attempt ${earlier + 1}`
    const verdict = await attempt(version, earlier, label)
    observer.onMessage?.(`${name} on ${label}: ${verdict}`)
    return verdict
  })
  return {
    subject: name,
    branch,
    ...bisection,
    failures: Object.fromEntries(failures),
    obstacles: Object.fromEntries(obstacles),
  }
}
