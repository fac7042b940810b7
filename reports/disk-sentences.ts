/** Describes what power losses dropped and which nodes stayed down, in the same words for the terminal and the page. */

import { promisedName } from '../harness/core/faults/conduct.ts'
import {
  type DroppedFile,
  FILE_SYSTEM_TITLES,
  FILE_SYSTEMS,
  type PowerLossOfNode,
} from '../harness/core/faults/disk-faults.ts'
import { beyondRaft, losesData } from '../harness/core/faults/mishaps.ts'
import { plainFault } from '../harness/core/plain-words.ts'
import type { DownNode } from '../harness/core/results/disk-record.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { counted, listed, seconds } from './format.ts'
import { givenUpBySteps } from './given-up.ts'
import type { Row } from './labelled-rows.ts'
import { tellingLine } from './server-log.ts'
import { clipped } from './visible.ts'

const UNITS = ['kB', 'MB', 'GB'] as const
const UNDONE = { create: 'the creation of', remove: 'the removal of', rename: 'the rename to' } as const

/** Formats a size such as '512 B', '4.1 kB' or '41 kB'. */
export function bytes(size: number): string {
  if (size < 1000) return `${size} B`
  const power = Math.min(UNITS.length, Math.floor(Math.log10(Number(size.toPrecision(3))) / 3))
  const scaled = size / 1000 ** power
  return `${scaled < 9.95 ? scaled.toFixed(1) : scaled.toFixed(0)} ${UNITS[power - 1]}`
}

function bytesOf({ tailBytes, overwrittenBytes }: DroppedFile): number {
  return tailBytes + overwrittenBytes
}

/** The nodes on which a power loss damaged the same file in the same way. `what` is a text such as 'the last 41 kB of wal/0.wal'. */
export type SharedLoss = { readonly nodes: readonly string[]; readonly what: string }

/** Groups the files that one power loss damaged. Lost data sorts before undone directory changes, then by nodes affected, then by size. */
export function sharedLosses(losses: readonly PowerLossOfNode[]): readonly SharedLoss[] {
  const all = losses.flatMap(({ node, files }) => files.map((file) => ({ ...file, node, size: bytesOf(file) })))
  const groups = [
    ...Map.groupBy(all, ({ path, size, undone }) => `${(size > 0 && undone !== 'create') || undone} ${path}`).values(),
  ]
  const paths = [...new Set(all.map(({ path }) => path))]
  const total = (group: typeof all): number => group.reduce((sum, { size }) => sum + size, 0)
  return groups
    .sort((a, b) => Math.sign(total(b)) - Math.sign(total(a)) || b.length - a.length || total(b) - total(a))
    .map((group) => ({
      nodes: [...new Set(group.map(({ node }) => node))].sort(byNumber),
      what: lossText(group, paths),
    }))
}

export function byNumber(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true })
}

/** Returns the last two parts of the path, or as many more as tell it from the others. */
export function shortName(path: string, paths: readonly string[]): string {
  const parts = path.split('/').filter(Boolean)
  const endings = parts.map((_, i) => parts.slice(-2 - i).join('/'))
  return endings.find((ending) => !paths.some((other) => other !== path && other.endsWith(`/${ending}`))) ?? path
}

function lossText(files: readonly DroppedFile[], paths: readonly string[]): string {
  const [{ path, undone }] = files as readonly [DroppedFile]
  const name = clipped(shortName(path, paths), 60)
  const sizes = files.map(bytesOf)
  // A file that never got a durable name loses all its bytes, also those that were synced or only preallocated.
  if (undone === 'create' || Math.max(...sizes) === 0)
    return `${undone === undefined ? 'a change to' : UNDONE[undone]} ${name}`
  const range = [...new Set([Math.min(...sizes), Math.max(...sizes)].map(bytes))]
    .join(' to ')
    .replace(/ (\w+)( to \S+ \1)$/, '$2')
  return `${files.every(({ overwrittenBytes }) => overwrittenBytes === 0) ? 'the last ' : ''}${range} of ${name}`
}

/** Returns a text such as 'the rules of XFS'. It is empty in the simulator, and for the records of older releases. */
function rulesText(losses: readonly PowerLossOfNode[]): string {
  const used = FILE_SYSTEMS.filter((name) => losses.some(({ rules }) => rules === name))
  return used.length === 0 ? '' : `the rules of ${listed(used.map((name) => FILE_SYSTEM_TITLES[name]))}`
}

