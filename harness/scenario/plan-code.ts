/**
 * Reads the source of a TypeScript plan, for two things that leave no trace when it runs: an assertion that holds, and a call of a
 * generator function whose result is dropped. It follows names to their declarations, also through relative imports.
 */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { FAMILY_VERBS } from '../core/faults/built-in.generated.ts'
import { methodName } from '../core/plan/grammar.ts'
import { planMistake } from '../core/plan/mistake.ts'
import type { FaultPlan, FileLine } from '../core/plan/step.ts'
import { isUsersFile } from '../core/plan/users-error.ts'

/** In `code`, comments and the contents of strings are blanked, so its offsets are those of `text`. */
type Source = { readonly file: string; readonly text: string; readonly code: string }
/** One statement of a file. */
type Piece = { readonly source: Source; readonly offset: number; readonly code: string }

const COMMENT_OR_LITERAL =
  /\/\/.*|\/\*[\s\S]*?\*\/|(['"])(?:\\.|(?!\1)[^\\\n])*\1|`(?:\\[\s\S]|[^\\`])*`|(?<=[(,:=]\s*)\/(?:\\.|[^\\/\n])+\//g
const ASSERTION = /\b(?:assert|expect)(?:[A-Z]\w*)?\s*[.(<]|\.should\b|\bAssertionError\b/
const ASSERTION_MODULE = /^(?:(?:node:)?assert(?:\/strict)?|chai)$/
const FAULT_METHODS = [...FAMILY_VERBS, 'isolate', 'skew', 'cut', 'lag', 'fault', 'elect'].map(methodName).join('|')
/** Matches a line that injects a fault, unless it is the body of a condition or a loop without braces. */
const FAULT_STATEMENT = new RegExp(
  String.raw`(?<!\b(?:if|else|for|while)\b[^{\n]*\n)^[ \t]*(?:(?:const|let)\s[^=]*=\s*)?yield\*\s*\w+\.(?:${FAULT_METHODS})\(`,
  'm',
)
const GENERATOR = /^(?:function\s*\*|\w+\s+[\w$]+[^=]*=\s*function\s*\*)/
/** Matches the code before a call that is a statement of its own, or the whole of a callback of `forEach`. */
const BEFORE_STATEMENT =
  /(?:[;{})]|\belse|\bawait|\bvoid|[\w$\]'"`] *\r?\n|\.forEach\((?:(?:\([^()]*\)|[\w$]+)\s*=>)?)\s*$/

/**
 * Marks a plan that tests nothing unless it injects a fault. Throws UsageError PLAN_MISTAKE if its code calls a helper without `yield*`.
 * A plan with a `time` and no step at all is what ordeal itself writes for a run without faults, and means `--nemesis none`.
 */
export function withCodeRead(plan: FaultPlan): FaultPlan {
  const { body, timeNs, isAimed, crashPoints, sweep, serviceSteps, definedAt } = plan
  const isNone = typeof body !== 'function' && body.length === 0 && timeNs !== undefined
  if (isNone || (isAimed ?? crashPoints ?? sweep ?? serviceSteps) !== undefined) return plan
  if (definedAt === undefined) return { ...plan, needsFault: true }
  const pieces = piecesFrom(definedAt)
  for (const piece of pieces) refuseDroppedHelpers(piece)
  // Evaluated code has no file, and may assert.
  return pieces.length === 0 || pieces.some(asserts) ? plan : { ...plan, needsFault: true }
}

/** Returns the statement at this place, and the declarations that it uses, directly or not. */
function piecesFrom({ file, line = 1 }: FileLine): readonly Piece[] {
  const source = sourceOf(file)
  if (source === undefined) return []
  const lineOffset = source.code.split('\n', line - 1).reduce((sum, { length }) => sum + length + 1, 0)
  const column = source.code.slice(lineOffset).search(/(?<=^.*)\bplan\s*\(/)
  // The place is no guide if the function has another name here, or if a compiler has moved the lines.
  const first = column < 0 ? { source, offset: 0, code: source.code } : pieceAt(source, lineOffset + column)
  const pieces = new Map([[`${file} ${first.offset}`, first]])
  for (const piece of pieces.values())
    for (const used of namesIn(piece).flatMap((name) => declarationsOf(name, piece.source)))
      pieces.set(`${used.source.file} ${used.offset}`, used)
  return [...pieces.values()]
}

/** Returns true if the code has an assertion that a run without faults could reach. */
function asserts(piece: Piece): boolean {
  const imported = namesIn(piece).filter((name) => ASSERTION_MODULE.test(importOf(name, piece.source)?.module ?? ''))
  const assertion = new RegExp([ASSERTION.source, ...imported.map((name) => String.raw`\b${name}\b`)].join('|'), 'g')
  return [...piece.code.matchAll(assertion)].some(
    ({ index }) => !FAULT_STATEMENT.test(withoutBlocks(piece.code.slice(0, index))),
  )
}

/** Removes the closed blocks, which a run may have skipped on its way to the end of this code. */
function withoutBlocks(code: string): string {
  const shorter = code.replace(/{[^{}]*}/g, '')
  return shorter === code ? code : withoutBlocks(shorter)
}

function refuseDroppedHelpers({ source, offset, code }: Piece): void {
  for (const { 1: name = '', index } of code.matchAll(/(?<![\w$.])(\w+)(?=\(|(?<=\.forEach\(\w+)\))/g)) {
    if (!BEFORE_STATEMENT.test(code.slice(Math.max(0, index - 200), index))) continue
    // The definition of a method goes on with its body, and a call whose result is used with a property.
    if (/^\w+\((?:[^()]|\([^()]*\))*\)\s*[{.:]/.test(code.slice(index))) continue
    const declarations = declarationsOf(name, source)
    if (declarations.length === 0 || !declarations.every((each) => GENERATOR.test(each.code))) continue
    throw planMistake(
      { file: source.file, line: source.code.slice(0, offset + index).split('\n').length },
      `the steps of '${name}' are never executed, because it is called without \`yield*\``,
      `Write \`yield* ${name}(...)\`, with the star. To call it for each item of a list, use a \`for\` loop.`,
    )
  }
}

/** Returns the names that the code uses, without those of properties. */
function namesIn({ code }: Piece): readonly string[] {
  return [...new Set(code.match(/(?<![\w$]|[^.]\.)[A-Za-z_]\w*(?![\w$])/g))]
}

/** Scopes are ignored, so a name may have several declarations. A default import, or one with `*`, stands for its whole file. */
function declarationsOf(name: string, source: Source, visited: readonly string[] = []): readonly Piece[] {
  const declaration = new RegExp(String.raw`\b(?:function\s*\*\s*|(?:function|const|let|var|class)\s+)${name}\b`, 'g')
  const own = [...source.code.matchAll(declaration)].map(({ index }) => pieceAt(source, index))
  const imported = importOf(name, source)
  if (own.length > 0 || !imported?.module.startsWith('.') || visited.includes(source.file)) return own
  const path = join(dirname(source.file), imported.module)
  const other = sourceOf(path) ?? sourceOf(`${path.replace(/\.js$/, '')}.ts`) ?? sourceOf(`${path}.js`)
  if (other === undefined) return []
  const found = imported.name === undefined ? [] : declarationsOf(imported.name, other, [...visited, source.file])
  return found.length > 0 ? found : [{ source: other, offset: 0, code: other.code }]
}

/** Returns the module from which the file imports or passes on this name, and the name that it has there. */
function importOf(
  name: string,
  { text, code }: Source,
): { readonly module: string; readonly name?: string } | undefined {
  for (const { 0: whole, 1: names = '', index } of code.matchAll(
    /\b(?:import|export)\s([\w\s,{}*$]+?)\bfrom\s*['"]/g,
  )) {
    const [match, original = name] = new RegExp(String.raw`(?:(\w+)\s+as\s+)?\b${name}\b(?!\s+as\b)`).exec(names) ?? []
    if (match === undefined) continue
    const [module = ''] = text.slice(index + whole.length).split(/['"]/, 1)
    return names.split('{')[1]?.includes(match) ? { module, name: original } : { module }
  }
  return undefined
}

function pieceAt(source: Source, offset: number): Piece {
  return { source, offset, code: statementAt(source.code, offset) }
}

/** A statement ends at a bracket that it has not opened, or at the end of a line if nothing is open there. */
function statementAt(code: string, offset: number): string {
  const rest = code.slice(offset)
  let depth = 0
  for (const { 0: mark, index } of rest.matchAll(/[([{]|[)\]}]|(?<=[\w)\]};'"`])[ \r]*\n(?!\s*[.?:{|&])/g)) {
    if ('([{'.includes(mark)) depth += 1
    else if (')]}'.includes(mark)) depth -= 1
    if (depth < 0 || (depth === 0 && mark.endsWith('\n'))) return rest.slice(0, index)
  }
  return rest
}

function sourceOf(file: string): Source | undefined {
  if (!isUsersFile({ file }) || !existsSync(file) || !statSync(file).isFile()) return undefined
  const text = readFileSync(file, 'utf8')
  const code = text.replace(COMMENT_OR_LITERAL, (found) => {
    const blank = found.replace(/[^\n]/g, ' ')
    return /^\/[/*]/.test(found) ? blank : `'${blank.slice(1, -1)}'`
  })
  return { file, text, code }
}
