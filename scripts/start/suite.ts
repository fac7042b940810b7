/**
 * Runs the command `ordeal suite FILE`, and meanwhile gets the images of its later cells. Both happen in one process, in
 * which a cell waits for a build that is under way.
 */
import { readFileSync } from 'node:fs'
import { unlessEnding } from '../../harness/runtime/host/cleanup.ts'
import { getImages } from '../../harness/runtime/start.ts'
import { systemNamed } from '../../systems/lookup.ts'
import type { Tested } from './first-suite.ts'
import { LOG_WRITER } from './images-log.ts'

const [, , , file = ''] = process.argv
const cells: readonly Tested[] = JSON.parse(readFileSync(file, 'utf8')).include

/** One image is built at a time, so that a core stays free for the cluster. The cell that needs an image reports its failure. */
async function getAhead(): Promise<void> {
  for (const { system, version } of cells) {
    await unlessEnding()
    await getImages(systemNamed(system), version ? { version } : {}, LOG_WRITER).catch(() => {})
  }
}

void getAhead()
await import('../../harness/cli/ordeal.js' as string)
