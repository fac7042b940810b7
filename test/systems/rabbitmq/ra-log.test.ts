/** Tests the reader of Ra's files on files that real nodes wrote, and on forged and damaged ones. */
import { readFileSync } from 'node:fs'
import { brotliDecompressSync, deflateSync } from 'node:zlib'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { committedLog } from '../../../checkers/raft/oracle/committed-log.ts'
import { contradictionsInLogs } from '../../../checkers/raft/raft-log.ts'
import { decodeTerm, NotATerm } from '../../../systems/rabbitmq/ra/erlang-term.ts'
import { queueEvents, raLog } from '../../../systems/rabbitmq/ra/read-log.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { dets, type Files, message, raFiles, SEGMENT, term, UID, unsigned, WAL, wal, writeFiles } from './ra-files.ts'

const eventsOf = (files: Files, queue = 'k') => [...raLog.read(writeFiles(temporaryFolder(), files), queue)]

/** Returns the events in the notation of ra-files.ts, with X for an overwritten entry. */
function shown(files: Files): string {
  const words = eventsOf(files).map((event) => {
    if (event.type === 'identity') return 'R'
    if (event.type === 'hard-state') return `H${event.term},${event.commit}`
    if (event.type === 'snapshot') return `S${event.index}`
    if (event.type === 'truncation') return `X${event.oldTerm}:${event.index}`
    if (event.type !== 'entry') return event.state ?? event.what
    const [write] = event.request?.writes ?? []
    const id = `${event.term}:${event.index}`
    return event.kind === 'no-op' ? `N${id}` : write === undefined ? `C${id}` : `E${id}=${write.value}`
  })
  return words.join(' ')
}

/** The evidence of attempts, by name. Each is the Brotli of a JSON object from paths to contents in Base64. */
const CAPTURED = JSON.parse(readFileSync(new URL('ra-captured.json', import.meta.url), 'utf8'))

function captured(name: string): Files {
  const files = JSON.parse(brotliDecompressSync(Buffer.from(CAPTURED[name], 'base64')).toString())
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [file, Buffer.from(text, 'base64')]))
}

function changed(files: Files, file: string, change: (bytes: Buffer) => Buffer): Files {
  return { ...files, [file]: change(Buffer.from(files[file])) }
}

const flipping = (at: number) => (bytes: Buffer) => bytes.with(at, bytes.at(at) ^ 1) as Buffer

describe('the files of real nodes', () => {
  it('shows an overwritten message in a segment of 4.3.6, and its successor in the WAL', () => {
    const files = captured('4.3.6 overwritten')
    expect(shown(files)).toMatch(/^R N1:1 C1:2 C1:3 E1:4=1 E1:5=2 X1:5 N2:5 .* E2:\d+=3 .* H2,\d+ clean$/)
    expect(eventsOf(files).find(({ type }) => type === 'truncation')).toMatchObject({
      oldPlace: { file: expect.stringMatching(/\.segment$/), offset: 8 + 32 * 5 },
      place: { file: expect.stringMatching(/\.wal$/) },
    })
    expect(raLog.logs(writeFiles(temporaryFolder(), files))).toEqual(['k', 'ready'])
  })

  it('shows the messages of a young queue, but no registration', () => {
    const words = shown(captured('4.3.6 young'))
    expect(words.match(/=\d/g)?.sort()).toEqual(['=1', '=2', '=3', '=4', '=5'])
    expect(words).toMatch(/^N1:1 /)
  })

  it('catches a deposed leader of 4.0.5 that applied its own entries (rabbitmq/ra#508)', () => {
    const members = ['deposed', 'follower'].map((node) => ({ node, events: eventsOf(captured(`4.0.5 ${node}`)) }))
    const [result] = contradictionsInLogs({ members, atRest: true })
    expect(result?.anomalies.map(({ name }) => name)).toEqual(['committed-entries-differ'])
  })
})

