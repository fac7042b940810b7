/**
 * Stores evidence from inside the nodes in a run's folder, after the last client is closed, and reads it back for
 * judging.
 *
 *     evidence/NODE/          a copy of the node's Raft log, or the log events of a simulated node
 *     evidence/NODE/copies/   the copies that a script took while it ran, each in a folder of its name
 *     evidence/about.json     { atRest, problems: { NODE: why its log could not be copied }, stateHashes }
 *     evidence/trace.json     the messages between the nodes that a proxy saw, timed from the run's start
 *     packages.txt            the names and versions of the packages in the images
 */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { RaftLogReader } from '../../contracts/raft-log-reader.ts'
import type { CopyLogs } from '../../contracts/script-runtime.ts'
import { until } from '../../contracts/until.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import type { Json } from '../../core/json.ts'
import { EVENTS_MAX, type MemberLog, type RaftEvidence, type StateHash } from '../../core/raft/evidence.ts'
import type { LogPlace, RaftLogEvent } from '../../core/raft/log.ts'
import type { Trace } from '../../core/raft/message.ts'
import { writeRaftLog } from './raft-log.ts'
import { sharingRequests } from './shared-requests.ts'
import type { RunStore } from './store.ts'

const FOLDER = 'evidence'
const ABOUT = join(FOLDER, 'about.json')
const TRACE = join(FOLDER, 'trace.json')
const PACKAGES = 'packages.txt'

const TOO_MANY = `more than ${EVENTS_MAX} events in all logs`

type About = {
  readonly atRest: boolean
  readonly problems: { readonly [node: string]: string }
  readonly stateHashes?: readonly StateHash[]
}

/**
 * Asks the nodes for their states, kills them, and copies their logs into the run's folder. The clients must be closed, so that
 * no request can still reach the cluster. `startNs` is the run's start on the machine's monotonic clock. Returns a line
 * for each piece of evidence that it could not collect, instead of throwing.
 */
export async function collectEvidence(
  cluster: AsyncCluster,
  store: RunStore,
  startNs: number,
): Promise<readonly string[]> {
  const leftOut: string[] = []
  const orNothing = async <Value>(what: string, ask: (() => Promise<Value>) | undefined): Promise<Value | undefined> =>
    ask?.().catch((error: unknown) => {
      leftOut.push(`${what}: ${error instanceof Error ? error.message : String(error)}`)
      return undefined
    })
  // Evidence that is missing is stored as missing, so that the checkers that need it say that they were skipped.
  const stateHashes = (await orNothing('digests of states', () => hashesAtRest(cluster))) ?? (cluster.stateHashes && [])
  const trace = await orNothing('trace of messages', cluster.messages?.trace.bind(cluster.messages))
  const packages = await orNothing('list of packages', cluster.packages?.bind(cluster))
  if (packages !== undefined) store.writeText(PACKAGES, packages)
  const { saveRaftLogs } = cluster
  const problems = await orNothing(
    'Raft logs',
    saveRaftLogs === undefined ? undefined : () => saveRaftLogs.call(cluster, store.path(FOLDER)),
  )
  if (trace !== undefined) store.writeText(TRACE, JSON.stringify(since(trace, startNs)))
  if (saveRaftLogs === undefined && stateHashes === undefined) return leftOut
  const about: About = {
    atRest: problems !== undefined,
    problems: problems ?? Object.fromEntries(cluster.nodes.map((node) => [node, 'it was not copied'])),
    ...(stateHashes === undefined ? {} : { stateHashes }),
  }
  store.writeJson(ABOUT, about as unknown as Json)
  return [...leftOut, ...Object.entries(problems ?? {}).map(([node, why]) => `Raft log of ${node}: ${why}`)]
}

/** Nodes that are still applying entries get this long. */
const REST_MS = 5_000
const REVISION_LOOKS = 4

/**
 * Returns the nodes' state hashes once all nodes answer and have applied the same index, or undefined if that never
 * happens. If their revisions differ, it asks again a few times, in case a write arrived in between.
 */
