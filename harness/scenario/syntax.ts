/** Parses a user's source files, and finds what a name stands for, also through relative imports. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, resolve } from 'node:path'
import type * as Parser from '@babel/parser'
import type * as Types from '@babel/types'
import type { Node, Program } from '@babel/types'
import { isUsersFile } from '../core/plan/users-error.ts'

/** Babel loads on first use, so that only a plan with code pays for it. */
const require = createRequire(import.meta.url)
let types: typeof Types

const programs = new Map<string, { readonly text: string; readonly program: Program }>()
const parents = new WeakMap<Node, Node>()
/** Holds the declarations of each scope. Where in doubt, a name gets a wider scope or a declaration too many, and never too few. */
const scopes = new WeakMap<Node, { readonly name: string; readonly declaration: Node }[]>()

/** Returns undefined if the file is ordeal's own, or cannot be read or parsed. */
export function programOf(file: string): Program | undefined {
  if (!isUsersFile({ file })) return undefined
  const { parse }: typeof Parser = require('@babel/parser')
  types ??= require('@babel/types')
  try {
    const text = readFileSync(file, 'utf8')
    const known = programs.get(file)
    if (known?.text === text) return known.program
    const plugins: Parser.ParserPlugin[] = [/\.[cm]?ts$/.test(file) ? 'typescript' : 'jsx', 'decorators-legacy']
    const { program } = parse(text, { sourceType: 'module', sourceFilename: file, plugins })
    types.traverse(program, (node, ancestors) => {
      const parent = ancestors.at(-1)
      if (parent !== undefined) parents.set(node, parent.node)
      declareNamesOf(node)
    })
    programs.set(file, { text, program })
    return program
  } catch {
    return undefined
  }
}

export function parentOf(node: Node): Node | undefined {
  return parents.get(node)
}

/** Returns the nodes around this one, the innermost first. */
export function ancestorsOf(node: Node): readonly Node[] {
  const parent = parentOf(node)
  return parent === undefined ? [] : [parent, ...ancestorsOf(parent)]
}

/** Returns the nodes directly inside this one, without type annotations. */
export function childrenOf(node: Node): readonly Node[] {
  const children = (types.VISITOR_KEYS[node.type] ?? []).flatMap((key): unknown => Reflect.get(node, key))
  return children.filter((child) => types.isNode(child)).filter((child) => !types.isTSType(child))
}

export function nodesIn(node: Node): readonly Node[] {
  return [node, ...childrenOf(node).flatMap(nodesIn)]
}

function declareNamesOf(node: Node): void {
  const around = (isScope: (each: Node) => boolean) => ancestorsOf(node).find(isScope)
  const block = () => around(types.isScopable)
  const hoisted = () => around((each) => types.isFunction(each) || types.isProgram(each))
  if (types.isFunction(node)) for (const parameter of node.params) declare(parameter, parameter, node)
  if (node.type === 'CatchClause' && node.param) declare(node.param, node.param, node)
  if (node.type === 'FunctionExpression') declare(node.id, node, node)
  // Outside strict mode, a plain function is also visible after its block.
  if (node.type === 'FunctionDeclaration') declare(node.id, node, node.generator ? block() : hoisted())
  if (node.type === 'ClassDeclaration' || node.type === 'TSModuleDeclaration') declare(node.id, node, block())
  if (node.type === 'TSImportEqualsDeclaration') declare(node.id, node, block())
  if (node.type === 'ImportDeclaration') for (const each of node.specifiers) declare(each.local, each, block())
  if (node.type === 'VariableDeclaration')
    for (const each of node.declarations) declare(each.id, each, node.kind === 'var' ? hoisted() : block())
  // An assignment counts as one more declaration, since it gives the name another value.
  if (node.type === 'AssignmentExpression') declare(node.left, node, around(types.isProgram))
  if (types.isForXStatement(node) && node.left.type !== 'VariableDeclaration')
    declare(node.left, node.right, around(types.isProgram))
}

function declare(pattern: Node | null | undefined, declaration: Node, scope: Node | undefined): void {
  if (!pattern || scope === undefined) return
  const declared = scopes.get(scope) ?? []
  for (const node of nodesIn(pattern)) if (node.type === 'Identifier') declared.push({ name: node.name, declaration })
  scopes.set(scope, declared)
}

