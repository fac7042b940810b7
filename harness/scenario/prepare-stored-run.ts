/** Prepares a run again from a scenario file or from the folder of a run, and obeys what a user has edited there. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { UsageError } from '../core/errors.ts'
import { quoted, scenarioName } from '../core/replay-command.ts'
import { type Scenario, withoutRandomFaults } from '../core/scenario.ts'
import { attachedSystem } from '../plugins/attached-system.ts'
import { requireSecretsOf } from '../plugins/code-secrets.ts'
import { familiesWith } from '../plugins/load-nemeses.ts'
import { loadPlugins, systemsOf } from '../plugins/load-plugins.ts'
import { codeKeptIn } from '../plugins/plugin-files.ts'
import { trustedPart } from '../plugins/trust.ts'
import { inFile, readScenario } from '../run/store/reader.ts'
import { isRun, PLAN_FILE, type RunStore, SCENARIO_FILE, SCHEDULE_FILE, SHRUNK_FILE } from '../run/store/store.ts'
import { lengthOfPlans } from './check-plans.ts'
import { checkScenario, withAllSettings } from './check-scenario.ts'
import { onFittingVersion, versionsToTry } from './choose-version.ts'
import { partsWithProducers } from './client-options.ts'
import { loadFaults, pathFromHere } from './load-faults.ts'
import { refuseOtherKinds } from './other-folders.ts'
import { type Parts, partsOfScenario } from './parts.ts'
import { type PreparedRun, prepareRun } from './prepare-run.ts'
import { partsWithService } from './service-options.ts'
import { differingSchedule, scenarioWith } from './stored-schedule.ts'

const DIGEST_FILE = 'plan.sha256'

/** Notes the digest of the plan that the run wrote, so that an edit of it is noticed later. */
export function keepPlanDigest(store: Pick<RunStore, 'directory' | 'writeText'>): void {
  if (existsSync(join(store.directory, PLAN_FILE))) store.writeText(DIGEST_FILE, digestLine(store.directory))
}

/** The line has the format of `sha256sum`. */
function digestLine(directory: string): string {
  const text = readFileSync(join(directory, PLAN_FILE))
  return `${createHash('sha256').update(text).digest('hex')}  ${PLAN_FILE}\n`
}

export function isPlanEdited(directory: string): boolean {
  if (!existsSync(join(directory, PLAN_FILE))) return false
  const digest = join(directory, DIGEST_FILE)
  return !existsSync(digest) || readFileSync(digest, 'utf8') !== digestLine(directory)
}

/**
 * Prepares a rerun of a stored run. Without `trustPlugins`, it refuses the run's code, images and servers unless a run on this machine
 * signed them. If the user edited the stored faults, it uses the edits, unless `obeysEdits` is false.
 */
