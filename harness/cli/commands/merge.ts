/** `ordeal merge`: one result from the folders of shards. */
import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { storeError } from '../../run/store-error.ts'
import { combine } from '../../suite/combine.ts'
import { type Journal, readJournals } from '../../suite/journal.ts'
import { EXIT } from '../exit-codes.ts'
import { say } from '../terminal/output.ts'
import { publish, type ResultOptions, readBaseline, removeReports } from './suite-result.ts'

export function merge(folders: readonly string[], options: ResultOptions): number {
  const baseline = readBaseline(options)
  removeReports(options.out)
  for (const folder of folders) if (!existsSync(folder)) say(`warning: there is no folder ${folder}`)
  const [first, ...others] = readJournals(folders)
  if (first === undefined) {
    say(`incomplete: all shards are missing. No --out folder of \`ordeal suite\` is in ${folders.join(', ')}.`)
    return EXIT.unknown
  }
  const result = combine([first, ...others])
  for (const journal of [first, ...others]) copyInto(options.out, journal)
  return publish(result, baseline, options)
}

/** The page links to the reports of runs, and its folder should work as one artifact. */
function copyInto(out: string, { id, directory }: Journal): void {
  const target = join(out, id)
  if (existsSync(target) && realpathSync(target) === realpathSync(directory)) return
  say(`copying ${directory}`)
  try {
    cpSync(realpathSync(directory), target, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() })
  } catch (error) {
    throw storeError(target, error)
  }
}