describe('a member’s log', () => {
  it.each([
    ['joins the segments and the WAL', 'R N1:1 | E1:2=7 | C1:3 H1,2', 'R N1:1 E1:2=7 C1:3 H1,2 clean'],
    ['cuts all entries from an index that comes again', 'N1:1 C1:2 C1:3 N2:2', 'N1:1 C1:2 C1:3 X1:2 X1:3 N2:2 clean'],
    ['has an entry once that is in a segment and the WAL', 'N1:1 C1:2 | N1:1 C1:2 C1:3', 'N1:1 C1:2 C1:3 clean'],
    ['begins with a snapshot if its first entries are gone', 'C1:8 C1:9 S7,1', 'S7 C1:8 C1:9 clean'],
    ['has a snapshot for each gap', 'N1:1 C1:4 C1:9', 'N1:1 S3 C1:4 S8 C1:9 clean'],
    ['keeps the entries that its own snapshot covers', 'N1:1 C1:2 C1:3 S2,1', 'N1:1 C1:2 C1:3 clean'],
  ])('%s', (_, notation, expected) => {
    expect(shown(raFiles(notation))).toBe(expected)
  })

  it.each([
    ['beyond them', 'N1:1 E1:2=7 S9,2 H2,9'],
    ['at the last of them', 'N1:1 E1:2=7 S2,2 H2,2'],
    ['that later entries follow without a gap', 'N1:1 E1:2=7 C2:3 C2:4 S4,2 H2,4'],
    ['among them', 'N1:1 E1:2=7 C1:3 C2:3 C2:4 S4,2 H2,4'],
  ])('does not count old entries as committed after a snapshot from the leader %s', (_, notation) => {
    const { entries } = committedLog([{ node: 'n1', events: eventsOf(raFiles(notation)) }])
    expect(entries.get(2)).toBeUndefined()
  })

  it('is unreadable beyond a limit, which is applied before the later entries are decoded', () => {
    const undecodable = { term: 1, index: 4, data: Buffer.of(131, 0) }
    const whole = raFiles('N1:1 C1:2 C1:3 |')
    const read = (files, max) => queueEvents(writeFiles(temporaryFolder(), files), 'k', max)
    expect(read(whole, 3).filter(({ type }) => type === 'entry')).toHaveLength(3)
    expect(() => read({ ...whole, [WAL]: wal([undecodable]) }, 2)).toThrow(
      expect.objectContaining({ code: 'LOG_UNREADABLE', message: expect.stringContaining('more than 2 events') }),
    )
  })

  it('leaves out the entries of other queues, and is empty for a queue that the node lacks', () => {
    const noop = (index: number, uid: string) => ({ term: 1, index, data: term(['noop']), uid })
    const files = { ...raFiles(''), [WAL]: wal([noop(1, 'other'), noop(1, UID), noop(2, 'other')]) }
    expect(shown(files)).toBe('N1:1 clean')
    expect(eventsOf(files, 'absent')).toMatchObject([{ type: 'end' }])
  })

  it('is that of the registered member if a queue has two folders', () => {
    const old = { 'ZZ/config': "#{id => {'%2F_k',rabbit@n1}, created => 99}." }
    expect(shown({ ...raFiles('R N1:1'), ...old })).toBe('R N1:1 clean')
  })

  it('is not registered by a row that was deleted', () => {
    const deleted = dets([['%2F_k', Buffer.from(UID)]], 0x3ab_cdef)
    expect(shown({ ...raFiles('N1:1'), 'names.dets': deleted })).toBe('N1:1 clean')
  })
})

describe('an entry', () => {
  const requestOf = (entry: unknown) =>
    eventsOf({ ...raFiles(''), [WAL]: wal([{ term: 1, index: 1, data: term(entry) }]) })[0]
  const publish = () => requestOf(['$usr', 'meta', ['e', 1, message('23', '1')], ['notify', 0, { pid: 1 }]]).request

  it('has the write that the client’s publish is logged as', () => {
    expect(publish().writes).toEqual([raLog.logged({ f: 'publish', key: 'k', value: 123 })])
    const before4 = requestOf(['$usr', 'meta', ['enqueue', { pid: 1 }, 1, message('23', '1')], 'noreply'])
    expect(before4.request).toEqual(publish())
  })

  it('makes the log unreadable if its message cannot be found, so that no message seems lost', () => {
    expect(() => requestOf(['$usr', 'meta', ['e', 1, 'new format'], 'noreply'])).toThrow(
      expect.objectContaining({ code: 'LOG_UNREADABLE', message: expect.stringContaining(`${WAL}:5`) }),
    )
  })
})

