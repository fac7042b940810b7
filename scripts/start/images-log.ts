/** Keeps the output of the tour's pulls and builds in a file, so that the screen needs only one line for them. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageObserver } from '../../harness/runtime/docker/images/image-progress.ts'
import { OUT } from './first-suite.ts'

export const IMAGES_LOG = join(OUT, 'images.log')

/** Returns an observer that writes to the log. `onTick` is called at least once a second while an image is under way. */
export function loggingImages(onTick: () => void = () => {}): ImageObserver {
  const write = (line: string) => appendFileSync(IMAGES_LOG, `${line}\n`)
  const latestOf = new Map<string, string>()
  return {
    onMessage: write,
    onProgress(text) {
      // The progress repeats a build's latest line every second, with a new time.
      const line = text()
      const [build = '', output = ''] = line.split(/, \d+ s: (.*)/s)
      if (latestOf.get(build) !== output) write(line)
      latestOf.set(build, output)
      onTick()
    },
  }
}
