/** Validates a run's name, which becomes part of the names of its containers, network and volumes. */
import { UsageError } from '../../core/errors.ts'

/** Throws UsageError RUN_NAME if the name cannot be used in a container name. */
export function requireRunName(run: string): void {
  if (/^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(run)) return
  throw new UsageError('RUN_NAME', `'${run}' cannot name containers`, {
    hint: 'use letters, digits, dashes and dots, a letter or digit first',
  })
}

/** Returns the name of a run's network, with which the names of its containers and volumes begin. */
export function prefixOf({ run }: { readonly run: string }): string {
  return `ordeal-${run}`
}