async function hashesAtRest(cluster: AsyncCluster): Promise<readonly StateHash[] | undefined> {
  if (cluster.stateHashes === undefined) return undefined
  let hashes: readonly StateHash[] | undefined
  let looks = 0
  await until({ withinMs: REST_MS }, async () => {
    const statuses = (await cluster.status?.()) ?? []
    const applied = new Set(statuses.map(({ appliedIndex }) => appliedIndex))
    if (statuses.length !== (cluster.probe ?? cluster).nodes.length || applied.size !== 1) return false
    hashes = await cluster.stateHashes?.()
    const revisions = new Set(hashes?.map(({ latestRevision }) => latestRevision))
    return revisions.size === 1 || ++looks >= REVISION_LOOKS
  })
  return hashes
}

function since(trace: Trace, startNs: number): Trace {
  return { ...trace, records: trace.records.map((record) => ({ ...record, timeNs: record.timeNs - startNs })) }
}

/**
 * Stores a simulated cluster's Raft logs (as events, see raft-log.ts), messages and state hashes where a real cluster's would go.
 */
export function storeEvidence({ members, trace, stateHashes, atRest }: RaftEvidence, store: RunStore): void {
  for (const { node, events } of members) writeRaftLog(store, join(FOLDER, node), events)
  if (trace !== undefined) store.writeText(TRACE, JSON.stringify(trace))
  const problems = members.flatMap(({ node, problem }) => (problem === undefined ? [] : [[node, problem] as const]))
  const about: About = {
    atRest,
    problems: Object.fromEntries(problems),
    ...(stateHashes === undefined ? {} : { stateHashes }),
  }
  store.writeJson(ABOUT, about as unknown as Json)
}

/** The system-specific functions that decode a node's stored Raft log, and say how a client's write appears in it. */
export type EvidenceReader = Pick<RaftLogReader, 'read' | 'logged' | 'logs'>

/**
 * Reads a run's evidence, or returns undefined if it has none. A corrupt log is reported as a problem, not thrown. On a
 * system with many logs, the result has the members of `log`, or no members if no log is named.
 */
export function readEvidence(
  directory: string,
  nodes: readonly string[],
  reader: EvidenceReader,
  log?: string,
  eventsMax = EVENTS_MAX,
): RaftEvidence | undefined {
  if (!existsSync(join(directory, ABOUT))) return undefined
  const about = JSON.parse(readFileSync(join(directory, ABOUT), 'utf8')) as About
  let room = eventsMax
  const share = sharingRequests()
  const members = (reader.logs !== undefined && log === undefined ? [] : nodes).map((node): MemberLog => {
    const problem = about.problems[node]
    if (problem !== undefined) return { node, events: [], problem }
    const member = readMember(node, () => reader.read(join(directory, FOLDER, node), log), room)
    room = log === undefined ? room - member.events.length : roomAfter(room, member)
    return share(member)
  })
  const trace = existsSync(join(directory, TRACE))
    ? (JSON.parse(readFileSync(join(directory, TRACE), 'utf8')) as Trace)
    : undefined
  return {
    members,
    ...(trace === undefined ? {} : { trace }),
    ...(about.stateHashes === undefined ? {} : { stateHashes: about.stateHashes }),
    atRest: about.atRest,
  }
}

/** Reads every log of a system that has many, or returns undefined for any other system. */
export function readEveryLog(
  directory: string,
  nodes: readonly string[],
  reader: EvidenceReader,
): ReadonlyMap<string, RaftEvidence> | undefined {
  if (reader.logs === undefined) return undefined
  const folders = nodes.map((node) => join(directory, FOLDER, node)).filter((folder) => existsSync(folder))
  const logs = new Map<string, RaftEvidence>()
  let room = EVENTS_MAX
  for (const name of new Set(folders.flatMap((folder) => logsIn(folder, reader).names))) {
    const log = readEvidence(directory, nodes, reader, name, room)
    if (log === undefined) continue
    room = log.members.reduce(roomAfter, room)
    logs.set(name, log)
  }
  return logs
}

