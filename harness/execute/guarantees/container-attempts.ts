/**
 * Runs an attempt of a directed scenario in containers. An attempt may need several tries (executions of the script),
 * and each is stored and judged.
 */

import { faultFamily } from '../../../nemesis/index.ts'
import type { KeptTry, Tries } from '../../../reports/form-attempts.ts'
import { formName } from '../../../reports/guarantee-cases.ts'
import { withQuotes } from '../../../reports/quote-logs.ts'
import { writeScriptReports } from '../../../reports/write.ts'
import { ProcessLog } from '../../command-client/process-log.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { CLIENT_LOGS } from '../../core/results/client-record.ts'
import { isRetried, whyNotReached } from '../../core/results/script-record.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { keepSigned } from '../../plugins/signature.ts'
import { hasClosingReads, isFromOutside } from '../../run/attempt/attempt-clients.ts'
import { writeSpec } from '../../run/attempt/attempt-files.ts'
import { familiesOf } from '../../run/attempt/attempt-on-runtime.ts'
import { runContainerAttempt } from '../../run/attempt/container-attempt.ts'
import { judgeStoredAttempt } from '../../run/attempt/judge-stored-attempt.ts'
import { tearDown } from '../../run/run-scenario.ts'
import { RunStore } from '../../run/store/store.ts'
import { CONTAINER_PORTS } from '../../runtime/docker/port-names.ts'
import { overloadText } from '../../runtime/host/busy-share.ts'
import { runPrefix } from '../../runtime/start.ts'
import { tryWhatIsNeeded } from '../../scenario/possible-families.ts'
import { testOf } from '../ci-variables.ts'
import { displayPath } from '../display-path.ts'
import { keepingLogs } from '../keeping-logs.ts'
import { type Observer, sharingOf } from '../observer.ts'
import { commandOfPages } from '../pasteable.ts'
import { type ClusterNeeds, prepareCluster } from '../prepare-cluster.ts'
import { ownVersions } from '../version.ts'
import { Waits } from '../waits.ts'
import { warnOfUnwritten } from '../write-reports.ts'
import { functionsOf, type PreparedAttempt, refuseLacking, replayOf } from './prepare-attempts.ts'

export type RealAttempt = PreparedAttempt &
  Pick<ClusterNeeds, 'images' | 'spare'> & {
    readonly system: ContainerSystem
    /** If set, an attempt that has shared the machine makes no further try, because its caller will repeat it alone. */
    readonly yieldsIfShared?: boolean
    /** The tries that the attempt has made beside other jobs. They do not count towards its limit. */
    readonly triesBefore?: number
  }

/**
 * Runs the script on fresh clusters until it forces its intended situation or the tries run out, because timing differs from one
 * cluster to the next. The last try decides the outcome. `label` begins each line of progress. Rejects as `executeRun` does.
 */
export async function executeAttempt(
  prepared: RealAttempt,
  label: string,
  out: string,
  observer: Observer,
): Promise<Tries> {
  const waits = new Waits(observer)
  const tries: KeptTry[] = []
  try {
    for (let attempt = 1 + (prepared.triesBefore ?? 0); ; attempt++) {
      const onStep = (step: string) =>
        waits.observer.onStep?.(`${label}${attempt === 1 ? '' : `, try ${attempt}`}: ${step}`)
      const spec = { ...prepared.spec, attempt }
      const { record, folder } = await tryOnce({ ...prepared, spec }, out, { ...waits.observer, onStep })
      tries.push({ record, folder })
      const yields = prepared.yieldsIfShared === true && (observer.runsAtOnce?.() ?? 1) > 1
      if (yields || !isRetried(record, tries.length)) return tries
      waits.observer.onMessage?.(
        `${folder} did not reach its situation, so another try follows: ${whyNotReached(record)}`,
      )
    }
  } finally {
    waits.stop()
  }
}

