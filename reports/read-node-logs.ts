/**
 * Reads the log lines around each witness from the container logs in a run's folder. A log may be of any size, because
 * a binary search finds the moment and only a few hundred kilobytes around it are read. A missing or unreadable file
 * gives no lines and no error, because the report is useful without them.
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import type { History } from '../harness/core/history/history.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { type LogWindow, linesAround, logMoments, stampOf } from './log-window.ts'

const MOST_NODES = 16
const PROBE_BYTES = 16_384
const WINDOW_BYTES = 400_000

/**
 * Returns the log lines around the end of each witness. The list is empty if the run was simulated, found no anomaly,
 * or has no recorded wall-clock start.
 */
export function readNodeLogs(directory: string, record: RunRecord, history: History): readonly LogWindow[] {
  const zeroMs = Date.parse(record.zeroAt ?? '')
  const moments = logMoments(record, history)
  if (!Number.isFinite(zeroMs) || moments.length === 0) return []
  const nodes = nodesIn(join(directory, 'nodes'))
  if (nodes.length === 0) return []
  return moments.map((atNs) => ({
    atNs,
    nodes: nodes.map((node) => ({
      node,
      lines: linesIn(join(directory, 'nodes', node, 'server.log'), zeroMs, atNs),
    })),
  }))
}

function nodesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
      .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
      .slice(0, MOST_NODES)
  } catch {
    return []
  }
}

function linesIn(path: string, zeroMs: number, atNs: number): ReturnType<typeof linesAround> {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return []
  }
  try {
    const near = offsetOf(file, zeroMs, atNs)
    const from = Math.max(0, near - WINDOW_BYTES / 2)
    return linesAround(read(file, from, WINDOW_BYTES), zeroMs, atNs)
  } catch {
    return []
  } finally {
    closeSync(file)
  }
}

/**
 * Finds the approximate byte offset of the lines written at `atNs`. It assumes that the lines are nearly in order of
 * time.
 */
function offsetOf(file: number, zeroMs: number, atNs: number): number {
  let low = 0
  let high = fstatSync(file).size
  while (high - low > WINDOW_BYTES / 4) {
    const middle = Math.floor((low + high) / 2)
    const lines = read(file, middle, PROBE_BYTES).split('\n').slice(1)
    const timeNs = lines.map((line) => stampOf(line, zeroMs)).find((time) => time !== undefined)
    if (timeNs === undefined || timeNs > atNs) high = middle
    else low = middle
  }
  return high
}

function read(file: number, from: number, length: number): string {
  const bytes = Buffer.allocUnsafe(length)
  return bytes.toString('utf8', 0, readSync(file, bytes, 0, length, from))
}
