/**
 * The control protocol of `ordeal-disk`, the file system that knows what was synced (helpers/disk/).
 * docs/internals/disk.md describes its model.
 *
 *     ordeal-disk --rules NAME... [--writeback-ms 30000] [--commit-ms N] [--drive-ms 100] STORE MOUNTPOINT
 *
 * The program runs as root, and needs /dev/fuse and CAP_SYS_ADMIN. It makes both folders if they are missing. One
 * program is one node's disk. Each data folder is a folder below MOUNTPOINT, and every path in this protocol is
 * relative to MOUNTPOINT and begins with a slash. So if /var/lib/x lives in MOUNTPOINT/var/lib/x, the paths are the
 * server's own.
 *
 * The disk starts empty, is filled through the mount, and ends with the program. STORE only lends the space, and serves
 * one start: a second program on it answers with an error, so that an empty disk never replaces a dead one unnoticed.
 * The program answers its first request once it has mounted. It unmounts and exits when stdin closes, or on SIGTERM.
 *
 * A request is the line `ID COMMAND NAME=VALUE...`. Its answer is one line of JSON that begins with `{"id":ID,`, and
 * has either `answer` or `error`. Answers may overtake each other.
 *
 * A power loss is: `cut`, kill the server, wait for its exit, `drop`. The kernel lets no process die while one of its
 * calls is held or delayed, so a kill without `cut` or `killing` waits for the end of the hold or the delay.
 */
import type { FileSystemName } from '../../../core/faults/disk-faults.ts'
import type {
  CallError,
  FileCall,
  LastCall,
  LaterCall,
  RankOnFile,
  SeenChanges,
} from '../../../core/faults/file-points.ts'

/** The server's container has this empty folder of the disk, through which the launcher passes on sync(), syncfs() and sync_file_range(). */
export const FOLDER_FOR_SYNCS = '/.ordeal-disk'

export type DiskOptions = {
  readonly store: string
  readonly mountpoint: string
  /** The disk works out what is durable under each of these rules, so that `drop` can choose. The first are the default. */
  readonly rules: readonly FileSystemName[]
  /** Data is written back by itself this long after its file became dirty. 0 means never. */
  readonly writebackMs?: number
  /** Directory changes and truncations become durable without a sync after this long, in place of the period of the rules. 0 means never. */
  readonly commitMs?: number
  /** A writeback that no call waits for takes this long, unless a sync ends it sooner. 0 means that only a sync does. */
  readonly driveMs?: number
}

export function diskCommandLine({ store, mountpoint, rules, writebackMs, commitMs, driveMs }: DiskOptions): string[] {
  return [
    'ordeal-disk',
    ...rules.flatMap((name) => ['--rules', name]),
    ...(writebackMs === undefined ? [] : ['--writeback-ms', String(writebackMs)]),
    ...(commitMs === undefined ? [] : ['--commit-ms', String(commitMs)]),
    ...(driveMs === undefined ? [] : ['--drive-ms', String(driveMs)]),
    store,
    mountpoint,
  ]
}

/** `sync` is fsync, fdatasync or msync of a file or a folder, the sync that ends a write with O_SYNC or O_DSYNC, or a call that the launcher passes on. */
export type FuseCall = 'read' | FileCall

/**
 * Limits a command to the files that match, as in a shell, except that `*` also matches slashes. A glob that does not
 * begin with a slash may match the end of a path from any slash on, as `*.wal` and `snap/db` do. A rename matches by
 * either name.
 */
type Files = { readonly glob?: string }

/** With `ppm`, a random share of these calls is hit. */
type Calls = Files & { readonly calls: readonly FuseCall[]; readonly ppm?: number }

/** A fault's id, chosen by the caller. Several commands may share it. The fault lasts until `reset`, even across a power loss. */
type Fault = { readonly fault: number }

type Nothing = Record<never, never>

