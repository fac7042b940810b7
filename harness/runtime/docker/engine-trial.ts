/** Tests a capability of the kernel in a temporary helper container, once for each engine. */
import type Docker from 'dockerode'
import { unlessEnding } from '../host/cleanup.ts'
import { ownIdentity } from '../host/process-identity.ts'
import { linksTag } from './images/links-image.ts'
import { runLabels } from './labels.ts'
import type { HelperKind } from './ports/stop-signals.ts'

/** The results of trials, by the name of the trial and the engine. */
export type TrialResults = ReadonlyMap<string, object>

const results = new Map<string, object>()

/** Returns the results of the trials that have ended without an error, so that the other jobs of a command need not repeat them. */
export function trialResults(): TrialResults {
  return new Map(results)
}

export function adoptTrialResults(others: TrialResults): void {
  for (const [key, result] of others) if (!results.has(key)) results.set(key, result)
}

/** Wraps a test of a kernel feature so that it never rejects. Without Docker or the helper image it is skipped, and the run finds out. */
export function trialOfEngine<Refusals extends object>(
  name: string,
  run: (docker: Docker, kind: HelperKind) => Promise<Refusals>,
  failed: (error: unknown) => Refusals,
): () => Promise<Partial<Refusals>> {
  const trialsByHost = new Map<string, Promise<Refusals | undefined>>()
  // The engine's modules load lazily, because the command line imports this file for simulated runs too.
  const tried = async (docker: Docker, key: string) => {
    if (results.has(key)) return results.get(key) as Refusals
    const { imageExists } = await import('./images/images.ts')
    const image = linksTag()
    const labels = runLabels(`${name}-${process.pid}`, ownIdentity(), new Date().toISOString())
    if (!(await imageExists(docker, image))) return undefined
    await unlessEnding() // Start no new trial after a signal has ended an earlier one.
    const result = await run(docker, { image, labels })
    results.set(key, result)
    return result
  }
  return async () => {
    const { connectEngine } = await import('./engine/engine.ts')
    const engine = await connectEngine().catch(() => undefined)
    if (engine === undefined) return {}
    const trial = trialsByHost.get(engine.host) ?? tried(engine.docker, `${name} ${engine.host}`).catch(failed)
    trialsByHost.set(engine.host, trial)
    const refusals = await trial
    if (refusals === undefined) trialsByHost.delete(engine.host) // Try again at the next call, when the image may exist.
    return refusals ?? {}
  }
}
