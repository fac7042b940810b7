/**
 * Reads the source of a TypeScript plan, for two things that leave no trace when it runs: an assertion that holds, and a call of a
 * generator function whose result is dropped. Every doubt counts in favour of the plan.
 */
import type { CallExpression, Node } from '@babel/types'
import { FAMILY_VERBS } from '../core/faults/built-in.generated.ts'
import { methodName } from '../core/plan/grammar.ts'
import { planMistake } from '../core/plan/mistake.ts'
import type { FaultPlan, FileLine } from '../core/plan/step.ts'
import {
  ancestorsOf,
  childrenOf,
  importedFile,
  importOf,
  namespaceMemberOf,
  nodesIn,
  parentOf,
  programOf,
  targetsOf,
} from './syntax.ts'

const ASSERTION_NAME = /^(?:(?:assert|expect)(?:[A-Z_]\w*)?|should)$/
const ASSERTION_MODULE = /^(?:(?:node:)?assert(?:\/strict)?|chai)$/
const FAULT_METHODS = [...FAMILY_VERBS, 'isolate', 'skew', 'cut', 'lag', 'fault', 'elect'].map(methodName)

/**
 * Marks a plan that tests nothing unless it injects a fault. Throws UsageError PLAN_MISTAKE if its code calls a helper without `yield*`.
 * A plan with a `time` and no step at all is what ordeal itself writes for a run without faults, and means `--nemesis none`.
 */
export function withCodeRead(plan: FaultPlan): FaultPlan {
  const { body, timeNs, isAimed, crashPoints, sweep, serviceSteps, definedAt } = plan
  const isNone = typeof body !== 'function' && body.length === 0 && timeNs !== undefined
  if (isNone || (isAimed ?? crashPoints ?? sweep ?? serviceSteps) !== undefined) return plan
  if (definedAt === undefined) return { ...plan, needsFault: true }
  const program = programOf(definedAt.file)
  if (program === undefined) return plan
  const [call, ...others] = nodesIn(program).filter((node) => isPlanCall(node, definedAt.line))
  // The line is no guide if it has several plans, or if a compiler has moved it.
  if (call === undefined || others.length > 0) return mayAssert(program) ? plan : { ...plan, needsFault: true }
  refuseDroppedHelpers(call)
  return mayAssert(call) ? plan : { ...plan, needsFault: true }
}

/** Returns the lines of a file that call a method with the name of a fault. */
export function faultLinesIn(file: string): readonly FileLine[] {
  const program = programOf(file)
  return (program ? nodesIn(program) : []).flatMap((node) => {
    const isFault = node.type === 'CallExpression' && FAULT_METHODS.includes(nameOf(node.callee))
    return isFault && node.callee.loc ? { file, line: node.callee.loc.end.line } : []
  })
}

function isPlanCall(node: Node, line: number | undefined): boolean {
  if (node.type !== 'CallExpression' || node.callee.loc?.end.line !== line) return false
  const names = [nameOf(node.callee), ...targetsOf(node.callee).map((target) => importOf(target)?.name)]
  return names.includes('plan')
}

/** Returns 'kill' for both `kill` and `t.kill`. */
function nameOf(node: Node): string {
  if (node.type === 'MemberExpression' && !node.computed) return nameOf(node.property)
  return node.type === 'Identifier' ? node.name : ''
}

function reachedFrom(start: Node, next: (node: Node) => readonly Node[]): ReadonlySet<Node> {
  const reached = new Set([start])
  for (const node of reached) for (const each of next(node)) reached.add(each)
  return reached
}

/** Returns true if a run without faults could reach an assertion, or code that cannot be read here. */
function mayAssert(start: Node): boolean {
  const reached = reachedFrom(start, (node) => [...childrenUpToFault(node), ...targetsOf(node), ...ownerOfThis(node)])
  // A parameter of a function around the plan may be anything, as in `(check) => plan(function* (t) { check(t) })`.
  const passedIn = ancestorsOf(start).flatMap(parametersOf)
  return [...reached].some((node) => isAssertion(node) || isUnreadableImport(node) || passedIn.includes(node))
}

