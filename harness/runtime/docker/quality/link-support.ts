/**
 * Tests whether the engine's kernel can degrade links, by setting up a packet queue and a traffic class in a temporary
 * container without a network.
 */
import { messageOf } from '../../../core/errors.ts'
import { remedyFor } from '../engine/engine-errors.ts'
import { trialOfEngine } from '../engine-trial.ts'
import { RESET_RULE } from '../ports/sockets.ts'
import { CONTAINER_KINDS } from '../rights.ts'

/**
 * The reasons why the kernel cannot degrade links (`quality`), limit their bandwidth (`rate`), cut them (`filter`) or reset
 * connections (`resets`), and why the test's container did not run (`trial`). A field is absent if no problem is known.
 */
export type LinkRefusals = { readonly [what in 'quality' | 'rate' | 'filter' | 'resets' | 'trial']?: string }

const DEADLINE_MS = 20_000

const TRY = [
  'echo support | ordeal-links 2>/dev/null',
  'tc qdisc add dev lo root handle 1: htb && tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 198.18.0.1/32 flowid 1:0',
  'echo "{\\"tc\\":$?}"',
  'nft add table inet trial',
  'echo "{\\"nft\\":$?}"',
  `nft '${RESET_RULE}'`,
  'echo "{\\"reject\\":$?}"',
].join('; ')

/** Tests the kernel's support for link faults, which takes half a second. */
export const tryLinks: () => Promise<LinkRefusals> = trialOfEngine<LinkRefusals>(
  'links',
  async (docker, kind) => {
    const { runOnce } = await import('../run-once.ts')
    const { exitCode, stdout, stderr } = await runOnce(docker, {
      ...kind,
      command: ['bash', '-c', TRY],
      rights: CONTAINER_KINDS.trial,
      place: { NetworkMode: 'none' },
      deadlineMs: DEADLINE_MS,
    })
    if (exitCode !== 0) throw new Error(stderr.trim() || `exit code ${exitCode}`)
    return readRefusals(stdout)
  },
  (error) => ({ trial: [messageOf(error), remedyFor(error) ?? []].flat().join('\n') }),
)

/**
 * Parses the output of the kernel test, which has the daemon's reply and the exit codes of tc and nft. It is
 * exported for its tests.
 */
export function readRefusals(printed: string): LinkRefusals {
  const answers = printed.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line) as Answer] : []))
  const queue = answers.find(({ error }) => error !== undefined)?.error
  const tc = answers.find((answer) => answer.tc !== undefined)?.tc
  const isFilterRefused = answers.some(({ nft = 0 }) => nft !== 0)
  return {
    ...(isFilterRefused && { filter: 'the kernel lets no container set packet filters (nf_tables)' }),
    ...(answers.some(({ reject }) => reject) && { resets: 'the kernel cannot reset connections (nft_reject_ipv4)' }),
    ...(queue === undefined ? {} : { quality: `the kernel cannot hold packets for us (NFQUEUE): ${queue}` }),
    ...(tc === undefined || tc === 0 ? {} : { rate: 'the kernel cannot limit links (sch_htb, cls_u32)' }),
  }
}

type Answer = { readonly error?: string; readonly tc?: number; readonly nft?: number; readonly reject?: number }
