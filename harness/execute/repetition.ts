/** Prepares what `ordeal run PATH` repeats. All validation happens here, and nothing is started. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { Case } from '../core/case.ts'
import { UsageError } from '../core/errors.ts'
import { dashed, type TypedOptions } from '../core/option-rows.ts'
import { parseAttemptSpec } from '../core/results/attempt-schema.ts'
import { requireSecretsOf } from '../plugins/code-secrets.ts'
import { systemsOf } from '../plugins/load-plugins.ts'
import { inFile } from '../run/store/reader.ts'
import { SCHEDULE_FILE, SCRIPT_FILE, storedKind } from '../run/store/store.ts'
import { type ChangeContext, prepareChangedRun } from '../scenario/prepare-changed-run.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { prepareStoredRun } from '../scenario/prepare-stored-run.ts'
import { faultsThatCame } from '../scenario/stored-schedule.ts'
import { partsOf } from './campaign/campaign-parts.ts'
import { keepCase, readCase } from './campaign/stored-case.ts'
import type { FinishedRun } from './finished-run.ts'
import { type PreparedAttempt, prepareAgain } from './guarantees/prepare-attempts.ts'
import { admit, openStored } from './stored-folder.ts'

export type Repetition =
  | { readonly kind: 'run'; readonly prepared: PreparedRun }
  | { readonly kind: 'attempt'; readonly prepared: PreparedAttempt }
  | { readonly kind: 'case'; readonly planned: Case; readonly execute: (out: string) => FinishedRun }

/** `path` is a stored folder of any kind, or a scenario file. Only the folder of a run takes `changes`. */
export async function prepareRepetition(
  path: string,
  changes: TypedOptions,
  trust: ChangeContext,
): Promise<Repetition> {
  if (Object.keys(changes).length > 0) {
    refuseChanges(path, changes)
    return { kind: 'run', prepared: await prepareChangedRun(path, changes, trust) }
  }
  // Read only the run's scenario file, so that a run can be repeated even if its results file is damaged.
  if ((storedKind(path) ?? 'run') === 'run') {
    const prepared = await prepareStoredRun(path, trust.trustPlugins, trust.onMessage)
    if (prepared.schedule)
      trust.onMessage(`the faults of ${join(path, SCHEDULE_FILE)} run, which are not those that the seed draws`)
    return { kind: 'run', prepared: { ...prepared, repeatedFaults: faultsThatCame(path) } }
  }
  const stored = openStored(path)
  if (stored.kind === 'attempt') {
    const file = join(path, SCRIPT_FILE)
    const parsed = inFile(file, () => parseAttemptSpec(stored.spec))
    const { spec, plugins } = await admit(path, parsed, trust)
    requireSecretsOf(plugins.flatMap(({ files }) => files))
    return {
      kind: 'attempt',
      prepared: { ...inFile(file, () => prepareAgain(spec, systemsOf(plugins))), copies: plugins },
    }
  }
  const { spec, plugins } = await admit(path, stored.scenario, trust)
  requireSecretsOf(plugins.flatMap(({ files }) => files))
  const { planned } = readCase(path)
  const parts = partsOf(planned, systemsOf(plugins))
  return { kind: 'case', planned, execute: (out) => keepCase(planned, parts, out, spec.name, plugins) }
}

/** Each entry says what cannot be changed, and what to do instead. */
const UNCHANGEABLE = {
  file: ['a scenario file', 'Edit the file, or give the folder of its run, which takes options.'],
  attempt: [
    'an attempt of a scenario',
    'To change a choice, copy the command `replay` from record.json and change it there.',
  ],
  case: ['a case of a campaign', 'To try other settings or seeds, give them to `ordeal explore`.'],
} as const

function refuseChanges(path: string, changes: TypedOptions): void {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() ?? path.endsWith('.json')
  const kind = isFile ? 'file' : (storedKind(path) ?? 'run')
  if (kind === 'run') return
  const [what, hint] = UNCHANGEABLE[kind]
  const given = Object.keys(changes).map((name) => `--${dashed(name)}`)
  throw new UsageError('SCENARIO_AND_OPTIONS', `${what} makes every choice: leave out ${given.join(', ')}`, {
    hint,
    facts: { given },
  })
}
