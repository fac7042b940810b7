/**
 * Describes disk faults and what a power loss dropped, as data that the runtimes share.
 *
 * A path is the one that the server sees, such as /var/lib/etcd/member/snap/db. In a glob, `*` also matches slashes. A glob
 * that does not begin with a slash matches the end of a path from any slash on, so `*.wal` and `wal/*`
 * match in every folder. Without a glob, a step acts on all files in the node's data folders.
 */
import type { CallError, ChangesCheck, FilePoint, LastCall } from './file-points.ts'

export const REAL_FILE_SYSTEMS = ['ext4', 'xfs'] as const
export type RealFileSystem = (typeof REAL_FILE_SYSTEMS)[number]

/** The sets of rules by which a power loss drops data. `posix` keeps only what POSIX promises, which is less than real ones keep. */
export const FILE_SYSTEMS = [...REAL_FILE_SYSTEMS, 'posix'] as const
export type FileSystemName = (typeof FILE_SYSTEMS)[number]

export const FILE_SYSTEM_TITLES: { readonly [name in FileSystemName]: string } = {
  ext4: 'ext4',
  xfs: 'XFS',
  posix: 'POSIX',
}

export const DISK_CALLS = ['sync', 'read', 'write'] as const
export type DiskCall = (typeof DISK_CALLS)[number]

type OnDisks = {
  readonly port: 'disk'
  readonly fault: number
  readonly nodes: readonly string[]
  readonly files?: string
}

/**
 * Every step is idempotent for its fault, works whether the server runs or not, and outlasts a restart and a power loss.
 * - `slow` makes each `call`, by default each sync, take `delayUs` longer. Among several faults the longest delay applies.
 * - `fail-sync` fails each node's next sync with EIO. As on Linux, a later sync does not make up for it.
 * - `fail-read` and `fail-write` fail every such call with EIO.
 * - With `sharePpm`, these four hit a random share of the calls, for as long as the fault lasts.
 * - `fill` fails every call that needs more space with ENOSPC.
 * - `lie` acknowledges syncs without persisting anything.
 * - `flip` damages durable data. The simulator damages the last `records` records. A runtime with real files flips that many bits in one
 *   file that is not empty, and `seed` chooses the file and the bits.
 * - `truncate` cuts `bytes` bytes, or as many as there are, from the end of one such file.
 * - `reset` ends this fault's share of all that. It repairs no damage, and starts no server that has exited: the run does that.
 * - `trap` and `release` serve the triggers of plans. On each of the nodes, the call at the point is held, and reported once to the
 *   watchers of `file` events, with its path as `text`. With `stopsDisk`, nothing else on that disk changes or becomes durable meanwhile.
 *   `release` removes the trap from these nodes and lets its held calls go on. A kill or a power loss must end a server whose call is
 *   held, and a call that was held `before` then never takes effect.
 * - `fail-call` answers the call that the trap holds with an error. A sync fails as with `fail-sync`.
 */
export type DiskStep =
  | (OnDisks & { readonly do: 'slow'; readonly delayUs: number; readonly call?: DiskCall; readonly sharePpm?: number })
  | (OnDisks & { readonly do: 'fail-sync' | 'fail-read' | 'fail-write'; readonly sharePpm?: number })
  | (OnDisks & { readonly do: 'fill' | 'lie' })
  | (OnDisks & { readonly do: 'flip'; readonly records: number; readonly seed?: number })
  | (OnDisks & { readonly do: 'truncate'; readonly bytes: number; readonly seed?: number })
  | { readonly port: 'disk'; readonly do: 'reset'; readonly fault: number }
  | (OnDisks & { readonly do: 'fail-call'; readonly trap: number; readonly error: CallError })
  | (Omit<FilePoint, 'glob'> & {
      readonly port: 'disk'
      readonly do: 'trap'
      readonly trap: number
      readonly nodes: readonly string[]
      readonly files: string
      readonly stopsDisk?: true
    })
  | { readonly port: 'disk'; readonly do: 'release'; readonly trap: number; readonly nodes: readonly string[] }