describe('damage', () => {
  const FILES = raFiles('N1:1 C1:2 | C1:3 C1:4')
  const DATA = 8 + 32 * 32
  const WRONG = 'a record with a wrong checksum'

  it.each([
    ['a WAL that ends within a record', WAL, (bytes) => bytes.subarray(0, -3), 'N1:1 C1:2 C1:3 torn'],
    ['a wrong last record of the WAL', WAL, flipping(-1), 'N1:1 C1:2 C1:3 torn'],
    ['a wrong earlier record', WAL, flipping(50), `N1:1 C1:2 ${WRONG}`],
    ['a WAL with space set aside', WAL, (bytes) => Buffer.concat([bytes], 999), 'N1:1 C1:2 C1:3 C1:4 clean'],
    ['an empty WAL', WAL, () => Buffer.alloc(0), 'N1:1 C1:2 torn'],
    ['a foreign header', WAL, flipping(0), 'N1:1 C1:2 a header that Ra does not write'],
    ['wrong data in a segment', SEGMENT, flipping(DATA + 3), WRONG],
    ['a segment whose last data is missing', SEGMENT, (bytes) => bytes.subarray(0, -3), 'N1:1 S2 C1:3 C1:4 clean'],
  ])('reports %s', (_, file, change, expected) => {
    expect(shown(changed(FILES, file, change))).toBe(expected)
  })

  it('takes another version of the format for unreadable, and not for corrupt', () => {
    expect(() => shown(changed(FILES, SEGMENT, flipping(5)))).toThrow(/version of Ra's format/)
  })

  it('ends every log with one end or corruption, whichever byte is wrong', () => {
    const files = raFiles('R N1:1 E1:2=7 | E1:3=8 H1,2')
    const directory = writeFiles(temporaryFolder(), files)
    const damage = fc.tuple(fc.constantFrom(WAL, SEGMENT, 'names.dets', 'meta.dets'), fc.nat(), fc.nat(255))
    const property = fc.property(damage, ([file, at, byte]) => {
      const change = (bytes: Buffer) => bytes.with(6 + (at % Math.min(bytes.length - 6, 200)), byte) as Buffer
      writeFiles(directory, { [file]: change(Buffer.from(files[file])) })
      const types = [...raLog.read(directory, 'k')].map(({ type }) => type)
      writeFiles(directory, { [file]: files[file] })
      expect(types.findIndex((type) => type === 'end' || type === 'corruption')).toBe(types.length - 1)
    })
    fc.assert(property, { seed: 1, numRuns: 150 })
  })
})

describe('an Erlang term', () => {
  it('is decoded after decompression', () => {
    const plain = term(['a', 1]).subarray(1)
    const bytes = Buffer.concat([Buffer.of(131, 80), unsigned(plain.length, 4), deflateSync(plain)])
    expect(decodeTerm(bytes)).toEqual(['a', 1])
  })

  it.each([
    ['is cut short', term(['a', 1]).subarray(0, -1)],
    ['claims four billion elements', Buffer.of(131, 105, 255, 255, 255, 255)],
    ['is nested without end', Buffer.concat([Buffer.of(131), Buffer.alloc(100_000, Buffer.of(104, 1))])],
  ])('is refused if it %s', (_, bytes) => {
    expect(() => decodeTerm(bytes)).toThrow(NotATerm)
  })
})

it('reads a WAL in which the first record of a writer has the truncation flag', () => {
  const files = captured('4.3.6 young')
  const file = Object.keys(files).find((name) => name.endsWith('.wal'))
  const flagged = changed(files, file, (bytes) => bytes.with(5, bytes[5] | 0x80))
  expect(shown(flagged)).toBe(shown(files))
})
