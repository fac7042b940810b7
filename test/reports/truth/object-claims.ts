/**
 * Checks the sentences about locks and transactions against the history. That no order exists is the verdict itself, which the
 * rechecks test, so these claims check the operations and values that a sentence cites.
 */
import { claim, timesIn } from './grammar.ts'

const callText = ({ f, value, outcome, result }) =>
  `${f}${value === null ? '' : ` ${JSON.stringify(value)}`} -> ${outcome === 'ok' ? JSON.stringify(result) : '?'}`

function isCited(operations, text) {
  const [start, end] = timesIn(text)
  return operations.some(
    (op) =>
      text.startsWith(`${callText(op)} by process ${op.process} (calling ${op.node} from `) &&
      start.is(op.start) &&
      (end?.is(op.end) ?? true),
  )
}

/** An exact token in the state of a lock must occur in an operation. */
function isLockState(operations, state) {
  const [fence] = /\d+$/.exec(state) ?? []
  return fence === undefined || operations.some((op) => new RegExp(`[:,]${fence}[\\]}]`).test(callText(op)))
}

const LOCK = claim(
  "key '{word}': [{text} does not fit; the longest order of what came before ends with the state '{text}'; ]" +
    'the model fenced-lock [never allows this operation][allows no order of these {int} operations]: [{int} others, ]{text}',
  (run, key, misfit, state, count = 1, others = 0, list) => {
    const { ops } = run.anomalies.find((anomaly) => anomaly.key === key)
    const all = run.operations.filter((op) => op.key === key)
    const [witness, cited] = [all.filter(({ call }) => ops.includes(call)), list.split('; ')]
    const isCut = list.endsWith('…')
    return (
      witness.length === count &&
      (isCut || others + cited.length === count) &&
      cited.slice(0, isCut ? -1 : undefined).every((text) => isCited(witness, text)) &&
      (misfit === undefined || (witness.some((op) => callText(op) === misfit) && isLockState(all, state)))
    )
  },
)

const txn = ({ operations }, number) => operations.find(({ call }) => call === number)
const onKey = (op, key) => (op?.result ?? op?.value ?? []).filter((statement) => String(statement[1]) === key)
/** A long list is printed with its last elements only. */
const shows = (text, value) =>
  text.startsWith('[...') ? JSON.stringify(value).endsWith(text.slice(4)) : JSON.stringify(value) === text
const readOf = (run, number, text, key) =>
  onKey(txn(run, number), key).find(([f, , value]) => f === 'r' && shows(text, value))
const numbersIn = (text) => text.match(/-?\d+/g).map(Number)
const areWritten = (statements, values) =>
  numbersIn(values).every((value) => statements.some(([f, , operand]) => f !== 'r' && operand === value))
const wrote = (run, number, values, key) => areWritten(onKey(txn(run, number), key), values)
const listsOf = ({ operations }, key) =>
  operations
    .flatMap((op) => (op.f === 'transaction' ? onKey(op, key) : []))
    .flatMap(([, , value]) => (Array.isArray(value) ? [value] : []))

const READ = 'T{int} read {json} from key {word}'
const WRITE = "T{int}'s {write of|append of|add of|increment by} {text}"
const RULES = [
  'A transaction must see all that committed before it began',
  'A transaction must see the earlier ones of its session',
  'A transaction must see all writes of another one, or none',
  'Once a read has seen a transaction, later reads must see all its writes',
  'Each transaction must read one snapshot. Of two transactions that write the same key, one must see the other',
]

const TRANSACTION_CLAIMS = [
  claim(
    `${READ}{; assume that it| and} {saw|missed} ${WRITE}`,
    (run, reader, text, key, how, verb, writer, noun, values) => {
      const read = readOf(run, reader, text, key)
      const isOpen = how !== ' and' || noun === 'increment by'
      return (
        read &&
        wrote(run, writer, values, key) &&
        (isOpen || [read[2]].flat().includes(numbersIn(values).at(-1)) === (verb === 'saw'))
      )
    },
  ),
  claim(`${READ}. Before that it had written {text} to that key itself`, (run, number, text, key, values) => {
    const statements = onKey(txn(run, number), key)
    return statements.some(
      ([f, , value], i) => f === 'r' && shows(text, value) && areWritten(statements.slice(0, i), values),
    )
  }),
  claim(
    `[Assume that ]${WRITE} came before ${WRITE} on key {word}{, since a read shows the first without the second|}`,
    (run, one, _, first, other, __, second, key, since) =>
      wrote(run, one, first, key) &&
      wrote(run, other, second, key) &&
      (since === '' ||
        listsOf(run, key).some((list) => list.includes(Number(first)) && !list.includes(Number(second)))),
  ),
  claim('T{int} committed before T{int} began{ in the same session|}', (run, one, other, session) => {
    const [first, second] = [txn(run, one), txn(run, other)]
    return first?.outcome === 'ok' && first.done < second?.call && (session === '' || first.process === second.process)
  }),
  claim(
    'No order exists: {text}[. Every other assumption fails too]',
    ({ lead: { isolation } }, chain) =>
      numbersIn(chain).join() === [isolation.cycle[0].from, ...isolation.cycle.map(({ to }) => to)].join(),
  ),
  claim(`{${RULES.join('|')}}`, ({ lead }) => lead.isolation.cycle.length > 0),
  claim(
    'With these settings raft-kv must keep serializability in real-time order[, which includes the weaker {text}, so both are broken]',
    ({ settings }) => settings.reads !== 'serializable',
  ),
  claim('No fault was in force', (run) => {
    const witness = run.operations.filter(({ call }) => run.witnesses.includes(call))
    return witness.every(({ start, end }) => run.faults.every(({ from, to }) => to < start || from > end))
  }),
]

export const OBJECT_CLAIMS = [
  LOCK,
  ...TRANSACTION_CLAIMS,
  claim(
    'Two changes were both acknowledged with revision {int}',
    ({ operations }, revision) =>
      operations.filter(({ f, result }) => f === 'change' && result?.revision === revision).length > 1,
  ),
]
