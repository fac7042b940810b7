/** Plays of directed scenarios on clusters in containers, one after the other. */
import { join } from 'node:path'
import type { Tries } from '../../../reports/text/guarantees.ts'
import { writeScriptReports } from '../../../reports/write.ts'
import { say } from '../../cli/terminal/output.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { isLocal } from '../../contracts/system.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { keepSigned } from '../../plugins/trust.ts'
import { writePlan } from '../../run/directed/attempt-files.ts'
import { runContainerAttempt } from '../../run/directed/container-attempt.ts'
import { judgeStoredAttempt } from '../../run/directed/judge-stored-attempt.ts'
import { tryUntilReached } from '../../run/directed/until-reached.ts'
import { RunStore } from '../../run/store.ts'
import { removeDeadRuns, startContainers } from '../../runtime/start.ts'
import { displayPath } from '../display-path.ts'
import { ordealVersion } from '../version.ts'
import { type AttemptPlan, replayOf } from './plan-attempts.ts'

export type ContainerAttemptOptions = {
  /** Where plays are kept. */
  readonly out: string
  readonly onStep: (text: string) => void
  readonly onBegun?: (directory: string) => void
  readonly signal: AbortSignal
}

/** All tries of one play. Rejects as runs do, and with the signal's reason. */
export function attemptInContainers(
  planned: AttemptPlan,
  system: ContainerSystem,
  options: ContainerAttemptOptions,
): Promise<Tries> {
  return tryUntilReached((attempt) => {
    const onStep = (step: string) => options.onStep(`${attempt === 1 ? '' : `, try ${attempt}`}: ${step}`)
    return playOnce({ ...planned, plan: { ...planned.plan, attempt } }, system, { ...options, onStep })
  })
}

async function playOnce({ scenario, plan }: AttemptPlan, system: ContainerSystem, options: ContainerAttemptOptions) {
  const { out, onStep, onBegun, signal } = options
  if (!isLocal(system)) await removeDeadRuns(onStep)
  const startedAt = new Date()
  const store = RunStore.createNamed(out, `${scenario.name}-${plan.form}`, `try${plan.attempt}`, startedAt)
  writePlan(store, plan)
  keepSigned(store, { plugins: codeOf(plan.plugins ?? []) })
  onBegun?.(store.directory)
  onStep('starting')
  await runContainerAttempt({
    scenario,
    plan,
    store,
    startedAt,
    start: () => startContainers(system, plan, { directory: store.directory, signal, onProgress: onStep }),
    versions: { ordeal: ordealVersion(), node: process.version },
    replay: replayOf(plan),
    monotonicNs: () => process.hrtime.bigint(),
    onStep,
    signal,
  })
  onStep('judging')
  const { record, history } = judgeStoredAttempt(store.directory, scenario, system.raftLog)
  for (const { file, message } of writeScriptReports(store.directory, record, history))
    say(`warning: ${displayPath(join(store.directory, file))} was not written: ${message}`)
  return { record, folder: displayPath(store.directory) }
}
