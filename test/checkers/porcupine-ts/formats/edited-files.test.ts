/**
 * Edits a sample of each format as people and programs edit files. Afterwards a stale read must still be a violation,
 * or be rejected with the cause, and a valid history must never become a violation.
 */
import { checkHistory, MalformedHistory, modelOf } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'

type Event = {
  readonly process: number
  readonly type: string
  readonly f: string
  readonly value: string | null
  readonly time?: number | string
  readonly index?: number
}

/** Builds a history in which `seen` is read after a write of "10". The last operation does not affect the verdict. */
function sample(seen: string | null): readonly Event[] {
  const events = [
    { process: 0, type: 'invoke', f: 'write', value: '10' },
    { process: 0, type: 'ok', f: 'write', value: '10' },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 1, type: 'ok', f: 'read', value: seen },
    { process: 0, type: 'invoke', f: 'write', value: '20' },
    { process: 0, type: 'ok', f: 'write', value: '20' },
  ]
  return events.map((event, index) => ({ ...event, time: 101 + index, index }))
}

const edn = ({ process, type, f, value, ...rest }: Event, names = { f, more: '' }) =>
  `{:process ${process}, :type :${type}, :f :${names.f}, :value ${value === null ? 'nil' : JSON.stringify(value)}${names.more}${Object.entries(
    rest,
  )
    .map(([name, field]) => (field === undefined ? '' : `, :${name} ${JSON.stringify(field)}`))
    .join('')}}\n`
const printed = ({ process, type, f, value }: Event) => `${process}\t:${type}\t:${f}\t${value ?? 'nil'}\n`
const logged = (event: Event) => `2020-03-09 17:50:31,${event.time}{GMT}\tINFO\t[w] jepsen.util: ${printed(event)}`

/** Unrelated lines of the kind that appear between the operations of any Jepsen log. */
const OTHER_LINES = `2020-03-09 17:50:31,101{GMT}\tINFO\t[jepsen nemesis] jepsen.util: :nemesis\t:info\t:start\tnil
2020-03-09 17:50:31,101{GMT}\tWARN\t[jepsen worker 1] jepsen.core: Process 1 crashed
java.net.SocketTimeoutException: Read timed out
\tat java.net.SocketInputStream.read(SocketInputStream.java:171) ~[na:1.8.0]
17:50:31.101 INFO  jepsen.db - n1 ok now
 {:valid? true, :stats {:ok 3, :info 1}, :types #{:ok :fail}}
`

type Format = {
  readonly name: string
  readonly write: (events: readonly Event[]) => string
  readonly model?: string
  readonly hasFields?: true
}

const FORMATS: readonly Format[] = [
  { name: 'jsonl', hasFields: true, write: (events) => events.map((event) => `${JSON.stringify(event)}\n`).join('') },
  { name: 'jepsen-json', hasFields: true, write: (events) => `${JSON.stringify(events, null, 1)}\n` },
  { name: 'jepsen-edn', hasFields: true, write: (events) => events.map((event) => edn(event)).join('') },
  {
    name: 'porcupine-kv',
    model: 'kv',
    hasFields: true,
    write: (events) =>
      events
        .map((event) => {
          const isEmpty = event.f === 'read' && event.type === 'ok' && event.value === null
          const names = { f: event.f === 'read' ? 'get' : 'put', more: ', :key "k"' }
          return edn(isEmpty ? { ...event, value: '' } : event, names)
        })
        .join(''),
  },
  { name: 'history.txt', write: (events) => events.map(printed).join('') },
  { name: 'jepsen.log', write: (events) => events.map(logged).toSpliced(1, 0, OTHER_LINES).join('') },
]

type Edit = {
  readonly name: string
  /** The pattern that the error message must match if the edited file is rejected. */
  readonly cause: RegExp
  /**
   * Returns one edited file's text for each way of applying this edit, for example one for each event that it could
   * change.
   */
  readonly edits: (events: readonly Event[], format: Format) => readonly string[]
}

