/** The sets of places that the groups of the table of options share. */
import type { Place } from './option-kinds.ts'

export const CELLS: readonly Place[] = ['run cell', 'scenario cell', 'campaign cell', 'exploration cell']
/** An exploration takes the options of a run, and keeps them fixed. */
export const RUNS: readonly Place[] = ['run', 'bisect', 'run()', 'run cell', 'exploration cell']
export const DIRECTED: readonly Place[] = ['guarantees', 'guarantee()', 'scenario cell']