/** Returns the read error that explains why no Raft log was found, or undefined if the broker has none, as with classic queues. */
export function whyNoLogs(directory: string, nodes: readonly string[], reader: EvidenceReader): string | undefined {
  const { problems } = JSON.parse(readFileSync(join(directory, ABOUT), 'utf8')) as About
  const [why] = nodes.flatMap((node) => {
    const folder = join(directory, FOLDER, node)
    const problem = problems[node] ?? (existsSync(folder) ? logsIn(folder, reader).problem : undefined)
    return problem === undefined ? [] : `the files of ${node} could not be read: ${problem}`
  })
  return why
}

/** If a node's folder cannot be listed, it contributes no log names. The problem is reported when a log is read from that folder. */
function logsIn(
  folder: string,
  reader: EvidenceReader,
): { readonly names: readonly string[]; readonly problem?: string } {
  try {
    return { names: reader.logs?.(folder) ?? [] }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    return { names: [], problem: error.message }
  }
}

/** Returns how many more events may be read. After an overflow that is 0, so that a broker's other logs are not decoded in vain. */
function roomAfter(room: number, { events, problem }: MemberLog): number {
  return problem === TOO_MANY ? 0 : room - events.length
}

/** Returns the function with which a script copies the nodes' logs, or undefined if the cluster's logs cannot be copied or read. */
export function logCopier(
  cluster: AsyncCluster,
  store: RunStore,
  reader: EvidenceReader | undefined,
): CopyLogs | undefined {
  if (cluster.copyRaftLog === undefined || reader === undefined) return undefined
  return ({ name, log, nodes }) =>
    Promise.all(
      nodes.map(async (node): Promise<MemberLog> => {
        if (!cluster.nodes.includes(node)) return { node, events: [], problem: 'the cluster has no such node' }
        const folder = store.path(join(FOLDER, node, folderOfCopy(name)))
        const remove = () => rmSync(folder, { recursive: true, force: true })
        remove()
        try {
          await cluster.copyRaftLog?.(node, folder)
        } catch (error) {
          // Half a copy would look like a log that lacks entries.
          remove()
          return { node, events: [], problem: messageOf(error) }
        }
        return readCopyOf(store.directory, node, reader, name, log)
      }),
    )
}

/** Reads one log from the copy that a script took under this name. Nodes that were not copied are left out. */
export function readCopy(
  directory: string,
  nodes: readonly string[],
  reader: EvidenceReader,
  name: string,
  log: string,
): RaftEvidence {
  const copied = nodes.filter((node) => existsSync(join(directory, FOLDER, node, folderOfCopy(name))))
  return { members: copied.map((node) => readCopyOf(directory, node, reader, name, log)), atRest: false }
}

function folderOfCopy(name: string): string {
  return `copies/${name.replaceAll(/[^\w-]|^$/g, '-')}`
}

/** Reads a copy of a log taken mid-run. File paths in the result are relative to the node's folder, as for the copy taken at the end. */
function readCopyOf(directory: string, node: string, reader: EvidenceReader, name: string, log: string): MemberLog {
  const folder = folderOfCopy(name)
  const within = ({ file, offset }: LogPlace): LogPlace => ({ file: `${folder}/${file}`, offset })
  const member = readMember(node, () => reader.read(join(directory, FOLDER, node, folder), log), EVENTS_MAX)
  const events = member.events.map((event) => ({
    ...event,
    place: within(event.place),
    ...(event.type === 'truncation' && { oldPlace: within(event.oldPlace) }),
  }))
  return { ...member, events }
}

function readMember(node: string, read: () => Iterable<RaftLogEvent>, room: number): MemberLog {
  if (room <= 0) return { node, events: [], problem: TOO_MANY }
  const events: RaftLogEvent[] = []
  try {
    for (const event of read()) {
      if (events.length >= room) return { node, events: [], problem: TOO_MANY }
      events.push(event)
    }
    return { node, events }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    return { node, events: [], problem: error.message }
  }
}