/** This is a try from start to finish. */
async function tryOnce(prepared: RealAttempt, out: string, observer: Observer): Promise<KeptTry> {
  const { onStep = () => {}, onBegun, signal = new AbortController().signal } = observer

  // 1. Get the images, make sure that this machine can inject the script's faults, and create the try's folder.
  const { scenario, system, spec: given, copies, images, spare } = prepared
  // Scripts use the common faults without declaring them, so request those here: a compose project prepares only requested faults.
  const ports = given.attached === undefined ? [] : CONTAINER_PORTS
  const needs = { functions: functionsOf(system, scenario), families: familiesOf(scenario, given.form), ports }
  const manner = { images, spare, isFromOutside: hasClosingReads(prepared) }
  const servers = await prepareCluster(system, given, { ...needs, ...manner }, observer)
  const spec = servers.spec
  refuseLacking(scenario, system, spec, servers.refusals)
  // A black-box scenario delays packets if this host supports that, and otherwise runs without delays.
  const canDelay =
    !isFromOutside(prepared) || (await tryWhatIsNeeded(system, [faultFamily('packet')])).quality === undefined
  const warnings = servers.warnOfKnownBugs({ scenario: scenario.name, form: spec.form }, prepared.versionWarnings)
  const startedAt = new Date()
  const store = RunStore.createNamed(out, `${scenario.name}-${spec.form}`, `try${spec.attempt}`, startedAt)
  writeSpec(store, spec)
  keepSigned(store, { plugins: copies ?? codeOf(spec.plugins ?? []) })
  onBegun?.(store.directory)

  // 2. Start the cluster, run the script on it, and remove it whatever happens.
  const onStall = (sentence: string) => observer.onMessage?.(`${formName(spec)} has stalled: ${sentence}`)
  const parts = { scenario, system, spec, store, raftLog: system.raftLog, canDelay, onStep, onStall, signal }
  const log = new ProcessLog(store.path(CLIENT_LOGS))
  const clientWarnings = () => crashWarnings(log)
  const sharing = () => sharingOf(observer)
  const forRecord = { startedAt, versions: ownVersions(), sharing, replay: replayOf(spec), warnings, clientWarnings }
  let cluster: AsyncCluster | undefined
  try {
    onStep('starting')
    const beganMs = performance.now()
    cluster = keepingLogs(await servers.start(store.directory), store)
    const startMs = Math.round(performance.now() - beganMs)
    observer.onStarted?.(runPrefix(store.directory))
    const logged = withLoggedClients(cluster, log)
    const times = { startMs, zeroAt: new Date(), monotonicNs: process.hrtime.bigint }
    await runContainerAttempt({ ...parts, ...forRecord, ...testOf(observer), ...times }, logged)
  } finally {
    if (cluster !== undefined) onStep('removing the cluster')
    await tearDown({ store }, cluster)
  }

  // 3. Make the record from the stored files, as `ordeal check` does.
  onStep('judging')
  const { record: judged, history } = judgeStoredAttempt(store.directory, { scenario, system }, system.raftLog)
  const overload = overloadText()
  const record = withQuotes(store.directory, { ...judged, ...(overload && { overload }) }, history)
  warnOfUnwritten(store.directory, writeScriptReports(store.directory, record, history, commandOfPages()), observer)
  // A form that fails for another reason would not mention this, and the user would take the elections for checked.
  const unchecked = record.results.find(({ checker, verdict }) => checker === 'terms' && verdict === 'unknown')
  if (unchecked !== undefined)
    observer.onMessage?.(`warning: a form could not check the elections:\n  ${unchecked.reason}`)
  return { record, folder: displayPath(store.directory) }
}

function withLoggedClients(cluster: AsyncCluster, log: ProcessLog): AsyncCluster {
  return { ...cluster, open: (node, purpose) => log.follow(node, cluster.open(node, purpose)) }
}

/** Replacements are not reported, since a script opens and closes clients as it likes. */
function crashWarnings({ crashes, processes }: ProcessLog): readonly string[] {
  if (crashes.length === 0) return []
  return [
    `${crashes.length} of ${processes} client processes crashed. Their stderr is in the folder ${CLIENT_LOGS}/ of the try.`,
  ]
}