/** Returns a text such as 'power loss dropped 1.2 MB in 3 files; 1 restart after n2 exited under a disk fault'. */
export function diskTotals({ disks }: RunRecord): string {
  const { powerLosses = [], exits = [] } = disks ?? {}
  const files = powerLosses.flatMap((loss) => loss.files)
  const unlisted = powerLosses.flatMap(({ unlistedBytes }) => unlistedBytes ?? [])
  const size = [...files.map(bytesOf), ...unlisted].reduce((sum, each) => sum + each, 0)
  const paths = `${unlisted.length > 0 ? 'at least ' : ''}${counted(new Set(files.map(({ path }) => path)).size, 'file')}`
  const dropped = files.length === 0 ? 'nothing' : size === 0 ? `changes to ${paths}` : `${bytes(size)} in ${paths}`
  const rules = rulesText(powerLosses)
  const exited = listed([...new Set(exits.map(({ node }) => node))].sort(byNumber))
  return [
    ...(powerLosses.length === 0 ? [] : [`power loss dropped ${dropped}${rules && `, by ${rules}`}`]),
    ...(exits.length === 0 ? [] : [`${counted(exits.length, 'restart')} after ${exited} exited under a disk fault`]),
  ].join('; ')
}

/** Returns a sentence such as 'n2 did not recover after the faults ended (dead, exit code 2). Its last disk fault was ...'. */
export function downSentence({ faults, ownFamilies }: RunRecord, { node, state }: DownNode): string {
  const hits = faults.filter(
    ({ type, nodes, phases }) =>
      (DISK_FAMILIES.includes(promisedName(type, ownFamilies)) || losesData(type, ownFamilies)) &&
      nodes.includes(node) &&
      phases.applied !== undefined,
  )
  const lastOfKinds = [...new Map(hits.map((fault) => [fault.type, fault])).values()]
  const texts = lastOfKinds.map(({ type, phases }) => `${plainFault(type)} at ${seconds(phases.applied ?? 0, 1)}`)
  const before =
    texts.length === 0
      ? ''
      : ` Its last disk ${texts.length === 1 ? 'fault was' : 'faults of each kind were'} ${listed(texts)}.`
  return `${clipped(node, 40)} did not recover after the faults ended (${clipped(state, 120)}).${before}`
}

/** Says that Raft's guarantees do not apply if a fault wiped or restored a node's data. `families` limits which faults count. */
export function lostDataSentence({ faults, ownFamilies }: RunRecord, families?: readonly string[]): string | undefined {
  const types = faults.flatMap(({ type, phases }) => (phases.verified === undefined ? [] : type))
  return beyondRaft(
    types.filter((type) => families?.includes(type) !== false),
    ownFamilies,
  )
}

export const DISK_FAMILIES: readonly string[] = ['bit-flip', 'lying-disk', 'power', 'full-disk', 'disk', 'fail-call']

/** Returns the terminal's rows on disk faults: their totals (or only the rules, if the run is invalid) and the nodes that stayed down. */
export function diskRows(record: RunRecord): readonly Row[] {
  const [first, ...others] = record.disks?.down ?? []
  const rules = rulesText(record.disks?.powerLosses ?? [])
  // An invalid run has its own rows on what was dropped. For a fault at a call on a file, they also name the rules.
  const namesRules = rules !== '' && record.faults.every(({ heldCall }) => heldCall === undefined)
  const totals = record.verdict !== 'invalid' ? diskTotals(record) : namesRules ? `power loss followed ${rules}` : ''
  const rows: Row[] = totals === '' ? [] : [{ label: 'disks', text: totals, isOptional: true }]
  const beyond = [...givenUpBySteps(record).map(({ sentence }) => sentence), lostDataSentence(record) ?? []].flat()
  if (record.verdict !== 'invalid' && beyond.length > 0) rows.push({ label: 'promise', text: beyond.join(' ') })
  if (first === undefined) return rows
  const line = tellingLine(first.lines)
  const text = [
    downSentence(record, first),
    ...(others.length === 0 ? [] : [`${listed(others.map(({ node }) => node))} did not recover either.`]),
    ...(line === undefined ? [] : [`The log of ${first.node} says: ${line}`]),
  ]
  return [...rows, { label: 'down', text: text.join(' ') }]
}
