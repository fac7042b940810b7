/** Refuses a folder for `--out` before anything starts, if the command would replace a file of the user in it. */
import type { Command } from 'commander'
import { BESIDE_RUNS, OWN_PAGE, refuseForeignFiles, type Signatures } from '../../run/store/own-files.ts'

/** The reports that each command writes beside its runs. `suite` and `bundle` are not listed, because they check their own files. */
const REPORTS: { readonly [command: string]: Signatures } = {
  run: {},
  up: {},
  explore: {},
  shrink: {},
  bisect: {},
  guarantees: { 'guarantees.html': OWN_PAGE, 'guarantees.xml': /^<testsuites name="ordeal" /m },
  elections: {
    'elections.html': OWN_PAGE,
    'elections.json': /^\{\s*"format":\s*\d+,\s*"rows":/,
    'elections.md': /^\| faults \| system \| verdict \|/,
  },
}

export function guardOut(command: Command): void {
  const reports = REPORTS[command.name()]
  if (reports === undefined) return
  command.hook('preAction', () => refuseForeignFiles(command.opts()['out'], { ...BESIDE_RUNS, ...reports }))
}
