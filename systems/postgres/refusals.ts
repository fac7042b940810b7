/** Rejects versions of PostgreSQL that ordeal cannot start, and settings that are each valid but cannot be used together. */
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { isBefore } from '../version-order.ts'

export function refuses({ settings, nodes, version, functions }: Combination): Refusal | undefined {
  if (isBefore(version, '13'))
    return { message: `PostgreSQL ${version} lacks wal_keep_size, which ordeal sets`, hint: 'Take 13 or later.' }
  const { access, hold, 'replica-reads': reads } = settings
  const hasReplicas = reads !== 'none'
  if (hold === 'until-released' && !functions.includes('release-after'))
    return { message: 'only a scenario ends hold=until-released', hint: 'Give a time, such as --set hold=1s.' }
  if (nodes !== undefined && hasReplicas !== nodes > 1)
    return {
      message: `replica-reads=${reads} does not fit --nodes ${nodes}`,
      hint: 'Leave out --set replica-reads. --nodes 2 starts a primary and a replica.',
    }
  if (hasReplicas && (access === 'upsert' || access === 'whole-table'))
    return { message: `a replica cannot write, and the reads of access=${access} do`, hint: 'Leave out --nodes.' }
  return undefined
}