/** Each command with its parameters and its answer. */
export type DiskCommands = {
  /** Makes everything durable, including dirty mapped pages, whatever faults are in force. */
  sync: { takes: Nothing; gives: Nothing }
  /**
   * Cuts the power: until the command `drop` restores it, nothing becomes durable, and syncs and already blocked calls
   * hang so that their caller can be killed. A signal, or a timeout of 5 s, ends the wait: a call that already took
   * effect returns its result, and any other fails with EINTR.
   */
  cut: { takes: Nothing; gives: Nothing }
  /**
   * Discards what is not durable under `rules`, and turns the power on. `tornSeed` simulates a power loss during writeback,
   * and chooses which pages and sizes survive, and whether the journal's open commit does.
   */
  drop: {
    takes: { readonly tornSeed?: number | undefined; readonly rules?: FileSystemName | undefined }
    gives: Dropped
  }
  /** Sets whether the server is being killed. While it is, any signal ends a blocked or delayed file call without further effect. */
  killing: { takes: { readonly now: boolean }; gives: Nothing }
  /** Makes each of these calls take `delayUs` longer. Among several faults the longest delay applies. */
  slow: { takes: Fault & Calls & { readonly delayUs: number }; gives: Nothing }
  /**
   * Fails the next `count` of these calls with EIO, or all of them without `count`. As on Linux, the pages of a failed
   * sync stay readable but never reach the disk, each open handle reports the failure once, and later syncs succeed.
   */
  fail: { takes: Fault & Calls & { readonly count?: number }; gives: Nothing }
  /** Makes syncs succeed without making anything durable. */
  lie: { takes: Fault & Files; gives: Nothing }
  /** Fails with ENOSPC whatever needs a new block. Overwriting and writing into preallocated space still work. */
  full: { takes: Fault; gives: Nothing }
  /**
   * Flips `bits` bits (1 by default) in the durable part of one file, in pages that are not all zeros. With `lastBytes`,
   * they lie within that many bytes of the end of its data. A running server may go on reading its cached pages.
   */
  flip: { takes: Damaging & { readonly bits?: number; readonly lastBytes?: number }; gives: Damaged }
  /** Cuts one file short by `bytes`, or by a seeded amount, counted from the end of its data without trailing zeros. */
  shorten: { takes: Damaging & { readonly bytes?: number }; gives: Damaged }
  /** Ends the given disk fault, or all faults, and releases the calls that are being delayed. Damaged data stays damaged. */
  reset: { takes: Partial<Fault>; gives: Nothing }
  stats: { takes: Nothing; gives: DiskStats }
  /**
   * Sets a trigger, which fires once, at the `nth` matching call from now (1 by default). With `hold`, that call does not
   * return until `release`, a power loss or the end of `holdMs` (10 s by default). It is held `before` or `after` it
   * takes effect. `FilePoint` explains `to`, `isKind`, `later` and `of`. With `stopsDisk`, all other calls but reads wait as long as the
   * held one, and no timer makes anything durable.
   */
  watch: {
    takes: Files & {
      readonly trigger: number
      readonly call: FuseCall
      readonly to?: string | undefined
      readonly isKind?: boolean | undefined
      readonly later?: LaterCall | undefined
      readonly of?: string | undefined
      readonly nth?: number | undefined
      readonly stopsDisk?: boolean | undefined
      readonly hold?: 'before' | 'after'
      readonly holdMs?: number
    }
    gives: Nothing
  }
  /** Fails the call that the trigger holds `before` its effect. `failed` is missing if it holds none. */
  'fail-held': {
    takes: Fault & { readonly trigger: number; readonly error: CallError }
    gives: { readonly failed?: { readonly call: FileCall; readonly path: string } }
  }
  /** Lists the successful calls since the start, by the kind of their path. */
  changes: { takes: Nothing; gives: SeenChanges }
  /** Answers as soon as the trigger has fired or is released, or after `timeoutMs`, which is at most 15,000. */
  wait: { takes: { readonly trigger: number; readonly timeoutMs: number }; gives: TriggerState }
  /** Removes the trigger, and resumes the file system call that it blocks, unless the power is cut. */
  release: { takes: { readonly trigger: number }; gives: Nothing }
}

/** The seed picks the file to damage among the matching files with durable data. `newest` picks the last written file instead. */
type Damaging = Files & { readonly seed: number; readonly newest?: boolean }

