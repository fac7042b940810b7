/** Scans the reads of a consumer's list of processed messages once, and finds the violations that no amount of waiting can undo. */
import type { AnomalyName } from '../../harness/core/results/anomaly-kinds.ts'
import { byCompletion, type EffectsHistory, type Input, type Read, type View } from './effects-history.ts'

export type EffectFinding = {
  readonly name: Exclude<Extract<AnomalyName, `${string}-effect` | 'lost-input'>, 'stale-effect'>
  readonly number: number
  readonly view: View
  readonly read: Read
  /** If a message has vanished from a consumer's list of processed messages, the earlier read that still returned it. */
  readonly earlier?: Read
  /** For a reordering, the message that was sent later but processed first. */
  readonly overtaker?: Input
}

export type Scan = {
  readonly view: View
  /** Maps each message's number to the earliest-completing read that returned it. */
  readonly firstShown: ReadonlyMap<number, Read>
  readonly repeated: ReadonlySet<number>
  readonly findings: readonly EffectFinding[]
  /** The history index of the last read that found the list of processed messages changed. The first final read counts as a change. */
  readonly changedAt: number
}

export function scan(effects: EffectsHistory, view: View): Scan {
  const { inputs, rules, final } = effects
  const firstShown = new Map<number, Read>()
  const repeated = new Set<number>()
  const findings: EffectFinding[] = []
  let [changedAt, finalLength] = [-1, -1]
  let [vanished, reordered]: (EffectFinding | undefined)[] = []
  const reads = view.reads.toSorted(byCompletion)
  /** For each read of `reads`, the number of distinct messages that it and the earlier reads have returned. */
  const known: number[] = []
  for (const read of reads) {
    const distinct = new Set<number>()
    const before = firstShown.size
    let kept = 0
    for (const number of read.shown) {
      if (distinct.has(number)) {
        if (rules.each !== 'at-least-once' && !repeated.has(number))
          findings.push({ name: 'duplicate-effect', number, view, read })
        repeated.add(number)
        continue
      }
      distinct.add(number)
      const first = firstShown.get(number)
      if (first !== undefined) kept += first.completion < read.invocation ? 1 : 0
      else {
        firstShown.set(number, read)
        const name = withoutCause(inputs.get(number), view, read)
        if (name !== undefined) findings.push({ name, number, view, read })
      }
    }
    // Only the first read from which a message has vanished is examined, as many short reads after a long one would take quadratic time.
    // A broker may show a service's result before it has stored it, and the service may then write it again.
    if (!rules.hasBrokerFacts && kept < knownBefore(reads, known, read))
      vanished ??= vanishedIn(view, read, distinct, firstShown)
    if (rules.isOrdered) reordered ??= reorderedIn(effects, view, read, distinct)
    known.push(firstShown.size)
    if (firstShown.size > before || (read.invocation > final && read.shown.length !== finalLength))
      changedAt = read.completion
    if (read.invocation > final) finalLength = read.shown.length
  }
  return { view, firstShown, repeated, changedAt, findings: findings.concat(vanished ?? [], reordered ?? []) }
}

function withoutCause(input: Input | undefined, { key }: View, read: Read): EffectFinding['name'] | undefined {
  if (input === undefined || input.key !== key || input.invocation > read.completion) return 'unexpected-effect'
  return input.outcome === 'fail' ? 'refused-effect' : undefined
}

/** Returns how many distinct messages the reads that completed before this one began have returned. */
function knownBefore(reads: readonly Read[], known: readonly number[], { invocation }: Read): number {
  let [low, high] = [0, known.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((reads[middle] as Read).completion < invocation) low = middle + 1
    else high = middle
  }
  return known[low - 1] ?? 0
}

function vanishedIn(
  view: View,
  read: Read,
  shown: ReadonlySet<number>,
  firstShown: ReadonlyMap<number, Read>,
): EffectFinding | undefined {
  for (const [number, earlier] of firstShown)
    if (earlier.completion < read.invocation && !shown.has(number))
      return { name: 'vanished-effect', number, view, read, earlier }
  return undefined
}

/** Finds a message that was processed after one sent later. Only a send that was acknowledged before the other began counts. */
function reorderedIn(
  { inputs }: EffectsHistory,
  view: View,
  read: Read,
  shown: ReadonlySet<number>,
): EffectFinding | undefined {
  let overtaker: Input | undefined
  for (const number of shown) {
    const input = inputs.get(number)
    if (input?.key !== view.key) continue
    if (overtaker !== undefined && input.outcome === 'ok' && (input.completion as number) < overtaker.invocation)
      return { name: 'reordered-effect', number, view, read, overtaker }
    if (overtaker === undefined || input.invocation > overtaker.invocation) overtaker = input
  }
  return undefined
}