function ownerOfThis(node: Node): readonly Node[] {
  if (node.type !== 'ThisExpression') return []
  return ancestorsOf(node).filter(({ type }) =>
    ['ClassDeclaration', 'ClassExpression', 'ObjectExpression'].includes(type),
  )
}

function parametersOf(node: Node): readonly Node[] {
  return 'params' in node ? node.params : []
}

function childrenUpToFault(node: Node): readonly Node[] {
  // The name of a namespace stands for its whole file, of which only this member is used.
  if (namespaceMemberOf(node) !== undefined) return []
  const children = childrenOf(node)
  const fault = node.type === 'BlockStatement' ? children.findIndex(isFault) : -1
  return fault < 0 ? children : children.slice(0, fault + 1)
}

/** Returns true for `yield* t.kill(...)` and the like, as a statement of its own or as the value of a variable. */
function isFault(node: Node): boolean {
  if (node.type === 'ExpressionStatement') return isFault(node.expression)
  if (node.type === 'VariableDeclaration') return node.declarations.some(({ init }) => init && isFault(init))
  if (node.type !== 'YieldExpression' || node.argument?.type !== 'CallExpression') return false
  const { callee } = node.argument
  if (callee.type !== 'MemberExpression' || !FAULT_METHODS.includes(nameOf(callee))) return false
  // The verbs come as a parameter. An object of the user's may have a method of the same name.
  const parameters = ancestorsOf(node).flatMap(parametersOf)
  return targetsOf(callee.object).some((target) => parameters.includes(target))
}

function isAssertion(node: Node): boolean {
  if (node.type === 'ThrowStatement') return true
  if (node.type === 'CallExpression' && ASSERTION_NAME.test(nameOf(node.callee))) return true
  if (node.type === 'MemberExpression') return ASSERTION_NAME.test(nameOf(node.object))
  const { module = '', name = '' } = importOf(node) ?? {}
  return ASSERTION_MODULE.test(module) || ASSERTION_NAME.test(name)
}

function isUnreadableImport(node: Node): boolean {
  return importedFile(node) !== undefined && targetsOf(node).length === 0
}

function refuseDroppedHelpers(start: Node): void {
  for (const node of reachedFrom(start, (each) => [...childrenOf(each), ...certainTargetOf(each)])) {
    const helper = node.type === 'CallExpression' && isDropped(node) ? helperOf(node) : undefined
    if (helper === undefined || !isGenerator(helper)) continue
    throw planMistake(
      helper.loc ? { file: helper.loc.filename, line: helper.loc.start.line } : undefined,
      `the steps of '${nameOf(helper)}' are never executed, because it is called without \`yield*\``,
      `Write \`yield* ${nameOf(helper)}(...)\`, with the star. To call it for each item of a list, use a \`for\` loop.`,
    )
  }
}

/** Returns the one thing that a name or an import stands for, or nothing if there is any doubt. */
function certainTargetOf(node: Node): readonly Node[] {
  const targets = targetsOf(node)
  return targets.length === 1 ? targets.filter(({ type }) => type !== 'Program') : []
}

function isDropped(node: Node): boolean {
  const parent = parentOf(node)
  if (parent?.type === 'AwaitExpression') return isDropped(parent)
  return parent?.type === 'ExpressionStatement' || (parent?.type === 'UnaryExpression' && parent.operator === 'void')
}

/** Returns the name in `name()`, `list.forEach(name)` or `list.forEach(() => name())`. */
function helperOf({ callee, arguments: [first] }: CallExpression): Node | undefined {
  if (callee.type === 'Identifier' || namespaceMemberOf(callee) !== undefined) return callee
  if (nameOf(callee) !== 'forEach') return undefined
  if (first?.type === 'ArrowFunctionExpression' && first.body.type === 'CallExpression') return helperOf(first.body)
  return first?.type === 'Identifier' ? first : undefined
}

function isGenerator(name: Node): boolean {
  const values = reachedFrom(name, (node) =>
    node.type === 'VariableDeclarator' && node.id.type === 'Identifier' && node.init
      ? [node.init]
      : certainTargetOf(node),
  )
  return [...values].some((node) => 'generator' in node && node.generator)
}
