/** Tests a capability of the kernel in a temporary helper container, once for each engine. */
import type Docker from 'dockerode'
import { unlessEnding } from '../host/cleanup.ts'
import { ownIdentity } from '../host/process-identity.ts'
import { linksTag } from './images/links-image.ts'
import { runLabels } from './labels.ts'
import type { HelperKind } from './ports/stop-signals.ts'

/** Wraps a test of a kernel feature so that it never rejects. Without Docker or the helper image it is skipped, and the run finds out. */
export function trialOfEngine<Refusals extends object>(
  name: string,
  run: (docker: Docker, kind: HelperKind) => Promise<Refusals>,
  failed: (error: unknown) => Refusals,
): () => Promise<Partial<Refusals>> {
  const trialsByHost = new Map<string, Promise<Refusals | undefined>>()
  // The engine's modules load lazily, because the command line imports this file for simulated runs too.
  const tried = async (docker: Docker) => {
    const { imageExists } = await import('./images/images.ts')
    const image = linksTag()
    const labels = runLabels(`${name}-${process.pid}`, ownIdentity(), new Date().toISOString())
    if (!(await imageExists(docker, image))) return undefined
    await unlessEnding() // Start no new trial after a signal has ended an earlier one.
    return run(docker, { image, labels })
  }
  return async () => {
    const { connectEngine } = await import('./engine/engine.ts')
    const engine = await connectEngine().catch(() => undefined)
    if (engine === undefined) return {}
    const trial = trialsByHost.get(engine.host) ?? tried(engine.docker).catch(failed)
    trialsByHost.set(engine.host, trial)
    const refusals = await trial
    if (refusals === undefined) trialsByHost.delete(engine.host) // Try again at the next call, when the image may exist.
    return refusals ?? {}
  }
}
