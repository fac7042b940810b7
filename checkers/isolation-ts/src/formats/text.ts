/** Reads the text history formats of Plume and AWDIT. Both describe registers with integer values. */
import { MalformedHistory, type Operation, shown } from '../history.ts'
import { exactInteger, type RegisterFile, startingAt } from './registers.ts'

const PLUME = /^([rw])\s*\(\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*\)$/i
const AWDIT = /^([rw])\s+(-?\d+)\s+(-?\d+)$/i

type Growing = { ops: Operation[]; session: string | number; name: string; status?: 'aborted' }

/** Detects the format from the first line. Returns undefined if that line is in neither format. */
export function textFormatOf(text: string): 'plume' | 'awdit' | undefined {
  const [first] = linesOf(text)
  if (/^[rw]\s*\(/i.test(first?.line ?? '')) return 'plume'
  return /^([rw]\s+-?\d|-+$|=+$)/i.test(first?.line ?? '') ? 'awdit' : undefined
}

/**
 * Reads Plume's format, which has one `w(KEY,VALUE,SESSION,TRANSACTION)` or `r(...)` per line. Transaction -1 holds the
 * aborted writes.
 */
export function readPlume(text: string): RegisterFile {
  const transactions = new Map<string, Growing>()
  for (const { line, number } of linesOf(text)) {
    const found = PLUME.exec(line)
    if (found === null) throw notUnderstood(line, number, 'r(KEY,VALUE,SESSION,TRANSACTION) or w(...)')
    const [session = 0, id] = found.slice(4).map(exactInteger)
    const transaction = transactions.get(`${session} ${id}`) ?? {
      ops: [],
      session,
      name: `T${number}`,
      ...(id === -1 ? { status: 'aborted' } : {}),
    }
    transaction.ops.push(operationOf(found))
    transactions.set(`${session} ${id}`, transaction)
  }
  return withoutInitialWrites([...transactions.values()])
}

/**
 * Drops the writes that record the initial state, which precedes all transactions wherever it stands in the file. Plume
 * needs unique values, and ignores every write of 0. In a file whose values repeat, 0 may be an ordinary value. There
 * the initial state is a transaction that only writes zeros, and is the first of the file or alone in its session.
 */
function withoutInitialWrites(all: readonly Growing[]): RegisterFile {
  if (!all.some(({ ops }) => ops.some(writesZero))) return { history: all, initial: 0 }
  const writes = all.flatMap(({ ops, status }) => ops.filter((op) => op[0] === 'w' && op[2] !== 0 && !status))
  const isUnique = new Set(writes.map(String)).size === writes.length
  const sessions = Map.groupBy(all, ({ session }) => session)
  const dropped: string[] = []
  const history = all.flatMap((transaction, at) => {
    const { ops, session, name } = transaction
    const isInitial = ops.every(writesZero) && (at === 0 || sessions.get(session)?.length === 1)
    if (!isInitial && !(isUnique && ops.some(writesZero))) return [transaction]
    dropped.push(name)
    return ops.every(writesZero) ? [] : [{ ...transaction, ops: ops.filter((op) => !writesZero(op)) }]
  })
  const others = dropped.length > 1 ? ` and ${dropped.length - 1} more` : ''
  const note = `The writes of 0 in ${dropped[0]}${others} count as the initial state, as they do in Plume.`
  return { history, initial: 0, notes: dropped.length === 0 ? [] : [note] }
}

function writesZero([f, , value]: Operation): boolean {
  return f === 'w' && value === 0
}

/**
 * Reads AWDIT's format, which has one `w KEY VALUE` or `r KEY VALUE` per line. A line of `-` ends a transaction, and a
 * line of `=` ends a session.
 */
export function readAwdit(text: string): RegisterFile {
  const transactions: Growing[] = []
  let session = 0
  let isOpen = false
  for (const { line, number } of linesOf(text)) {
    const found = AWDIT.exec(line)
    if (found !== null) {
      if (!isOpen) transactions.push({ ops: [], session, name: `T${number}` })
      transactions.at(-1)?.ops.push(operationOf(found))
    } else if (/^=+$/.test(line)) session++
    else if (!/^-+$/.test(line)) throw notUnderstood(line, number, 'r KEY VALUE, w KEY VALUE, ----- or =====')
    isOpen = found !== null
  }
  return startingAt(0, transactions)
}

/** Yields the lines with their numbers, leaving out comments and empty lines. */
export function* linesOf(text: string): Generator<{ readonly line: string; readonly number: number }> {
  let number = 0
  for (const [, whole = ''] of text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    number++
    const line = whole.replace(/(#|\/\/).*/, '').trim()
    if (line !== '') yield { line, number }
  }
}

function operationOf([, f = '', key = '', value = '']: RegExpExecArray): Operation {
  return [f.toLowerCase() === 'w' ? 'w' : 'r', exactInteger(key), exactInteger(value)]
}

function notUnderstood(line: string, number: number, expected: string): MalformedHistory {
  return new MalformedHistory(`line ${number}: expected ${expected}, with integers; found ${shown(line)}`)
}
