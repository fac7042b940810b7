/** Names the damage behind a read that missed an acknowledged write. Runs and attempts use this one rule. */
import type { ReplicaEvidence } from '../verdict.ts'

export type WriteDamage = ReplicaEvidence['damage']

/**
 * Says which replicas showed the write after they had caught up. A replica counts only if nothing may have overwritten the write by the
 * time of its answer. A replica in neither list gave no such answer.
 */
export type WriteOnReplicas = {
  readonly replicas: readonly string[]
  readonly having: readonly string[]
  readonly lacking: readonly string[]
}

/** The worst damage comes first. */
export const WRITE_DAMAGES: readonly WriteDamage[] = ['lost', 'replicas-differ', 'missed', 'stale']

const DAMAGE_HEADLINES: Readonly<Record<WriteDamage, string>> = {
  lost: 'An acknowledged write was lost',
  'replicas-differ': 'The replicas differ',
  stale: 'A client read an old value',
  missed: 'A read missed an acknowledged write',
}

export function damageHeadline({
  kind,
  wasOnlyRead,
}: {
  readonly kind: WriteDamage
  readonly wasOnlyRead?: true | undefined
}): string {
  if (wasOnlyRead && kind === 'lost') return 'A write that a client had read was lost'
  return wasOnlyRead && kind === 'missed' ? 'A read missed a write that a client had read' : DAMAGE_HEADLINES[kind]
}

export function damageOnReplicas({ replicas, having, lacking }: WriteOnReplicas): WriteDamage {
  const areAll = (some: readonly string[]): boolean => some.length > 0 && replicas.every((node) => some.includes(node))
  if (having.length > 0 && lacking.length > 0) return 'replicas-differ'
  if (areAll(lacking)) return 'lost'
  return areAll(having) ? 'stale' : 'missed'
}

type Named = { readonly name: string; readonly replicas?: ReplicaEvidence }

/** An anomaly keeps the name of a loss even if later answers show the write, because `expect`, `known` and baselines match names. */
export function isLoss({ name, replicas }: Named): boolean {
  return replicas === undefined ? name === 'lost-write' || name === 'lost-element' : replicas.damage === 'lost'
}

/** Returns true if the answers show another damage than a loss, whatever the anomaly's name. */
export function isNoLoss({ replicas }: Named): boolean {
  return replicas !== undefined && replicas.damage !== 'lost'
}
