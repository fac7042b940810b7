/** Lists the operations and faults of a checked file, for its HTML report. */
import { type FileOperations, type NemesisEvent, nemesisInText } from '../../../checkers/history-file.ts'
import { transactionName } from '../../../checkers/isolation/jepsen-keys.ts'
import { nameAt, type Reading } from '../../../reports/checked-file.ts'
import { value } from '../../../reports/format.ts'
import type { DrawnOperation, FileContents, FileFault } from '../../../reports/html/file/drawn-file.ts'
import { keysIn, statementsIn, statementsText } from '../../../reports/html/timeline/pack.ts'
import { clipped } from '../../../reports/visible.ts'
import { UsageError } from '../../core/errors.ts'
import { DRAWN_BYTES_MAX, type HistorySource } from './history-source.ts'

type Paired = FileOperations['operations'][number]

const VALUE_LENGTH = 80

/** Returns the file's operations and faults for the HTML report, or a note on why the report omits them. */
export function contentsOf(source: HistorySource, reading: Reading): FileContents | string {
  try {
    if (source.size > DRAWN_BYTES_MAX || source.text().length > DRAWN_BYTES_MAX)
      return 'The page has no timeline, because the history is larger than 64 MB.'
    const read = source.operations()
    const all = [...read.operations, ...read.failed].sort((a, b) => inFileOrder(a.invocation, b.invocation))
    return {
      operations: all.map((paired) => operationOf(paired, read, reading)).sort((a, b) => a.call - b.call),
      faults: faultsOf(nemesisInText(source.text(), read.format), placing(all)),
      hasRealTime: read.lacksRealTime !== true,
    }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return `The page has no timeline: ${error.message}.`
  }
}

type Place = Pick<NemesisEvent, 'line' | 'column' | 'time'>

function inFileOrder(a: Place, b: Place): number {
  return a.line - b.line || (a.column ?? 1) - (b.column ?? 1)
}

/** Takes the key out of the values, if they are pairs of a key and a value as in Jepsen's tests of independent keys. */
function located({ invocation: { key }, asked, answered = null }: Paired, reading: Reading) {
  const isPair = reading === 'keyed' && key === undefined && Array.isArray(asked) && asked.length === 2
  if (!isPair || typeof asked[0] === 'object') return { key, asked, answered }
  return { key: asked[0], asked: asked[1], answered: Array.isArray(answered) ? answered[1] : null }
}

function operationOf(paired: Paired, { lacksSessions }: FileOperations, reading: Reading): DrawnOperation {
  const { invocation, completion, ended } = paired
  const { line, column, process, f } = invocation
  const { key, asked, answered } = located(paired, reading)
  const last = completion ?? ended?.event
  const outcome = completion !== undefined ? 'ok' : last?.type === 'fail' ? 'fail' : 'info'
  const [given, got] = [asked, answered].map((each) => value(each, VALUE_LENGTH))
  // A completion without an invocation holds only the result, and the file does not say what was asked.
  const isAlone = invocation.type !== 'invoke'
  const argument = asked === null || (isAlone && outcome === 'ok') ? '' : ` ${given}`
  // A result that repeats the argument is shown as 'ok', unless it contains null, which may be a value that was read.
  const isEcho = !isAlone && !got?.includes('null') && JSON.stringify(asked) === JSON.stringify(answered)
  const results = {
    ok: isEcho ? 'ok' : (got as string),
    fail: 'fail',
    info: last === undefined ? 'never completed' : 'unknown',
  }
  const first = `line ${line}${column === undefined ? '' : ` column ${column}`}`
  // Show a list of lists as a transaction's micro-ops only if the checker read it that way. For a register it is a plain value.
  const hasStatements = reading === 'transactions' || (reading === 'keyed' && key === undefined)
  const statements = hasStatements ? statementsIn(outcome === 'ok' ? answered : asked) : []
  const isTransaction = statements.length > 0
  const name = reading === 'transactions' ? transactionName(paired) : nameAt(invocation)
  const text = isTransaction ? statementsText(statements, outcome === 'ok') : `${clipped(f, 32)}${argument}`
  return {
    name,
    place: last === undefined || last.line === line ? first : `lines ${line} to ${last.line}`,
    process: lacksSessions ? undefined : clipped(String(process), 40),
    key: key === undefined ? undefined : String(key),
    keys: key === undefined ? keysIn(statements) : [String(key)],
    asked: reading === 'transactions' ? `${name} ${text}` : text,
    result: isTransaction && outcome === 'ok' ? 'ok' : results[outcome],
    outcome,
    call: paired.call,
    end: paired.return ?? ended?.at,
    lines: last === undefined ? [nameAt(invocation)] : [nameAt(invocation), nameAt(last)],
  }
}

