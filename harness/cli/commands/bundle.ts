/** `ordeal bundle`: all of a run in one file, to be sent to whoever looks after the system. */
import { bundleRun } from '../../execute/bundle-run.ts'
import { displayPath } from '../../execute/display-path.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

export type BundleOptions = { readonly out?: string }

/** Prints the path. Throws UsageError NOT_A_RUN for any other folder. */
export async function bundle(given: string, options: BundleOptions): Promise<number> {
  print(`${displayPath(await bundleRun(given, options.out))}\n`)
  return EXIT.valid
}
