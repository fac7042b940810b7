/**
 * Proves a loss in a store with one counter of revisions for all keys, such as etcd. The proof holds even if the lost write's own key
 * was later written at a higher revision, after which that key shows no more than stale reads.
 */

import { IntegerMap } from '../../harness/core/history/columns.ts'
import { type History, OP_TYPES, valueAt } from '../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { acknowledgedBy, observedBy } from '../register-values.ts'
import type { Acknowledged } from './sweep.ts'

/** A revision that a write got, or that a read or a refused compare-and-set saw. */
type Version = Acknowledged & { readonly key: string | undefined; readonly isWrite: boolean }

const NOBODY = -1

/** If one of the two revisions was only seen, the lost write may be one that was never acknowledged, so the name claims less. */
export function lossAcrossKeys(history: History): readonly KnownAnomaly[] {
  const any = firstConflict(history, true)
  if (any === undefined) return []
  const ofWrites = firstConflict(history, false)
  const both = ofWrites ?? any
  const text = both.map((version) => versionText(history, version)).join(', and then ')
  return [
    {
      name: ofWrites ? 'lost-write' : 'revision-conflict',
      sentence: `${text}. All keys share one counter, so one of the two writes is lost`,
      ops: opsOf(
        history,
        both.map(({ invocation }) => invocation),
      ),
    },
  ]
}

/** Finds two versions that no single log can hold: they share a revision, or the one that was written later has the lower revision. */
function firstConflict(history: History, includesSeen: boolean): readonly Version[] | undefined {
  /** For each revision, the index of an op that reported it. A long history has too many revisions for an object each. */
  const reporters = new IntegerMap(NOBODY)
  const newestAtCall = new Map<number, Version | undefined>()
  let newest: Version | undefined
  const { process, type, key } = history.columns
  for (let index = 0; index < history.length; index++) {
    const outcome = OP_TYPES[type[index] as number]
    if (outcome === 'invoke') newestAtCall.set(process[index] as number, newest)
    const version = outcome === 'ok' ? versionAt(history, index) : undefined
    if (version === undefined || !(version.isWrite || includesSeen)) continue
    const { revision, isWrite } = version
    const before = newestAtCall.get(process[index] as number)
    if (isWrite && before !== undefined && before.revision > revision) return [before, version]
    const reporter = reporters.get(revision)
    const mayConflict = reporter !== NOBODY && (isWrite || key[reporter] !== key[index])
    const rival = mayConflict ? versionAt(history, reporter) : undefined
    if (rival !== undefined && (rival.key !== version.key || rival.isWrite)) return [rival, version]
    if (isWrite || reporter === NOBODY) reporters.set(revision, index)
    if (revision > (newest?.revision ?? 0)) newest = version
  }
  return undefined
}

/** Pairs the invocations of acknowledged writes that got the same revision, the earlier one first. Each pair proves one loss. */
export function writesSharingRevisions(
  history: History,
  except: ReadonlySet<number>,
): readonly (readonly [number, number])[] {
  const writers = new IntegerMap(NOBODY)
  const pairs: [number, number][] = []
  for (let index = 0; index < history.length; index++) {
    const version = OP_TYPES[history.columns.type[index] as number] === 'ok' ? versionAt(history, index) : undefined
    if (!version?.isWrite || except.has(version.invocation)) continue
    const rival = writers.get(version.revision)
    if (rival !== NOBODY) pairs.push([rival, version.invocation])
    writers.set(version.revision, version.invocation)
  }
  return pairs
}

function versionAt({ columns }: History, index: number): Version | undefined {
  const { pair, f, functions, key, keys, value } = columns
  const [name, answer = null] = [functions[f[index] as number] as string, valueAt(value, index)]
  const made = acknowledgedBy(name, answer)
  const revision = made ?? observedBy(name, answer)?.[0]
  if (revision === undefined || revision === 0) return undefined
  return { revision, isWrite: made !== undefined, key: keys[key[index] as number], invocation: pair[index] as number }
}

function versionText(history: History, { key, invocation, revision, isWrite }: Version): string {
  const who = whoWhen(history, invocation)
  return isWrite
    ? `a write of key '${key}' by ${who} got revision ${revision}`
    : `${who} saw a write of key '${key}' at revision ${revision}`
}