/** Returns a function that places a nemesis op just after the last client event before it. Timestamps decide if both events have one. */
function placing(all: readonly Paired[]): (event: Place) => number {
  const timeOf = ({ time }: Place) => Number.parseFloat(String(time))
  const compare = (a: Place, b: Place) => timeOf(a) - timeOf(b) || inFileOrder(a, b)
  const events = all
    .flatMap(({ invocation, call, completion, return: end, ended }) => [
      { event: invocation, at: call },
      ...(completion === undefined || end === undefined ? [] : [{ event: completion, at: end }]),
      ...(ended === undefined ? [] : [ended]),
    ])
    .sort((a, b) => compare(a.event, b.event))
  return (event) => {
    let [from, to] = [0, events.length]
    while (from < to) {
      const middle = (from + to) >>> 1
      if (compare(events[middle]?.event ?? event, event) < 0) from = middle + 1
      else to = middle
    }
    return (events[from - 1]?.at ?? -1) + 0.25
  }
}

/** These are the functions that end a fault in Jepsen's own nemeses. Besides them, `stop-X` ends `start-X`. */
const ENDINGS = new Map([
  ['kill', 'start'],
  ['pause', 'resume'],
])

function faultsOf(events: readonly NemesisEvent[], place: (event: Place) => number): readonly FileFault[] {
  const faults: { -readonly [field in keyof FileFault]: FileFault[field] }[] = []
  const open = new Map<string, typeof faults>()
  for (const { event, shown, name, ending } of stepsOf(events)) {
    const { f, line } = event
    const ended = open.get(name)
    const isEnding = ended !== undefined || /^(?:stop|resume|heal)/.test(name)
    const fault = {
      f: clipped(f, 40),
      value: shown === null ? '' : value(shown, 200),
      line,
      // Offset each nemesis operation slightly, so that those between the same two client events do not coincide on the timeline.
      at: place(event) + faults.length / (8 * events.length),
      isEnding,
    }
    for (const each of ended ?? []) each.endedBy = fault
    open.delete(name)
    faults.push(fault)
    if (isEnding || ending === undefined) continue
    if (!open.has(ending)) open.set(ending, [])
    open.get(ending)?.push(fault)
  }
  return faults
}

type Step = { event: NemesisEvent; shown: NemesisEvent['value']; name: string; ending: string | undefined }

/**
 * Returns one entry for each nemesis action. Jepsen logs an action twice, at its start and with its result, so the two are merged. Ordeal
 * logs several stages of each fault, of which only `applied` and `healed` are kept. Its markers of run phases are skipped.
 */
function stepsOf(events: readonly NemesisEvent[]): readonly Step[] {
  const steps: Step[] = []
  let begun: Step | undefined
  for (const event of events) {
    const { f, value: shown } = event
    const { fault, phase } = Object(shown) as { readonly [field: string]: unknown }
    if (f === 'phase' && typeof phase === 'string') continue
    if (typeof fault === 'number' && typeof phase === 'string') {
      if (phase === 'applied' || phase === 'healed')
        steps.push({ event, shown, name: `${phase} ${fault}`, ending: `healed ${fault}` })
    } else if (begun?.name === f) {
      begun.shown = shown ?? begun.shown
      begun = undefined
    } else {
      begun = { event, shown, name: f, ending: f.startsWith('start') ? f.replace('start', 'stop') : ENDINGS.get(f) }
      steps.push(begun)
    }
  }
  return steps
}
