/** `ordeal bundle` packs a run into one file, which can be sent to the maintainers of the tested system. */
import { bundleRun } from '../../execute/bundle-run.ts'
import { displayPath } from '../../execute/display-path.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

export type BundleOptions = { readonly out?: string }

/** Prints the path of the archive. Throws UsageError NOT_A_RUN if the given folder does not hold a run. */
export async function bundle(given: string, options: BundleOptions): Promise<number> {
  print(`${displayPath(await bundleRun(given, options.out))}\n`)
  return EXIT.valid
}
