/** Reads the source of a run's plans from the copies in its folder, so that a page shows the lines that ran and not those of today. */
import { lstatSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { hideInOwnText } from '../harness/core/hide-secrets.ts'
import { assertionsIn } from '../harness/core/results/assertion.ts'
import type { RunRecord } from '../harness/core/results/record.ts'

/** `file` is the name by which the steps refer to the source. */
export type PlanSource = { readonly file: string; readonly lines: readonly string[] }

const FOLDERS = ['nemeses', 'plans', 'plugins']
const FILES_MAX = 4
const BYTES_MAX = 1 << 20

/** A file is left out if the folder has no copy of it, or several that fit. */
export function readPlanSources(
  directory: string,
  { steps = [], waits = [], results }: Pick<RunRecord, 'steps' | 'waits' | 'results'>,
): readonly PlanSource[] {
  const files = new Set([...assertionsIn(results), ...steps, ...waits].flatMap(({ place }) => place?.file ?? []))
  if (files.size === 0) return []
  try {
    const copies = FOLDERS.flatMap((folder) => filesIn(join(directory, folder)))
    return [...files].slice(0, FILES_MAX).flatMap((file) => {
      const [copy, another] = copies.filter((path) => basename(path) === basename(file))
      const hasNamesake = [...files].some((other) => other !== file && basename(other) === basename(file))
      if (copy === undefined || another !== undefined || hasNamesake || lstatSync(copy).size > BYTES_MAX) return []
      return { file, lines: hideInOwnText(readFileSync(copy, 'utf8')).trimEnd().split(/\r?\n/) }
    })
  } catch {
    // The page still lists the steps.
    return []
  }
}

/** The folder may come from somebody else, so no link is followed out of it. */
function filesIn(path: string): readonly string[] {
  const stats = lstatSync(path, { throwIfNoEntry: false })
  if (stats?.isDirectory()) return readdirSync(path).flatMap((name) => filesIn(join(path, name)))
  return stats?.isFile() ? [path] : []
}
