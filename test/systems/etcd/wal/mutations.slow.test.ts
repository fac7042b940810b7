/**
 * Reads ten thousand damaged WALs. None may make the reader throw or loop. Each must either be reported as damaged or
 * look like an earlier state of the same log, which no reader can detect.
 */
import { closeSync, constants, ftruncateSync, mkdtempSync, openSync, rmSync, unlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import type { RaftLogEvent } from '../../../../harness/core/raft/log.ts'
import { Random } from '../../../../harness/core/random.ts'
import { etcdRaftLog } from '../../../../systems/etcd/wal/read-wal.ts'
import { put, type Segment, sampleWal, WalWriter } from './wal-writer.ts'

const CASES = 10_000
const CHUNK = 500

const LONG = new WalWriter().state(1, 0n, 0)
for (let index = 1; index <= 30; index++)
  LONG.entry(1 + (index >> 3), index, put(`r/k${index}`, 'v'.repeat(index * 7))).state(1 + (index >> 3), 5n, index)
const ORIGINALS: readonly (readonly Segment[])[] = [
  sampleWal().segments,
  LONG.segments,
  sampleWal().cut(6).entry(3, 5).segments,
]

type Mutation = {
  readonly name: string
  readonly apply: (segments: readonly Segment[], random: Random) => readonly Segment[]
}

const changed = (
  segments: readonly Segment[],
  random: Random,
  change: (content: number[]) => number[],
): readonly Segment[] => {
  const chosen = random.integer(0, segments.length - 1)
  return segments.map((segment, i) => (i === chosen ? { ...segment, content: change([...segment.content]) } : segment))
}

const MUTATIONS: readonly Mutation[] = [
  {
    name: 'one bit',
    apply: (segments, random) =>
      changed(segments, random, (content) => {
        const at = random.integer(0, content.length - 1)
        content[at] = (content[at] ?? 0) ^ (1 << random.integer(0, 8 - 1))
        return content
      }),
  },
  {
    name: 'some bytes',
    apply: (segments, random) =>
      changed(segments, random, (content) => {
        for (let n = 0; n < 1 + random.integer(0, 6 - 1); n++)
          content[random.integer(0, content.length - 1)] = random.integer(0, 256 - 1)
        return content
      }),
  },
  {
    name: 'a cut',
    apply: (segments, random) =>
      changed(segments, random, (content) => content.slice(0, random.integer(0, content.length - 1))),
  },
  {
    name: 'a hole',
    apply: (segments, random) =>
      changed(segments, random, (content) => {
        const from = random.integer(0, content.length - 1)
        return content.map((byte, at) => (at >= from && at < from + 1 + random.integer(0, 64 - 1) ? 0 : byte))
      }),
  },
  {
    name: 'a repetition',
    apply: (segments, random) =>
      changed(segments, random, (content) => {
        const from = random.integer(0, content.length - 1)
        const part = content.slice(from, from + 1 + random.integer(0, 80 - 1))
        return [...content.slice(0, from), ...part, ...content.slice(from)]
      }),
  },
  {
    name: 'swapped segments',
    apply: (segments, random) => {
      const [one, other] = [random.integer(0, segments.length - 1), random.integer(0, segments.length - 1)]
      return segments.map((segment, i) => {
        const from = i === one ? other : i === other ? one : i
        return { ...segment, content: [...(segments[from]?.content ?? [])] }
      })
    },
  },
  {
    name: 'a lost segment',
    apply: (segments, random) => segments.toSpliced(random.integer(0, segments.length - 1), 1),
  },
]

/** Serialises the events read from a WAL without their file positions, which shift when the damage duplicates bytes. */
const plain = (events: readonly RaftLogEvent[]) =>
  events.map(({ place: _, ...event }) => JSON.stringify({ ...event, oldPlace: 0 }))

const isFinal = (event?: RaftLogEvent) => event?.type === 'end' || event?.type === 'corruption'

const directory = mkdtempSync(join(tmpdir(), 'ordeal-wal-'))
afterAll(() => rmSync(directory, { recursive: true }))
let onDisk: readonly Segment[] = []

/** Writes over the old content, which is much faster than emptying or replacing the file. */
function overwrite({ name, content }: Segment): void {
  const file = openSync(join(directory, name), constants.O_WRONLY | constants.O_CREAT)
  writeFileSync(file, new Uint8Array(content))
  ftruncateSync(file, content.length)
  closeSync(file)
}

/** Makes the directory hold exactly these segments. It writes only those that changed, because writing takes most of the time. */
function store(segments: readonly Segment[]): void {
  for (const old of onDisk) if (!segments.some(({ name }) => name === old.name)) unlinkSync(join(directory, old.name))
  for (const segment of segments) if (!onDisk.includes(segment)) overwrite(segment)
  onDisk = segments
}

function eventsOf(segments: readonly Segment[]): readonly RaftLogEvent[] {
  store(segments)
  const bound = 10 + segments.reduce((sum, { content }) => sum + content.length, 0)
  const events: RaftLogEvent[] = []
  for (const event of etcdRaftLog.read(directory)) {
    events.push(event)
    if (events.length > bound) throw new Error('more events than bytes')
  }
  return events
}

describe('a damaged WAL', () => {
  const wholes = ORIGINALS.map((segments) => plain(eventsOf(segments)))

  it.each(Array.from({ length: CASES / CHUNK }, (_, i) => [i * CHUNK]))(
    'is read up to exactly one end or corruption event, and yields no event that was not written (500 cases from case %i)',
    (first) => {
      const problems: string[] = []
      for (let n = first; n < first + CHUNK; n++) {
        const random = Random.stream(n, 'wal')
        const which = random.integer(0, ORIGINALS.length - 1)
        const mutation = MUTATIONS[random.integer(0, MUTATIONS.length - 1)]
        const segments = mutation?.apply(ORIGINALS[which] ?? [], random) ?? []
        if (segments.length === 0) continue
        const label = `case ${n}: ${mutation?.name}`
        const events = eventsOf(segments)
        if (events.length === 0 || events.findIndex(isFinal) !== events.length - 1)
          problems.push(`${label}: the events are ${events.map(({ type }) => type)}`)
        const before = plain(events.slice(0, -1))
        // Skip the comparison with the intact WAL if the first segments were lost. The rest is then read as starting
        // with a snapshot, so it is not a prefix.
        const isSuffix = events[0]?.type === 'snapshot'
        const unwritten = before.find((event, i) => event !== wholes[which]?.[i])
        if (!isSuffix && unwritten !== undefined) problems.push(`${label}: ${unwritten} was not written there`)
      }
      expect(problems).toEqual([])
    },
  )

  it('is read differently from the intact WAL, whichever single bit is flipped', () => {
    const segments = sampleWal().segments
    const whole = plain(eventsOf(segments))
    const unseen: string[] = []
    const unfinished: string[] = []
    for (const [which, segment] of segments.entries())
      for (let at = 0; at < segment.content.length; at++)
        for (let bit = 0; bit < 8; bit++) {
          const flipped = segments.map((each, i) =>
            i === which ? { ...each, content: each.content.with(at, (each.content[at] ?? 0) ^ (1 << bit)) } : each,
          )
          const events = eventsOf(flipped)
          if (events.length === whole.length && plain(events).every((event, i) => event === whole[i]))
            unseen.push(`${which}:${at}.${bit}`)
          else if (!isFinal(events.at(-1))) unfinished.push(`${which}:${at}.${bit}`)
        }
    expect({ unseen, unfinished }).toEqual({ unseen: [], unfinished: [] })
  })
})
