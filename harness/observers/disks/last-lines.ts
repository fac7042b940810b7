/** Reads the ends of the nodes' logs from a run's folder. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { EXCERPT_BYTES, logExcerpt } from '../../core/log-excerpt.ts'
import type { DiskSummary } from '../../core/results/disk-record.ts'

const STEP_BYTES = 2 ** 16
const ENGINE_STAMP = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d) /m

/** Gives each node that is down the last lines of `folder`/NODE/server.log. A node whose log was not saved gets none. */
export function withLastLines(disks: DiskSummary, folder: string): DiskSummary {
  const down = disks.down.map((each) => ({ ...each, lines: linesOfLife(folder, each.node) }))
  return { ...disks, down }
}

/** Returns the last lines that the engine stamped in this period, which by default is the whole log. */
export function linesOfLife(
  folder: string,
  node: string,
  { fromMs, toMs } = { fromMs: 0, toMs: Infinity },
): readonly string[] {
  let file: number
  try {
    file = openSync(join(folder, node, 'server.log'), 'r')
  } catch {
    return []
  }
  try {
    const read = (from: number, length: number) => {
      const bytes = Buffer.alloc(length)
      return bytes.toString('utf8', 0, readSync(file, bytes, 0, length, from))
    }
    // A log may have gigabytes, so the end of the period is found by bisection.
    let [low, high] = [0, fstatSync(file).size]
    const size = high
    while (high - low > STEP_BYTES) {
      const middle = Math.floor((low + high) / 2)
      if (stampOf(read(middle, STEP_BYTES)) > toMs) high = middle
      else low = middle
    }
    const end = Math.min(size, high + STEP_BYTES)
    const from = Math.max(0, end - EXCERPT_BYTES)
    const lines = read(from, end - from)
      .split('\n')
      .slice(from === 0 ? 0 : 1, end === size ? undefined : -1)
    // Podman 4 stamps whole seconds.
    const isEarlier = (line: string) => stampOf(line) + (/^\S+:\d\d\.\d/.test(line) ? 0 : 999) < fromMs
    const within = lines.filter((line) => !(isEarlier(line) || stampOf(line) > toMs))
    return logExcerpt(within.map((line) => line.replace(ENGINE_STAMP, '')))
  } finally {
    closeSync(file)
  }
}

/** Returns the time of the first stamped line, or NaN if there is none. */
function stampOf(text: string): number {
  return Date.parse(ENGINE_STAMP.exec(text)?.[0].trim() ?? '')
}
