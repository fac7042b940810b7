/**
 * Runs an attempt of a directed scenario in containers. An attempt may need several tries (executions of the script),
 * and each is stored and judged.
 */

import { faultFamily } from '../../../nemesis/index.ts'
import type { Tries } from '../../../reports/form-attempts.ts'
import { writeScriptReports } from '../../../reports/write.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { isLocal } from '../../contracts/system.ts'
import { isRetried, whyNotReached } from '../../core/results/script-record.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { keepSigned } from '../../plugins/signature.ts'
import { clientFileOf } from '../../plugins/vendor-config.ts'
import { isFromOutside } from '../../run/directed/attempt-clients.ts'
import { writeSpec } from '../../run/directed/attempt-files.ts'
import { familiesOf } from '../../run/directed/attempt-on-runtime.ts'
import { runContainerAttempt } from '../../run/directed/container-attempt.ts'
import { judgeStoredAttempt } from '../../run/directed/judge-stored-attempt.ts'
import { tryUntilReached } from '../../run/directed/until-reached.ts'
import { RunStore } from '../../run/store/store.ts'
import { CONTAINER_PORTS } from '../../runtime/docker/port-names.ts'
import { removeDeadRuns, startContainers } from '../../runtime/start.ts'
import { tryDisksIfNeeded, tryWhatIsNeeded } from '../../scenario/possible-families.ts'
import { displayPath } from '../display-path.ts'
import { warnOfKnownBugs } from '../known-bugs.ts'
import type { Observer } from '../observer.ts'
import { withSettingsRead } from '../read-settings.ts'
import { ownVersions } from '../version.ts'
import { testedVersion, withImages } from '../with-images.ts'
import { warnOfUnwritten } from '../write-reports.ts'
import { functionsOf, type PreparedAttempt, refuseLacking, replayOf } from './prepare-attempts.ts'

/**
 * Runs the script on fresh clusters until it forces its intended situation or the retries run out, and resolves with
 * every execution. Rejects as `executeRun` does.
 */
export function attemptInContainers(
  prepared: PreparedAttempt,
  system: ContainerSystem,
  out: string,
  observer: Observer,
): Promise<Tries> {
  return tryUntilReached(async (attempt) => {
    const onStep = (step: string) => observer.onStep?.(`${attempt === 1 ? '' : `, try ${attempt}`}: ${step}`)
    const tried = await tryOnce({ ...prepared, plan: { ...prepared.plan, attempt } }, system, out, {
      ...observer,
      onStep,
    })
    if (isRetried(tried.record, attempt))
      observer.onMessage?.(
        `${tried.folder} did not reach its situation, so another try follows: ${whyNotReached(tried.record)}`,
      )
    return tried
  })
}

async function tryOnce(
  { scenario, plan: given, copies }: PreparedAttempt,
  system: ContainerSystem,
  out: string,
  observer: Observer,
) {
  const { onStep = () => {}, onMessage = onStep, onBegun, signal = new AbortController().signal } = observer
  if (!isLocal(system)) await removeDeadRuns(onStep)
  const functions = functionsOf(system, scenario)
  const { pinned: plan, images } = await withImages(system, given, functions, observer)
  const families = familiesOf(scenario, plan.form)
  // Scripts use the common faults without declaring them, so request those here: a compose project prepares only requested faults.
  const usual = plan.attached === undefined ? [] : CONTAINER_PORTS
  const ports = [...new Set([...usual, ...families.flatMap(({ needs }) => needs)])]
  const refusals = {
    ...(await tryWhatIsNeeded(system, families)),
    ...(await tryDisksIfNeeded(system, plan, ports, observer)),
  }
  refuseLacking(scenario, system, plan, refusals)
  // A black-box scenario delays packets if this host supports that, and otherwise runs without delays.
  const canDelay =
    !isFromOutside({ scenario, plan }) || (await tryWhatIsNeeded(system, [faultFamily('packet')])).quality === undefined
  const exposure = { ...plan, version: testedVersion(plan, images), functions, scenario: scenario.name }
  const warnings = warnOfKnownBugs(system, exposure, observer)
  const startedAt = new Date()
  const store = RunStore.createNamed(out, `${scenario.name}-${plan.form}`, `try${plan.attempt}`, startedAt)
  writeSpec(store, plan)
  keepSigned(store, { plugins: copies ?? codeOf(plan.plugins ?? []) })
  onBegun?.(store.directory)
  onStep('starting')
  const client = clientFileOf(system, plan)
  const options = { directory: store.directory, signal, onProgress: onStep, onMessage, images, client }
  await runContainerAttempt({
    raftLog: system.raftLog,
    scenario,
    system,
    plan,
    store,
    startedAt,
    start: async () => withSettingsRead(await startContainers(system, plan, options, ports), system, plan, observer),
    versions: ownVersions(),
    replay: replayOf(plan),
    warnings,
    canDelay,
    monotonicNs: () => process.hrtime.bigint(),
    onStep,
    signal,
  })
  onStep('judging')
  const { record, history } = judgeStoredAttempt(store.directory, { scenario, system }, system.raftLog)
  warnOfUnwritten(store.directory, writeScriptReports(store.directory, record, history), observer)
  return { record, folder: displayPath(store.directory) }
}
