/** Keeps the output of the tour's pulls and builds in a file, so that the screen needs only one line for them. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageObserver } from '../../harness/runtime/docker/images/image-progress.ts'
import { OUT } from './first-suite.ts'

export const IMAGES_LOG = join(OUT, 'images.log')

const write = (line: string): void => appendFileSync(IMAGES_LOG, `${line}\n`)

export const LOG_WRITER: ImageObserver = { onMessage: write, onImageOutput: write }
