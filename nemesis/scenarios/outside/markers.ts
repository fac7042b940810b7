/** A marker is a written value too unusual to occur by chance, so searching the nodes' files shows which nodes the write reached. */
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { type FoundValue, holdersOf } from '../../../harness/core/found-value.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { NodeNames, Store } from './store.ts'

/** The marker values fit a signed 32-bit integer. `OLD` is committed first, and the write of `NEW` is the one under test. */
export const OLD = 1_470_258_369
export const NEW = 1_963_852_741
/** This value replaces `NEW`. */
export const LATER = 1_829_374_651
export const DECOY = 1_753_186_429
/** This value is committed before any fault. */
export const JOINED = 1_384_927_156
/** The values of an isolated leader's further writes count up from this one. */
export const TAIL = 1_655_443_297

/** The result of searching the nodes' files. If the search is inconclusive, `blind` gives the reason. */
export type FileSearch = { readonly found: readonly FoundValue[]; readonly blind?: string }

/**
 * Searches the nodes' files for the written values, for the report's next diagram. It is conclusive only if the committed value `OLD` is
 * found on the followers that acknowledged it. No client sent it to them, so files with it are Raft logs, not request logs.
 */
export function* search(store: Store, leader: string, followers: NodeNames): Step<FileSearch> {
  const { found: all, seen = '' } = yield* steps.find([OLD, NEW, DECOY])
  if (all === undefined) return { found: [], blind: seen }
  const old = all.filter(({ value }) => value === OLD)
  if (old.length === 0)
    return {
      found: [],
      blind: "a committed value is not in the nodes' files, so the log may be compressed, encrypted or only in memory",
    }
  const lacking = followers.filter((follower) => old.every(({ node }) => node !== follower))
  if (lacking.length > 0)
    return {
      found: [],
      blind: `a committed value was found in the files of ${listed(holdersOf(OLD, old))}, but not in those of ${listed(lacking)}, which should have stored it`,
    }
  const replicated = new Set(old.filter(({ node }) => followers.includes(node)).map(kindOf))
  const areNamedAlike = old.some((place) => place.node === leader && replicated.has(kindOf(place)))
  const unreplicated = old
    .map(kindOf)
    .filter((kind) => areNamedAlike && !replicated.has(kind) && /log|out|txt/i.test(kind))
  // `DECOY` went only to an isolated follower, so a file with it is a request log. If no other log remains, the store is leaderless.
  const withDecoy = all.filter(({ value, node }) => value === DECOY && node === followers.at(-1)).map(kindOf)
  const hasOtherKind = all.some(
    (place) => place.value === NEW && replicated.has(kindOf(place)) && !withDecoy.includes(kindOf(place)),
  )
  const requestLogs = [...unreplicated, ...(hasOtherKind ? withDecoy : [])]
  // A 32-bit test value can occur in a file by chance, so count only matches that are encoded like the committed value `OLD`.
  const isEncodedAlike = (place: FoundValue) => old.some(({ encoding }) => encoding === place.encoding)
  const found = all.filter(
    (place) => store.members.includes(place.node) && isEncodedAlike(place) && !requestLogs.includes(kindOf(place)),
  )
  store.mark(store.members, 'not found')
  store.mark(holdersOf(NEW, found), 'found')
  return { found }
}

/** Returns the file's base name without the node's name and hex digits, so that it is the same for all nodes and log segments. */
function kindOf({ file, node }: FoundValue): string {
  return (file.split('/').at(-1) ?? '').replaceAll(node, '').replace(/[\da-f]+/gi, '')
}
