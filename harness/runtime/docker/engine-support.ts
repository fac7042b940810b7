/** Finds out before a run which faults the container engine cannot inject, and why. */
import { messageOf } from '../../core/errors.ts'
import type { EngineTraits } from './engine/engine-traits.ts'
import { trialOfEngine } from './engine-trial.ts'

/** The reasons why the engine cannot limit a CPU, skew clocks, or hold threads at log lines. A field is absent if none is known. */
export type EngineRefusals = { readonly cpu?: string; readonly clocks?: string; readonly lines?: string }

/** Asks the engine which faults it cannot inject. Never rejects, since starting a cluster reports a missing engine. */
export async function tryEngine(): Promise<EngineRefusals> {
  // This module loads lazily, because the command line imports this file for simulated runs too.
  const { connectEngine } = await import('./engine/engine.ts')
  return connectEngine().then(
    ({ traits }) => refusalsOf(traits),
    () => ({}),
  )
}

export function refusalsOf(traits: EngineTraits): EngineRefusals {
  const cpu = cpuRefusal(traits)
  return cpu === undefined ? {} : { cpu }
}

function cpuRefusal({ name, canLimitCpu, canUpdate }: EngineTraits): string | undefined {
  if (!canLimitCpu) return `${name} has no control group that limits the CPU of a container`
  return canUpdate ? undefined : `${name} cannot change the CPU limit of a running container through Docker's API`
}

/** Tests whether the engine's kernel lets a helper patch clocks. */
export const tryClocks: () => Promise<EngineRefusals> = trialOfEngine(
  'clocks',
  async (docker, kind) => {
    const { tryPatch } = await import('./wall-clock/clock-helper.ts')
    const clocks = await tryPatch(docker, kind)
    return clocks === undefined ? {} : { clocks: `in a trial container, ${clocks}` }
  },
  (error) => ({ clocks: `the trial of a clock helper failed: ${messageOf(error)}` }),
)

/** Tests whether the engine and its kernel let the launcher stop a thread at a log line. */
export const tryLauncher: () => Promise<EngineRefusals> = trialOfEngine(
  'launcher',
  async (docker, kind) => {
    const { checkLauncher } = await import('./lines/try-launcher.ts')
    const lines = await checkLauncher(docker, kind)
    return lines === undefined ? {} : { lines }
  },
  (error) => ({ lines: `the trial of the launcher failed: ${messageOf(error)}` }),
)