/** `damage` is missing if no matching file has durable data. */
export type Damaged = {
  readonly damage?: {
    readonly path: string
    /** The size of the file before the damage. */
    readonly size: number
    /** The bytes in which a bit was flipped, or the one offset at which the file now ends. */
    readonly offsets: readonly number[]
  }
}

export type Dropped = {
  readonly rules: FileSystemName
  /** Whether other rules of this disk would have left other names or bytes. For a torn loss, any unsynced append counts as such. */
  readonly rulesDiffer: boolean
  /** The sum of `bytes` over all files, listed or not. */
  readonly bytes: number
  readonly fileCount: number
  readonly nameCount: number
  /** The files that lost data, at most 50, with the largest loss first. */
  readonly files: readonly DroppedData[]
  /** The undone creations, removals and renames, at most 50. The contents of an undone folder are not listed separately. */
  readonly names: readonly UndoneName[]
  /** The last 20 to 100 calls since the previous power loss, oldest first. Reads are left out. */
  readonly lastCalls: readonly LastCall[]
}

export type DroppedData = {
  /** The file's path when the power failed or, if the file had been deleted, the path that the power loss restored. */
  readonly path: string
  /** The sum of `tailBytes` and `overwrittenBytes`. It is 0 if only a truncation was undone. */
  readonly bytes: number
  /** The number of bytes lost from the end of the file. A file that no longer exists lost its whole size. */
  readonly tailBytes: number
  /** The number of bytes that reverted to their earlier content, which is zeros in a preallocated file. */
  readonly overwrittenBytes: number
  /** The offset of the first byte that changed. */
  readonly offset: number
  readonly sizeBefore: number
  readonly sizeAfter: number
  /** Whether a part of the file's unsynced data survived. */
  readonly isTorn: boolean
  /** This flag is set if the file no longer exists, because its name or that of a folder above it was not durable. */
  readonly isGone?: true
}

/** After an undone `create`, `path` is gone. After a `remove`, it is back. After a `rename`, it is called `from` again. */
export type UndoneName =
  | { readonly undone: 'create' | 'remove'; readonly path: string }
  | { readonly undone: 'rename'; readonly path: string; readonly from: string }

export type DiskStats = {
  /** The number of file system calls of each kind since the start. Reads served from the kernel's cache are not counted. */
  readonly calls: { readonly [call in FuseCall]: number }
  /** The amount of data that is not yet durable. The bytes are counted in whole pages. */
  readonly unsynced: { readonly files: number; readonly bytes: number; readonly names: number }
  readonly isCut: boolean
  readonly drops: number
  readonly launcher: LauncherReport
  /** Whether a file that had changed since the last command `sync` has been read after a power loss. */
  readonly hasReadBack: boolean
  /** Every fault since the start, including those that were reset. */
  readonly faults: readonly FaultStats[]
}

/** What the launchers in the server's container have reported so far. */
export type LauncherReport = {
  /** Whether a launcher has begun to pass on sync(), syncfs() and sync_file_range(). */
  readonly isWatching: boolean
  /** The reason why a launcher has missed some of these calls, or may have. */
  readonly whyUnseen?: string
  /** Whether the server does blocking work through io_uring, which may include sync_file_range. */
  readonly usesRing: boolean
}

/** The numbers count the calls that the fault has affected. `refused` counts ENOSPC, and `failed` counts EIO. */
export type FaultStats = Fault & {
  readonly isSet: boolean
  readonly delayed: number
  readonly failed: number
  readonly lied: number
  readonly refused: number
}

export function callsHit({ delayed, failed, lied, refused }: FaultStats): number {
  return delayed + failed + lied + refused
}

export type TriggerState = {
  /** The number of matching calls so far. */
  readonly seen: number
  /** The call that fired the trigger. For a rename, `path` is the new name. */
  readonly fired?: { readonly path: string; readonly isHeld: boolean; readonly rank?: RankOnFile }
}

export function requestLine(id: number, command: keyof DiskCommands, parameters: object): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined)
  return [id, command, ...given.map(([name, value]) => `${name}=${encodeURI(String(value))}`)].join(' ')
}
