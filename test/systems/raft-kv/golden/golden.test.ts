/**
 * Replays the golden transcripts of raft-kv, which `UPDATE_GOLDEN=1` rewrites. transcript.ts describes their format.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { raftKv } from '../../../../systems/raft-kv/system.ts'
import { expectGolden } from '../../../support/golden.ts'
import { runTranscript } from './transcript.ts'

const FOLDER = new URL('../../../golden/raft-kv/', import.meta.url)

describe('a raft-kv transcript', () => {
  it.each(readdirSync(FOLDER))('%s replays to the same text', (file) => {
    expectGolden(`raft-kv/${file}`, runTranscript(raftKv, readFileSync(new URL(file, FOLDER), 'utf8')))
  })

  it('with an impossible or unknown command is refused', () => {
    expect(() => runTranscript(raftKv, '> cluster 3\n> heartbeat n1\n')).toThrow("n1 has no timer 'heartbeat'")
    expect(() => runTranscript(raftKv, '> cluster 3\n> campain n1\n')).toThrow('campain')
    expect(() => runTranscript(raftKv, '> cluster 3\n> start n1\n')).toThrow('n1 runs')
    expect(() => runTranscript(raftKv, '> campaign n1\n')).toThrow('begins with')
  })
})
