/** Converts the statements of a transaction, as Jepsen and ordeal record them, into operations of isolation-ts. */
import { MalformedHistory, type Operation } from 'isolation-ts'

const FUNCTIONS = new Map<unknown, string>([
  ['read', 'r'],
  ['write', 'w'],
  ['a', 'append'],
])

/** The statements of Elle's closed-predicate test, which the checker does not model. */
const PREDICATE_TEST = new Set(['rp', 'insert', 'delete'])

/**
 * If the transaction has no answer, its reads get no value. Throws MalformedHistory. Keys and values are validated
 * later by isolation-ts.
 */
export function operationsOf(name: string, asked: unknown, answered: unknown): readonly Operation[] {
  if (answered === undefined) return withoutAnswers(parsed(name, asked))
  const ops = parsed(name, answered)
  const invoked = asked === null ? ops : parsed(name, asked)
  const agrees = (op: Operation, at: number) =>
    op.every((part, index) => part === invoked[at]?.[index] || isNested(part) || (op[0] === 'r' && index === 2))
  // The answer must repeat the invoked statements. Without this check, a bug in the client would look like an anomaly.
  if (ops.length !== invoked.length || !ops.every(agrees))
    throw new MalformedHistory(`${name}: its answer has other statements than its invocation`)
  return ops
}

function isNested(part: unknown): boolean {
  return typeof part === 'object' && part !== null
}

export function withoutAnswers(ops: readonly Operation[]): readonly Operation[] {
  return ops.map((op) => (op[0] === 'r' ? ['r', op[1]] : op))
}

function parsed(name: string, statements: unknown): readonly Operation[] {
  if (!Array.isArray(statements) || !statements.every((each) => Array.isArray(each) && each.length > 1))
    throw new MalformedHistory(
      `${name}: its value must be a list of statements, such as [["r", 1, null], ["append", 1, 5]]`,
    )
  return statements.map((statement) => {
    const f = String(statement[0]).replace(/^:/, '').toLowerCase()
    const usual = FUNCTIONS.get(f) ?? f
    if (PREDICATE_TEST.has(f))
      throw new MalformedHistory(
        `${name}: it has the statement '${f}', but predicate reads (rp), inserts and deletes are not supported`,
      )
    return (usual === statement[0] ? statement : [usual, ...statement.slice(1)]) as unknown as Operation
  })
}