/** Returns the declarations of this name in these scopes, and so also those that are shadowed. */
function declarationsOf(name: string, around: readonly Node[]): readonly Node[] {
  const declared = around.flatMap((scope) => scopes.get(scope) ?? [])
  return declared.filter((each) => each.name === name).map(({ declaration }) => declaration)
}

/** Returns what a name or an import may stand for. An import stands for the whole program if its export cannot be identified. */
export function targetsOf(node: Node): readonly Node[] {
  const member = namespaceMemberOf(node)
  if (member !== undefined) return member
  const file = importedFile(node)
  const program = file === undefined ? undefined : programOf(file)
  if (program !== undefined) return exportsOf(program, importOf(node)?.name)
  const parent = parentOf(node)
  const isUse = node.type === 'Identifier' && parent && types.isReferenced(node, parent, parentOf(parent))
  return isUse ? declarationsOf(node.name, ancestorsOf(node)) : []
}

/** Returns the export that `h.name` stands for after `import * as h`, or undefined for any other node. */
export function namespaceMemberOf(node: Node): readonly Node[] | undefined {
  if (node.type !== 'MemberExpression' || node.computed || node.property.type !== 'Identifier') return undefined
  const [target, ...others] = targetsOf(node.object)
  const file = target?.type === 'ImportNamespaceSpecifier' && others.length === 0 ? importedFile(target) : undefined
  const program = file === undefined ? undefined : programOf(file)
  return program && exportsOf(program, node.property.name)
}

function exportsOf(program: Program, name: string | undefined): readonly Node[] {
  for (const statement of program.body) {
    if (statement.type === 'ExportDefaultDeclaration' && name === 'default') {
      const { declaration } = statement
      return declaration.type === 'FunctionDeclaration' && declaration.id
        ? declarationsOf(declaration.id.name, [program])
        : [declaration]
    }
    if (statement.type !== 'ExportNamedDeclaration' || name === undefined) continue
    if (statement.declaration && Object.hasOwn(types.getOuterBindingIdentifiers(statement.declaration), name))
      return declarationsOf(name, [program])
    const specifier = statement.specifiers.find(({ exported }) => types.isIdentifier(exported, { name }))
    if (specifier?.type === 'ExportSpecifier') return [statement.source ? specifier : specifier.local]
  }
  return [program]
}

/** Returns the module from which this node imports, and the name of the export if it takes only one. */
export function importOf(node: Node): { readonly module: string; readonly name?: string } | undefined {
  const parent = parentOf(node)
  if (
    node.type === 'CallExpression' &&
    (types.isImport(node.callee) || types.isIdentifier(node.callee, { name: 'require' }))
  )
    return types.isStringLiteral(node.arguments[0]) ? { module: node.arguments[0].value } : undefined
  if (node.type === 'ExportAllDeclaration') return { module: node.source.value }
  if (!types.isModuleSpecifier(node) || !parent || !('source' in parent) || !types.isStringLiteral(parent.source))
    return undefined
  const module = parent.source.value
  if (node.type === 'ImportDefaultSpecifier') return { module, name: 'default' }
  if (node.type === 'ImportSpecifier' && node.imported.type === 'Identifier')
    return { module, name: node.imported.name }
  return node.type === 'ExportSpecifier' ? { module, name: node.local.name } : { module }
}

/** Returns the user's code file that a relative import names. As in vitest, the import may lack the ending, or have `.js` for `.ts`. */
export function importedFile(node: Node): string | undefined {
  const module = importOf(node)?.module
  if (!module?.startsWith('.') || module.endsWith('.json')) return undefined
  const path = resolve(dirname(node.loc?.filename ?? ''), module)
  if (!isUsersFile({ file: path })) return undefined
  const guesses = [
    path.replace(/js$/, 'ts'),
    ...['.js', '.ts', '/index.js', '/index.ts'].map((ending) => path + ending),
  ]
  const found = [path, ...guesses].find((file) => existsSync(file) && statSync(file).isFile())
  return found === undefined ? path : realpathSync(found)
}
