import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { bytesOf } from '../../../reports/html/browser/decode.ts'
import { describe as described, timeText } from '../../../reports/html/browser/inspector.ts'
import { lanesOf, unpackOperations } from '../../../reports/html/browser/operations.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

type Row = readonly [process: unknown, type: string, f: string, value: unknown]

/** The read on lines 7 to 10 is stale. It began during a partition. */
const STALE: readonly Row[] = [
  ['nemesis', 'info', 'start-partition', 'majority'],
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  ['nemesis', 'info', 'start-partition', 'cut-n1'],
  [1, 'invoke', 'write', 2],
  [1, 'ok', 'write', 2],
  [2, 'invoke', 'read', null],
  ['nemesis', 'info', 'stop-partition', null],
  ['nemesis', 'info', 'stop-partition', 'healed'],
  [2, 'ok', 'read', 1],
]
const CLIENTS = STALE.filter(([process]) => process !== 'nemesis')

const edn = (value) => JSON.stringify(value).replaceAll('null', 'nil')
const who = (process) => (process === 'nemesis' ? ':nemesis' : edn(process))
const json = ([process, type, f, value]: Row) => JSON.stringify({ process, type, f, value })
const FORMATS = {
  edn: (rows) =>
    rows.map(([p, type, f, value]) => `{:process ${who(p)} :type :${type} :f :${f} :value ${edn(value)}}\n`).join(''),
  json: (rows) => `[${rows.map(json).join(',\n')}]`,
  jsonl: (rows) => `${rows.map(json).join('\n')}\n`,
  txt: (rows) => rows.map(([p, type, f, value]) => `${who(p)}\t:${type}\t:${f}\t${edn(value)}\n`).join(''),
  log: (rows) =>
    FORMATS.txt(rows).replaceAll(/^(?=.)/gm, 'INFO [2020-03-09 17:50:31,885] jepsen worker 0 - jepsen.util '),
}

async function checked(text: string, ...options: string[]) {
  const folder = temporaryFolder()
  const [file, target] = [join(folder, 'history'), join(folder, 'page.html')]
  writeFileSync(file, text)
  const plain = await ordealHere(['check', file, ...options])
  expect(readdirSync(folder)).toEqual(['history'])
  const ended = await ordealHere(['check', file, ...options, '--report', target])
  expect(readdirSync(folder).sort()).toEqual(['history', 'page.html'])
  const note = options.includes('--json') ? '' : `Report: ${target}\n`
  expect([ended.exitCode, ended.stdout]).toEqual([plain.exitCode, `${plain.stdout}${note}`])
  const page = readFileSync(target, 'utf8')
  const body = (page.split('</head>')[1] ?? '').replaceAll(/<script.*?<\/script>/gs, '')
  const words = body.replaceAll(/<[^>]*>/g, ' ').replaceAll(/\s+/g, ' ')
  const labels = body.match(/aria-label="[^"]*"/g)
  // None of these files has a seed, a run or times in seconds.
  expect(`${words}${labels}`.replaceAll(folder, '')).not.toMatch(
    /seed|leader|\brun\b|foreign|record\.json|\d\.\d+ s\b|undefined|NaN/,
  )
  return { exitCode: ended.exitCode, page, words }
}

/** Returns the data of the page's timeline, and what the panel beside it says about each operation. */
async function timelineOf(page: string) {
  const data = JSON.parse(/id="chart-data">(.*?)<\/script>/.exec(page)[1])
  const unpacked = await unpackOperations(bytesOf(/data-packed="(.*?)"/.exec(page)[1]), data.endNs)
  const at = (timeNs) => timeText(timeNs, { ...data, events: unpacked.events })
  const said = unpacked.all.map((operation) =>
    described(operation, unpacked.witnesses[0], at)
      .map(([, text]) => text)
      .join(' '),
  )
  return { ...unpacked, said, faults: data.bands.map(({ fromNs, toNs }) => [at(fromNs), at(toNs)]) }
}

