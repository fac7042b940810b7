/**
 * Finds a queue's member in a copy of a node's files, and what Ra stores about it outside its log:
 *
 *     NUMBER.wal                the latest entries of all members
 *     names.dets                { name, uid } for each member that a start will recover
 *     meta.dets                 { uid, term, vote, applied index }
 *     UID/config                the member's configuration as text, which names its queue
 *     UID/NUMBER.segment        its earlier entries
 *     UID/snapshots/TERM_INDEX  its latest snapshot, with both numbers in hexadecimal
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { HardState, LogIdentity, LogPlace, LogSnapshot } from '../../../harness/core/raft/log.ts'
import { decodeTerm, NotATerm, partsOf, type Term } from './erlang-term.ts'

export const COPIED = /^(\d+\.wal|(names|meta)\.dets|[^/]+\/(config|\d+\.segment|snapshots\/[^/]+\/snapshot\.dat))$/

export type RaMember = {
  readonly queue: string
  readonly uid: string
  /** The segments and then the WALs, which is the order of writing. Their paths are relative to the copy. */
  readonly files: readonly string[]
  /** The member's identity, once names.dets lists it. A node that is killed before then forgets the member's log. */
  readonly identity: LogIdentity | undefined
  readonly state: HardState | undefined
  readonly snapshot: LogSnapshot | undefined
  readonly createdMs: number
}

/** Returns one member for each quorum queue of the default virtual host. */
export function membersIn(directory: string): readonly RaMember[] {
  // RabbitMQ 4.0 gives a forgotten member a new uid, and may leave the old folder behind.
  const rank = ({ identity }: RaMember) => (identity === undefined ? 0 : 1)
  const all = foldersIn(directory).toSorted((a, b) => rank(a) - rank(b) || a.createdMs - b.createdMs)
  return [...new Map(all.map((member) => [member.queue, member])).values()]
}

function foldersIn(directory: string): readonly RaMember[] {
  const list = (path: string) => (existsSync(join(directory, path)) ? readdirSync(join(directory, path)).sort() : [])
  const top = readdirSync(directory).sort()
  const names = rowsOf(directory, 'names.dets')
  const states = rowsOf(directory, 'meta.dets')
  return top.flatMap((uid) => {
    const path = join(directory, uid, 'config')
    const config = existsSync(path) ? readFileSync(path, 'utf8') : ''
    const [, queue] = /\bid =>\s*\{'%2F_([^']+)'/.exec(config) ?? /"queue '(.+)' in vhost/.exec(config) ?? []
    if (queue === undefined) return []
    const place = names.find(({ row }) => String(row[1]) === uid)?.place
    const segments = list(uid).flatMap((name) => (name.endsWith('.segment') ? [`${uid}/${name}`] : []))
    return {
      queue,
      uid,
      files: [...segments, ...top.filter((name) => name.endsWith('.wal'))],
      identity: place && { type: 'identity', member: uid, cluster: queue, place },
      state: stateOf(states.filter(({ row }) => String(row[0]) === uid)),
      snapshot: snapshotOf(`${uid}/snapshots`, list(`${uid}/snapshots`)),
      createdMs: Number(/\bcreated =>\s*(\d+)/.exec(config)?.[1] ?? 0),
    }
  })
}

/** No file has the commit index. The applied index stands in for it: it is never larger, and is written some seconds late. */
function stateOf(rows: readonly Row[]): HardState | undefined {
  const number = (term: Term | undefined) => (typeof term === 'number' ? term : 0)
  const states = rows.map(
    ({ row, place }): HardState => ({ type: 'hard-state', term: number(row[1]), commit: number(row[3]), place }),
  )
  // A node that is killed while it moves a row of its dets table may leave two copies, so the newest state is taken.
  return states.sort((a, b) => a.term - b.term || a.commit - b.commit).at(-1)
}

function snapshotOf(folder: string, names: readonly string[]): LogSnapshot | undefined {
  const name = names.findLast((each) => /^[0-9A-F]{16}_[0-9A-F]{16}$/.test(each))
  if (name === undefined) return undefined
  const [term = 0, index = 0] = name.split('_').map((digits) => Number.parseInt(digits, 16))
  return { type: 'snapshot', index, term, place: { file: `${folder}/${name}/snapshot.dat`, offset: 0 } }
}

type Row = { readonly row: readonly Term[]; readonly place: LogPlace }

const ACTIVE = Buffer.from('12345678', 'hex')

/**
 * Returns the rows of an Erlang disk table. It looks for them as the repair after a crash does, without the table's index.
 * A slot in use has its size (4 bytes), the mark ACTIVE, and each row after the row's size (4) (dets_v9.erl).
 */
function rowsOf(directory: string, file: string): readonly Row[] {
  if (!existsSync(join(directory, file))) return []
  const bytes = readFileSync(join(directory, file))
  const rows: Row[] = []
  for (let mark = bytes.indexOf(ACTIVE, 4); mark >= 0; mark = bytes.indexOf(ACTIVE, mark + 4)) {
    const end = Math.min(mark - 4 + bytes.readUInt32BE(mark - 4), bytes.length)
    for (let offset = mark + 4; offset + 4 < end; offset += bytes.readUInt32BE(offset)) {
      const row = rowAt(bytes.subarray(offset + 4, offset + bytes.readUInt32BE(offset)))
      if (row === undefined) break
      rows.push({ row, place: { file, offset } })
    }
  }
  return rows
}

function rowAt(bytes: Buffer): readonly Term[] | undefined {
  try {
    return partsOf(decodeTerm(bytes))
  } catch (error) {
    if (error instanceof NotATerm) return undefined // The bytes of the mark may also occur within a row.
    throw error
  }
}