/**
 * A check that the fault with this number is active on each of the nodes, or has done its damage there. The result has a phrase for each
 * node, such as 'slower by 500 us', 'flipped 3 bits of /data/log' or 'nothing'. The check fails after the fault's `reset`.
 */
export type DiskCheck =
  | { readonly port: 'disk'; readonly fault: number; readonly nodes: readonly string[] }
  | ChangesCheck

/**
 * Ends the servers at once, and then drops what they had not synced, also on a node whose server was already dead. With real files all of
 * it is dropped, unless `tornSeed` is given: it then chooses a part of the unsynced data that survives. The simulator always draws that part.
 */
export type PowerStep = {
  readonly port: 'process'
  readonly do: 'power'
  readonly nodes: readonly string[]
  readonly fault?: number
  readonly tornSeed?: number
  /** These rules apply in place of those that the seed chose. The setting `file-system` takes precedence. */
  readonly rules?: RealFileSystem
}

/** What a power loss took from one file. Data that survived a torn write is not counted. */
export type DroppedFile = {
  readonly path: string
  /** The number of bytes by which the file became shorter. */
  readonly tailBytes: number
  /** The number of bytes whose in-place overwrite the power loss undid, as happens in a preallocated log file. */
  readonly overwrittenBytes: number
  /** The change that the power loss undid, if any: the file's creation, its removal, or the rename that gave it this path. */
  readonly undone?: 'create' | 'remove' | 'rename'
}

/** What one power loss dropped on one node. `files` is empty if everything had been synced. */
export type PowerLossOfNode = {
  /** The id of the fault that cut the power. */
  readonly fault?: number
  readonly node: string
  /** The file system whose rules applied. It is absent if the node has no data folder, and in the records of older releases. */
  readonly rules?: FileSystemName
  /** It is set if the user chose no file system, and the other real one would have left other names or bytes. */
  readonly rulesDiffer?: true
  readonly files: readonly DroppedFile[]
  /** The number of bytes lost by the files that `files` omits. It is absent if that list is complete. */
  readonly unlistedBytes?: number
  /** The reason why ordeal may have missed a call of sync, syncfs or sync_file_range that would have saved this data. */
  readonly unseenSyncs?: string
  /** The node's last calls on files, oldest first. */
  readonly lastCalls?: readonly LastCall[]
}

/** How many operations with values the clients got acknowledged, and the latest of those values. */
export type WrittenValues = { readonly count: number; readonly latest: readonly (string | number)[] }

/** A changed file that no power loss reaches, and that most likely has a node's data. */
export type MissedData = {
  readonly node: string
  readonly file: string
  /** The folder that has to become a volume. */
  readonly folder: string
  readonly place: 'layer' | 'tmpfs' | 'mount'
  /** Whether acknowledged values were found in the file. */
  readonly holdsWrites: boolean
}

/** What the servers have done on their disks, which shows whether the disk faults tested anything. */
export type DiskUse = {
  readonly folders: readonly string[]
  /** Whether any node has written or renamed a file in its data folders since the set-up. */
  readonly isWritten: boolean
  /** The nodes that lost power. It is set only if none of them wrote to its data folders, so that there was no data to lose. */
  readonly idleVictims?: readonly string[]
  /** This is set if the power losses did not reach the data of the nodes that they hit. */
  readonly missedData?: MissedData | undefined
  /** The number of file operations that each fault affected, over all nodes. Faults that intercept none are absent. */
  readonly hits: ReadonlyMap<number, number>
}

/** Returns why the simulator cannot perform the step, or undefined if it can. */
export function whySimulatorLacks(step: DiskStep): string | undefined {
  if (['trap', 'release', 'fail-call'].includes(step.do)) return 'the simulator cannot hold a call on a file'
  if (step.do === 'truncate') return 'the simulator damages whole records, and cannot cut a file short'
  if (['fail-read', 'fail-write', 'fill'].includes(step.do) || (step.do === 'slow' && (step.call ?? 'sync') !== 'sync'))
    return 'in the simulator, reads and writes take no time and cannot fail; only syncs do'
  return 'files' in step ? 'a disk fault in the simulator hits all files of a node' : undefined
}