describe('the page of ordeal check --report', () => {
  it.each(Object.keys(FORMATS))(
    'draws a stale read by its lines, with the fault of the nemesis: %s',
    async (format) => {
      const { exitCode, page, words } = await checked(FORMATS[format](STALE), '--model', 'register')
      expect(exitCode).toBe(1)
      expect(page).toContain('aria-label="Timeline of anomaly 1"')
      expect(words).toContain('Summary Timeline Faults')
      const { said, faults } = await timelineOf(page)
      expect(said[2]).toMatch(
        /^read → 1 Process 2\. Invoked at line 7, completed at line 10\. .* a stale read\. No legal .* state 2\. It is/,
      )
      expect(faults).toEqual([['line 1', 'line 8']])
      expect(words).toContain('Nemesis start-partition &quot;cut-n1&quot; at line 1, until stop-partition at line 8.')
    },
  )

  it('places a fault by its time if the lines are out of order', async () => {
    const timed = STALE.map(([process, type, f, value], time) => ({ process, type, f, value, time }))
    const text = JSON.stringify(
      timed.toSorted((a, b) => String(a.process).localeCompare(String(b.process))),
      null,
      0,
    )
    const { page, words } = await checked(text.replaceAll('},', '},\n'))
    const { events } = await timelineOf(page)
    expect(events.join(' ').trim()).toBe('7 1 2 3 4 5 9 6')
    expect(words).toContain('Nemesis start-partition &quot;cut-n1&quot; at line 7, until stop-partition at line 9.')
  })

  it('does not name a fault that ended before the witness began, or began after it', async () => {
    const twice = (f): Row[] => [0, 1].map(() => ['nemesis', 'info', f, null])
    const rows = [...twice('kill'), ...twice('start'), ...CLIENTS, ...twice('pause')]
    const { page, words } = await checked(FORMATS.edn(rows))
    expect((await timelineOf(page)).faults).toEqual([
      ['line 1', 'line 3'],
      ['line 11', 'line 11'],
    ])
    expect(words).not.toContain('Nemesis')
    expect(words).toContain('line 1 kill start at line 3 line 3 start line 11 pause')
  })

  it("does not take the phases of ordeal's own history for faults", async () => {
    const mark = (phase): Row => ['nemesis', 'info', 'phase', { phase }]
    const { words } = await checked(FORMATS.jsonl([mark('main'), ...CLIENTS, mark('recovery')]))
    expect(words).not.toMatch(/Nemesis|Faults/)
  })

  it('shows the order that was found for a valid history', async () => {
    const rows: Row[] = [
      [0, 'invoke', 'read', null],
      [1, 'invoke', 'write', 2],
      [1, 'ok', 'write', 2],
      [0, 'ok', 'read', 2],
    ]
    const { exitCode, page, words } = await checked(FORMATS.edn(rows), '--json')
    expect(exitCode).toBe(0)
    expect((await timelineOf(page)).said[0]).toMatch(/^read → 2 .* order has it after write 2 → ok\.$/)
    expect(words).not.toContain('Faults')
  })

  it('gives each independent key its own order', async () => {
    const rows = ['a', 'b'].flatMap((key) =>
      CLIENTS.slice(0, 4).map(([p, type, f, value]) => [p, type, f, [key, value]]),
    )
    const { all } = await timelineOf((await checked(FORMATS.edn(rows), '--model', 'register')).page)
    expect(all.map(({ keys, place }) => `${keys}${place}`)).toEqual(['a0', 'a1', 'b0', 'b1'])
  })

  it('names events by their columns too if they share a line', async () => {
    const { page } = await checked(FORMATS.json(CLIENTS).replaceAll('\n', ''))
    expect((await timelineOf(page)).said[0]).toContain('Invoked at line 1, completed at line 1:54.')
  })

  it('invents no processes for a file without them', async () => {
    const { page, words } = await checked(FORMATS.edn(CLIENTS).replaceAll(/:process \d /g, ''))
    const { all, said } = await timelineOf(page)
    expect(said[0]).toMatch(/^write 1 → ok Invoked at line 1, completed at line 2\./)
    expect(lanesOf(all)).toHaveLength(3)
    expect(words).not.toMatch(/process \d/)
  })

  it('ends an operation of unknown outcome where its client gave up', async () => {
    const rows: Row[] = [[0, 'invoke', 'write', 5], [0, 'info', 'write', 5], ...CLIENTS, [3, 'invoke', 'read', null]]
    const { said } = await timelineOf((await checked(FORMATS.edn(rows))).page)
    expect(said[0]).toContain('write 5 → unknown Process 0. Invoked at line 1, completed at line 2.')
    expect(said.at(-1)).toBe('read → never completed Process 3. Invoked at line 9.')
  })

  it('draws no timeline for a file that does not say when its operations began', async () => {
    const { page, words } = await checked(FORMATS.edn(CLIENTS.filter(([, type]) => type === 'ok')))
    expect(page).not.toMatch(/<svg|<canvas/)
    expect(words).toContain('so there is no timeline')
    expect(words).toContain('Unknown: there is no verdict')
  })

  it('keeps the texts of the file as text', async () => {
    const evil = '<img/src=x>\u202e'
    const rows = STALE.map(
      ([process, type, f, value]): Row =>
        process === 'nemesis'
          ? [process, type, `${f}${evil}`, evil]
          : [`${evil}${process}`, type, f, value && `${evil}${value}`],
    )
    const { page } = await checked(FORMATS.json(rows))
    expect(page).toContain('&lt;img/src=x&gt;')
    expect(page).not.toContain('<img')
    expect(`${page}${(await timelineOf(page)).said}`).not.toContain('\u202e')
  })

  it('draws the lost element of a set', async () => {
    const rows: Row[] = [
      [0, 'invoke', 'add', 1],
      [0, 'ok', 'add', 1],
      [1, 'invoke', 'read', null],
      [1, 'ok', 'read', []],
    ]
    const { page, words } = await checked(FORMATS.edn(rows), '--checker', 'set-full')
    expect(words).toContain('lines 1 to 2, process 0 add 1 → ok lines 3 to 4, process 1 read → []')
    const { all, witnesses } = await timelineOf(page)
    expect(witnesses[0].operations).toEqual(all)
    expect(all.map(({ damages }) => damages)).toEqual([['lost'], []])
    expect(words).toContain('1 lost write')
  })

  it('marks the lost records of a log', async () => {
    const sends = [1, 2, 3].flatMap((value): Row[] => [
      [0, 'invoke', 'send', [['send', 0, value]]],
      [0, 'ok', 'send', [['send', 0, [value - 1, value]]]],
    ])
    const polls: Row[] = [
      [1, 'invoke', 'poll', [['poll']]],
      [1, 'ok', 'poll', [['poll', { 0: [[2, 3]] }]]],
    ]
    const { all } = await timelineOf((await checked(FORMATS.json([...sends, ...polls]))).page)
    expect(all.map(({ damages }) => damages)).toEqual([['lost'], ['lost'], [], []])
  })

  const skew = (read, written) => [
    ['r', read, null],
    ['w', written, 1],
  ]
  const SKEW = FORMATS.edn([
    [0, 'invoke', 'txn', skew('x', 'y')],
    [1, 'invoke', 'txn', skew('y', 'x')],
    [0, 'ok', 'txn', skew('x', 'y')],
    [1, 'ok', 'txn', skew('y', 'x')],
  ])

  it('draws the cycle of transactions, which are named after their lines', async () => {
    const { page, words } = await checked(SKEW, '--isolation', 'serializable')
    expect(words).toContain('Serializability is broken: write skew (G2-item)')
    expect(words).toContain('T2 committed process 1 lines 2 to 4')
    expect(words).toContain('T1 before T2: T1 missed T2’s write to key x (rw)')
    expect(page).toContain('<mark>read key x → null</mark>')
    expect((await timelineOf(page)).said[1]).toBe(
      'T2 read y = null; write x = 1 → ok Process 1, keys y, x. Invoked at line 2, completed at line 4. It is operation 2 of the witness.',
    )
  })

  it.each([
    [['--isolation', 'snapshot-isolation'], 0, 'Allowed at this isolation level write skew'],
    [[], 5, 'Anomalies write skew'],
  ])('does not call that cycle a violation with %j', async (options, exitCode, text) => {
    const ended = await checked(SKEW, ...options)
    expect(ended).toMatchObject({ exitCode, words: expect.stringContaining(text) })
    expect(ended.words).not.toContain('is broken')
  })

  it("draws the cycle of Plume's format, which has sessions and no operations of Jepsen", async () => {
    const { words } = await checked('r(1,0,7,1)\nw(2,1,7,1)\nr(2,0,8,2)\nw(1,1,8,2)\n', '--isolation', 'serializable')
    expect(words).toContain('T3 committed session 8')
    expect(words).not.toContain('Timeline')
  })
})

describe('ordeal check --report', () => {
  it.each([
    ['other.edn', 'ends in .html'],
    ['missing/page.html', 'there is no folder'],
    ['folder.html', 'not a file'],
    ['history.html', 'the history itself'],
  ])('refuses to write %s', async (name, message) => {
    const folder = temporaryFolder()
    const file = join(folder, 'history.html')
    writeFileSync(file, FORMATS.edn(STALE))
    mkdirSync(join(folder, 'folder.html'))
    const ended = await ordealHere(['check', file, '--report', join(folder, name)])
    expect(ended).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(message) })
    expect([readdirSync(folder).length, readFileSync(file, 'utf8')]).toEqual([2, FORMATS.edn(STALE)])
  })

  it('points to ordeal report for the folder of a run', async () => {
    const out = temporaryFolder()
    await ordealHere(['run', '--nemesis', 'none', '--time', '1s', '--rate', '20', '--out', out])
    const { exitCode, stderr } = await ordealHere(['check', join(out, 'latest'), '--report', join(out, 'page.html')])
    expect([exitCode, stderr, existsSync(join(out, 'page.html'))]).toEqual([
      2,
      expect.stringContaining('ordeal report'),
      false,
    ])
  })
})