export async function prepareStoredRun(
  path: string,
  trustPlugins: boolean,
  onMessage: (line: string) => void = () => {},
  obeysEdits = true,
): Promise<PreparedRun> {
  const { folder, file, stored, plugins, tested } = await openStoredRun(path, trustPlugins, onMessage)
  const hasValue = stored.plans?.some(({ from }) => from === undefined) === true
  if (folder === undefined && (hasValue || stored.storedSchedule === true)) throw needsFolder(file)
  if (folder === undefined && basename(file) === SCENARIO_FILE && existsSync(join(dirname(file), SCHEDULE_FILE)))
    onMessage(`the seed draws the faults anew; to execute the stored ones: ordeal run ${quoted(dirname(file))}`)
  if (folder !== undefined && existsSync(join(folder, SHRUNK_FILE)))
    onMessage(`${SHRUNK_FILE} is not read; to run an edit of it, use the command in its comment`)
  if (folder !== undefined && (hasValue || (obeysEdits && isPlanEdited(folder)))) {
    const prepared = await fromWrittenPlan(folder, stored, tested, trustPlugins)
    const why = hasValue ? 'holds the faults of a plan that a program gave' : 'was edited'
    onMessage(`${join(folder, PLAN_FILE)} ${why}, so it runs in place of the scenario's faults and of ${SCHEDULE_FILE}`)
    return { ...prepared, plugins }
  }
  const { nemeses, plans = [] } = stored
  const randomFiles = nemeses.flatMap(({ from }) => from ?? [])
  const verbFiles = plans.flatMap(({ families = [] }) => families)
  const items = plans.flatMap(({ from }) => from ?? [])
  const around = folder === undefined ? dirname(file) : undefined
  const faults = await loadFaults(items, { folder, around, randomFiles, verbFiles, trustPlugins })
  const parts = { ...tested, families: familiesWith(faults.own) }
  const faultPlans = [...faults.plans.values()].map(({ plan }) => plan)
  const lost = items.find((item) => !faults.plans.has(item))
  if (lost !== undefined) throw new UsageError('UNKNOWN_NEMESIS', `${file}: '${lost}' is not a plan`)
  const checked = (choice = {}) => inFile(file, () => checkScenario({ ...stored, ...choice }, parts, faultPlans))
  if (folder === undefined)
    return onFittingVersion(
      versionsToTry(parts.system, {}, stored.version ?? stored.image ?? stored.attached),
      (choice) => prepareRun({ ...parts, scenario: checked(choice) }, faults, plugins),
    )
  const scenario = checked()
  const schedule = obeysEdits ? differingSchedule(folder, { ...parts, scenario }) : undefined
  if (schedule === undefined) return prepareRun({ ...parts, scenario }, faults, plugins)
  const obeyed = inFile(file, () => checkScenario(scenarioWith(schedule, scenario), parts, faultPlans))
  return { ...prepareRun({ ...parts, scenario: obeyed }, faults, plugins), schedule }
}

/** Reads the scenario, checks its trust, and loads its system and workload, but not its faults. */
export async function openStoredRun(path: string, trustPlugins: boolean, onMessage: (line: string) => void) {
  refuseOtherKinds(path)
  const folder = isRun(path) ? path : undefined
  const file = folder === undefined ? path : join(folder, SCENARIO_FILE)
  const opened = { directory: dirname(file), loadsCopies: folder !== undefined }
  const stored = trustPlugins ? readScenario(file) : trustedPart(opened, readScenario(file), onMessage, path)
  // Given a run's folder, load its copies of the user's files, because the originals may have changed or be gone.
  const plugins = await loadPlugins(
    stored.plugins ?? [],
    folder === undefined ? undefined : codeKeptIn(folder, 'plugins'),
  )
  requireSecretsOf(plugins.flatMap(({ files }) => files))
  const attached = stored.attached && attachedSystem(stored.attached, stored.workload)
  const ownSystems = [attached ?? [], systemsOf(plugins)].flat()
  const tested = inFile(file, () =>
    partsWithService(partsWithProducers(partsOfScenario(stored, ownSystems), stored.producers), stored),
  )
  return { folder, file, stored, plugins, tested }
}

/** The plan.yaml that a run wrote holds all its faults, including the random ones, and the run's length. */
async function fromWrittenPlan(
  folder: string,
  stored: Scenario,
  tested: Parts,
  trustPlugins: boolean,
): Promise<PreparedRun> {
  // The link `latest` is resolved, because it will soon point to the new run.
  const item = pathFromHere(join(realpathSync(folder), PLAN_FILE))
  const faults = await loadFaults([item], { trustPlugins })
  const parts = { ...tested, families: familiesWith(faults.own) }
  const loaded = [...faults.plans.values()]
  const plans = loaded.map(({ plan }) => plan)
  const { storedSchedule: _, untilPlansEnd: __, ...rest } = withoutRandomFaults(stored)
  const draft = { ...rest, plans: loaded.map(({ request }) => request) }
  const name = stored.name === scenarioName(stored) ? scenarioName(draft) : stored.name
  const length = lengthOfPlans({ ...parts, scenario: withAllSettings(draft, parts) }, plans)
  return prepareRun({ ...parts, scenario: checkScenario({ ...draft, name, ...length }, parts, plans) }, faults, [])
}

function needsFolder(file: string): UsageError {
  return new UsageError('NOT_A_SCENARIO', `${file} does not describe the faults of its run, which are in other files`, {
    hint: `Give the run's folder: ordeal run ${basename(file) === SCENARIO_FILE ? quoted(dirname(file)) : 'FOLDER'}`,
    facts: { path: file },
  })
}
