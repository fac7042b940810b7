/**
 * Decides what a stored run or scenario file may do without `--trust-plugins`. Such files may come from anybody, so they may use only the
 * code, commands, images and servers that a run on this machine has signed for them. No other module makes this decision.
 */
import { existsSync, realpathSync } from 'node:fs'
import { resolve, sep } from 'node:path'
import { UsageError } from '../core/errors.ts'
import { changeOf, commandOfChange } from '../core/faults/server-change.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import { codeNamedBy, type Demanding, demandsOf, toExecute, toRunInNode, toStart } from './demands.ts'
import { listIn } from './plugin-files.ts'
import { type Signed, signedIn } from './signature.ts'

/** A scenario file that is run directly loads the original plugin files, whereas a stored folder loads its own copies. */
export type OpenedFolder = { readonly directory: string; readonly loadsCopies: boolean }

/** Lists the code, commands, images and servers that a stored run uses but this machine has not signed. They need `--trust-plugins`. */
export function untrustedDemands({ directory, loadsCopies }: OpenedFolder, spec: Demanding): readonly string[] {
  const signed = signedIn(directory)
  const unsigned = demandsOf(spec).filter((demand) => !signed.demands.includes(demand))
  if (unsigned.length > 0) return unsigned
  const copies = loadsCopies ? [...listIn(directory, 'plugins'), ...listIn(directory, 'nemeses')] : []
  const fileOf = (path: string) => copies.find(({ from }) => from === path)?.file ?? resolve(path)
  return codeNamedBy(spec)
    .filter((path) => !mayExecute(directory, signed, path, fileOf(path)))
    .map(toExecute)
}

/** Throws UsageError PLUGINS_NOT_TRUSTED, which lists what would have run. */
export function requireTrust(opened: OpenedFolder, spec: Demanding, path: string = opened.directory): void {
  const demands = untrustedDemands(opened, spec)
  if (demands.length > 0) throw notTrusted(path, demands)
}

/** A plan is plain data, but can name code files. This checks that such a file is trusted just before it is loaded. */
export function requireTrustedCode(directory: string, path: string, file: string): void {
  if (!mayExecute(directory, signedIn(directory), path, file)) throw notTrusted(directory, [toExecute(path)])
}

/** Throws if a stored fault plan runs a command on a node that the folder's signature does not cover. `own` lists custom fault types. */
export function requireTrustedCommands(
  directory: string,
  { body }: FaultPlan,
  own: readonly { readonly type: string }[],
): void {
  const demandsIn = (steps: FaultPlan['body']): readonly string[] =>
    (typeof steps === 'function' ? [] : steps).flatMap(({ action }) => {
      if (action.do === 'steps') return action.bodies.flatMap(demandsIn)
      // Skip user-defined fault types, whose `command` parameter need not be a command to execute.
      if (action.do !== 'fault' || own.some(({ type }) => type === action.family)) return []
      const command = action.parameters['command'] ?? commandOfChange(changeOf(action.parameters))
      return command === undefined ? [] : toRunInNode(command)
    })
  const demands = [...new Set(demandsIn(body))].filter((demand) => !signedIn(directory).demands.includes(demand))
  if (demands.length > 0) throw notTrusted(directory, demands)
}

/**
 * Returns a stored run's specification if it is trusted, or throws as `requireTrust` does. Image digests that this
 * machine has not signed are dropped, because a digest could make any local image run under the expected image's name.
 */
export function trustedPart<Spec extends Demanding>(
  opened: OpenedFolder,
  spec: Spec,
  onMessage?: (line: string) => void,
  path: string = opened.directory,
): Spec {
  requireTrust(opened, spec, path)
  const { sameImages = [], ...unpinned } = spec
  const { demands } = signedIn(opened.directory)
  if (sameImages.every((pin) => demands.includes(toStart(pin)))) return spec
  onMessage?.(
    `no run on this machine signed ${path}, so it gets the usual images; --trust-plugins uses those that it names`,
  )
  return unpinned as Spec
}

/** A file inside the stored folder may come from anybody, so its content must be signed. For a file outside it, a signed path is enough. */
function mayExecute(directory: string, { demands, files }: Signed, path: string, file: string): boolean {
  const real = existsSync(file) ? realpathSync(file) : undefined
  if (real?.startsWith(`${realpathSync(directory)}${sep}`)) return files.some((copy) => realpathSync(copy) === real)
  return demands.includes(toExecute(path))
}

function notTrusted(path: string, demands: readonly string[]): UsageError {
  const list = demands.map((demand) => `  ${demand}\n`).join('')
  return new UsageError('PLUGINS_NOT_TRUSTED', `${path} asks for things that no run on this machine signed`, {
    hint: `Nothing was executed or started. It would:\n${list}Read these first. To allow them, add --trust-plugins.`,
    facts: { path, demands: [...demands] },
  })
}
