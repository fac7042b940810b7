/** Finds out before a run which faults the container engine cannot inject, and why. */
import type { EngineTraits } from './engine/engine-traits.ts'

/** The reasons why the engine cannot limit a CPU, or its clocks cannot be skewed. A field is absent if none is known. */
export type EngineRefusals = { readonly cpu?: string; readonly clocks?: string }

/** Asks the engine. It never rejects, since the start of a cluster reports a missing engine. */
export async function tryEngine(): Promise<EngineRefusals> {
  // This module loads lazily, because the command line imports this file for simulated runs too.
  const { connectEngine } = await import('./engine/engine.ts')
  return connectEngine().then(
    ({ traits }) => refusalsOf(traits),
    () => ({}),
  )
}

export function refusalsOf(traits: EngineTraits): EngineRefusals {
  const [cpu, clocks] = [cpuRefusal(traits), clockRefusal(traits)]
  return { ...(cpu !== undefined && { cpu }), ...(clocks !== undefined && { clocks }) }
}

function cpuRefusal({ name, canLimitCpu, canUpdate }: EngineTraits): string | undefined {
  if (!canLimitCpu) return `${name} has no control group that limits the CPU of a container`
  return canUpdate ? undefined : `${name} cannot change the CPU limit of a running container through Docker's API`
}

/** Clocks are skewed by patching the servers' memory from this process, which works only beside the engine. */
function clockRefusal({ name, isRemote, isVirtual, isRootless }: EngineTraits): string | undefined {
  if (isRemote || isVirtual) return `the processes of ${name} are not processes of this machine`
  return isRootless ? `ordeal patches clocks only on an engine that runs as root, and this is ${name}` : undefined
}