/** Reorders the events as if the logs of two clients had been concatenated. */
const joined = (events: readonly Event[]) => events.toSorted((a, b) => b.process - a.process)
const inEach = (events: readonly Event[], edit: (event: Event) => Event) =>
  events.map((event, at) => events.with(at, edit(event)))
const withoutTime = ({ time: _, ...event }: Event): Event => event
const withoutIndex = ({ index: _, ...event }: Event): Event => event

const EDITS: readonly Edit[] = [
  { name: 'nothing', cause: /never/, edits: (events, { write }) => [write(events), write(events).trimEnd()] },
  {
    name: 'logs joined',
    cause: /never/,
    edits: (events, { write, name }) => (name === 'history.txt' ? [] : [write(joined(events.map(withoutIndex)))]),
  },
  {
    name: 'times as text',
    cause: /never/,
    edits: (events, { write, hasFields }) => {
      const times = events.map((event) => ({ ...withoutIndex(event), time: `${event.time}` }))
      return hasFields === true ? [write(times), write(joined(times))] : []
    },
  },
  {
    name: 'times that nobody understands',
    cause: /'time'/,
    edits: (events, { write, hasFields }) =>
      hasFields === true ? inEach(joined(events), (event) => ({ ...event, time: 'noon' })).map(write) : [],
  },
  {
    name: 'a time missing',
    cause: /has no time/,
    edits: (events, { write, hasFields }) =>
      hasFields === true ? [events, joined(events)].flatMap((lines) => inEach(lines, withoutTime)).map(write) : [],
  },
  {
    name: 'indexes shuffled',
    cause: /its index is/,
    edits: (events, { write, hasFields }) => {
      const shuffled = events.map((event, at) => ({ ...event, index: [2, 3, 0, 1, 5, 4][at] ?? 0 }))
      return hasFields === true ? [write(shuffled), write(shuffled.map(withoutTime))] : []
    },
  },
  {
    name: 'lines shuffled',
    cause: /its index is/,
    edits: (events, { write, hasFields }) => (hasFields === true ? [write(joined(events.map(withoutTime)))] : []),
  },
  {
    name: 'an unknown type',
    cause: /type|none of :invoke/,
    edits: (events, { write }) => inEach(events, (event) => ({ ...event, type: 'returned' })).map(write),
  },
  {
    name: 'the last line cut short',
    cause: /line \d+.*(?:middle|end|missing|not JSON|key and no value|no (?:type|f|value))|no end/,
    edits: (events, { write }) => {
      const text = write(events).trimEnd()
      const last = text.length - text.lastIndexOf('\n') - 1
      return Array.from({ length: last }, (_, cut) => text.slice(0, text.length - cut))
    },
  },
  {
    name: 'another logger',
    cause: /never/,
    edits: (events, { write, name }) => {
      const text = write(events)
      const lines = text.split('\n')
      const other = (line: string) => line.replace('jepsen.util', 'my.company.client')
      return name === 'jepsen.log'
        ? [other(text), ...lines.map((line, at) => lines.with(at, other(line)).join('\n'))]
        : []
    },
  },
]

function verdictOf(text: string, { model = 'register' }: Format): string {
  try {
    return checkHistory(text, modelOf(model)).verdict
  } catch (error) {
    if (error instanceof MalformedHistory) return error.message
    throw error
  }
}

describe.each(FORMATS)('a history in the format $name', (format) => {
  it.each(EDITS)('keeps its verdict or is rejected with the cause after this edit: $name', ({ cause, edits }) => {
    for (const text of edits(sample(null), format)) {
      const verdict = verdictOf(text, format)
      if (verdict !== 'violation') expect([text, verdict]).toEqual([text, expect.stringMatching(cause)])
    }
    for (const text of edits(sample('10'), format)) {
      const verdict = verdictOf(text, format)
      if (verdict !== 'linearizable') expect([text, verdict]).toEqual([text, expect.stringMatching(cause)])
    }
  })
})
