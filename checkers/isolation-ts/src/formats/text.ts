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
  const history = [...transactions.values()]
  // Drop a first transaction that only writes zeros. IsoVista records the initial state that way, and it precedes all
  // transactions, whatever their sessions.
  const startsWithInitial = history[0]?.ops.every(([f, , value]) => f === 'w' && value === 0) === true
  return { history: history.slice(startsWithInitial ? 1 : 0), initial: 0 }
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
function* linesOf(text: string): Generator<{ readonly line: string; readonly number: number }> {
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
