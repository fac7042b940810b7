/**
 * Runs a transcript, modelled on etcd-raft's interaction tests. A line that begins with '>' is a command and is
 * followed by its output, and a line that begins with '#' is a comment. Running a transcript regenerates its whole
 * text, so a file is correct if it reproduces itself.
 *
 *     > cluster 3 pre-vote=off       creates nodes n1, n2, ... with these settings, once and as the first command
 *     > campaign n1                  fires n1's election timer, and `heartbeat n1` fires its heartbeat timer
 *     > propose n1 k=2               writes at n1 (`k=1..40` makes 40 writes), and `read n1 k` reads
 *     > members n1 n1 n2 n4          asks n1 to change the voters, and `transfer n1 n2` to transfer leadership
 *     > deliver                      delivers all messages in flight, or only some with `deliver n1->n2 append`
 *     > overtake n1->n2 append       delivers the last matching message before the earlier ones
 *     > drop n1->n3 append           drops the matching messages in flight
 *     > cut n1->n3 4                 shortens the matching appends in flight to end at index 4
 *     > stabilize                    delivers until no message is in flight
 *     > block n1->n3 append          drops matching messages on arrival until `unblock`
 *     > kill n2                      kills n2 as SIGKILL would, and `start n2` restarts it
 *     > power n2                     loses n2's unsynced records, and `power n2 1` keeps the first of them
 *     > slow n2                      leaves n2's syncs pending until `sync n2`
 *     > elapse 2s                    advances the clocks of all nodes without firing timers
 *     > quietly stabilize            runs any command without printing its messages and replies
 *
 * A link is written `n1->n2`, with `*` for any node. The output shows replies, coverage marks, messages with their
 * fate, and the nodes whose state has changed since it was last shown.
 */
import type { SimSystem } from '../../../../harness/contracts/sim-system.ts'
import { Runner } from './runner.ts'

/** Runs a transcript and returns its text with freshly generated output after each command. */
export function runTranscript(system: SimSystem, text: string): string {
  const lines = text.split('\n').filter((line) => line === '' || line.startsWith('#') || line.startsWith('>'))
  const runner = new Runner(system)
  const shown = lines.flatMap((line) => {
    if (!line.startsWith('>')) return [line]
    const command = line.slice(1).trim()
    try {
      return [line, ...runner.run(command).map((each) => `    ${each}`)]
    } catch (error) {
      throw new Error(`${command}: ${error instanceof Error ? error.message : error}`)
    }
  })
  return `${shown.join('\n').trimEnd()}\n`
}
