/** Prepares what `ordeal run PATH` repeats. All validation happens here, and nothing is started. */
import { join } from 'node:path'
import type { Case } from '../core/case.ts'
import { parseAttemptSpec } from '../core/results/attempt-schema.ts'
import { systemsOf } from '../plugins/load-plugins.ts'
import { inFile } from '../run/store/reader.ts'
import { SCRIPT_FILE, storedKind } from '../run/store/store.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { prepareStoredRun } from '../scenario/prepare-stored-run.ts'
import { partsOf } from './campaign/campaign-parts.ts'
import { keepCase, readCase } from './campaign/stored-case.ts'
import { type PreparedAttempt, prepareAgain } from './directed/prepare-attempts.ts'
import type { FinishedRun } from './finished-run.ts'
import { admit, openStored, type TrustOptions } from './stored-folder.ts'

export type Repetition =
  | { readonly kind: 'run'; readonly prepared: PreparedRun }
  | { readonly kind: 'attempt'; readonly prepared: PreparedAttempt }
  | { readonly kind: 'case'; readonly planned: Case; readonly execute: (out: string) => FinishedRun }

/** `path` is a stored folder of any kind, or a scenario file. */
export async function prepareRepetition(path: string, trust: TrustOptions): Promise<Repetition> {
  // Read only the run's scenario file, so that a run can be repeated even if its results file is damaged.
  if ((storedKind(path) ?? 'run') === 'run')
    return { kind: 'run', prepared: await prepareStoredRun(path, trust.trustPlugins === true, trust.onMessage) }
  const stored = openStored(path)
  if (stored.kind === 'attempt') {
    const file = join(path, SCRIPT_FILE)
    const parsed = inFile(file, () => parseAttemptSpec(stored.spec))
    const { spec, plugins } = await admit(path, parsed, trust)
    return {
      kind: 'attempt',
      prepared: { ...inFile(file, () => prepareAgain(spec, systemsOf(plugins))), copies: plugins },
    }
  }
  const { spec, plugins } = await admit(path, stored.scenario, trust)
  const { planned } = readCase(path)
  const parts = partsOf(planned, systemsOf(plugins))
  return { kind: 'case', planned, execute: (out) => keepCase(planned, parts, out, spec.name, plugins) }
}
