/**
 * Stores the Raft log of a simulated node in evidence/NODE/log.jsonl, one RaftLogEvent per line, in the order of
 * writing. A simulated log consists of values, so it has no bytes that could be copied.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { EnvironmentError } from '../../core/errors.ts'
import type { RaftLogEvent } from '../../core/raft/log.ts'
import type { RunStore } from './store.ts'

const FILE = 'log.jsonl'

/** `directory` is relative to the run's folder. */
export function writeRaftLog(store: RunStore, directory: string, events: readonly RaftLogEvent[]): void {
  store.writeText(join(directory, FILE), events.map((event) => `${JSON.stringify(event)}\n`).join(''))
}

/** Reads what writeRaftLog wrote into this folder. Throws EnvironmentError LOG_UNREADABLE. */
export function readRaftLog(directory: string): readonly RaftLogEvent[] {
  const path = join(directory, FILE)
  try {
    return readFileSync(path, 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as RaftLogEvent)
  } catch (cause) {
    throw new EnvironmentError(
      'LOG_UNREADABLE',
      `${path} cannot be read: ${cause instanceof Error ? cause.message : cause}`,
      { facts: { path }, cause },
    )
  }
}
