/** Describes the parts of a plan in a few words, for timelines, reports and errors. */
import type { FileCall, FilePoint } from '../faults/file-points.ts'
import type { Json } from '../json.ts'
import { listed } from '../listed.ts'
import { isMapping } from './declaration.ts'
import { durationText, quantityText, shortName } from './quantity.ts'
import type { Action, FileLine, NodeChoice, Trigger } from './step.ts'

/** The `file` of a plan that has none. Its `line` is then the number of a step. */
export const INLINE = 'inline plan'

/** Formats a location in a plan file, such as 'x.yaml:3'. */
export function placeText({ file, line }: FileLine): string {
  if (line === undefined) return file
  return file === INLINE ? `step ${line} of the plan` : `${file}:${line}`
}

/** Returns 'plan.ts:7' without the folder, so that a run's copy of a plan has the same places as the original. */
export function fileAndLine({ file, line }: FileLine): string {
  return `${file.replace(/^.*[/\\]/, '')}:${line}`
}

/** Describes a step's target nodes, such as 'n1 and n2' or 'follower (not n1)'. */
function nodesText(choice: NodeChoice): string {
  if (typeof choice === 'string') return choice
  if (!('role' in choice)) return listed(choice.map(nodesText)) || 'no node'
  const count = choice.count === undefined ? '' : `${choice.count} of `
  return `${count}${choice.role}${choice.not === undefined ? '' : ` (not ${nodesText(choice.not)})`}`
}

/** Describes a plan step's action, such as 'kill leader'. */
export function actionText(action: Action): string {
  switch (action.do) {
    case 'fault':
      return faultText(action)
    case 'cut':
      return cutText(action)
    case 'heal':
      return `heal ${nodesText(action.what)}`
    case 'wait':
      return action.ns === 0 ? 'wait' : `wait ${durationText(action.ns)}`
    case 'steps':
      return action.bodies.length === 1 ? 'run steps' : 'run steps side by side'
    default:
      return `${action.do} ${nodesText(action.nodes)}${withText(Object.entries(action.parameters ?? {}).map(parameterText))}`
  }
}

function cutText({ from, to, isOneWay, delayUs, port, resets }: Action & { readonly do: 'cut' }): string {
  const links = `${nodesText(from)} ${isOneWay ? '->' : '<->'} ${nodesText(to)}${port === undefined ? '' : ` on port ${port}`}`
  if (resets) return `reset-connections ${links}`
  return delayUs === undefined ? `cut ${links}` : `lag ${links} by ${durationText(delayUs * 1e3)}`
}

function faultText({ family, nodes, parameters, hasSides }: Action & { readonly do: 'fault' }): string {
  if (hasSides) return `${family} ${[nodes].flat().map(nodesText).join(' | ')}`
  const hit = nodesText(nodes)
  if (family === 'partition' && parameters['direction'] === 'both') return `isolate ${hit}`
  // A plan recorded from a run lists every parameter, so omit those that have no effect, and the shuffle seed `order`.
  const given = Object.entries(parameters)
    .filter(([name, value]) => Boolean(value) && value !== 'both' && name !== 'order')
    .map(parameterText)
  const [, offset] = /^offset \+?(\S+)$/.exec(given.join(' ')) ?? []
  if (family === 'wall-jump' && offset !== undefined)
    return `skew ${hit} by ${offset.startsWith('-') ? '' : '+'}${offset}`
  return `${family} ${hit}${withText(given)}`
}

function parameterText([name, value]: readonly [string, Json]): string {
  if (isMapping(value)) return `${name} ${assignmentsText(value)}`
  return `${typeof value === 'number' ? shortName(name) : name} ${quantityText(name, value)}`
}

/** Writes a parameter's value as on a command line, such as 'fsync=off heap=1g' or 'etcdctl defrag'. */
export function assignmentsText(value: Json): string {
  return (isMapping(value) ? Object.entries(value).map((pair) => pair.join('=')) : [value].flat()).join(' ')
}

function withText(parameters: readonly string[]): string {
  return parameters.length === 0 ? '' : ` with ${listed(parameters)}`
}

/** Describes the event that a plan step waits for, such as 'a new leader'. */
export function triggerText(trigger: Trigger): string {
  const where = (word: string, nodes?: readonly string[]) =>
    nodes === undefined ? '' : ` ${word} ${listed(nodes, 'or')}`
  switch (trigger.on) {
    case 'new-leader':
      return 'a new leader'
    case 'log':
      return `a log line${where('of', trigger.nodes)} that matches /${trigger.pattern}/${trigger.flags ?? ''}`
    case 'mark':
      return `the mark '${trigger.name}'${where('at', trigger.nodes)}`
    case 'start':
    case 'exit':
      return `the ${trigger.on}${where('of', trigger.nodes ?? ['a node'])}`
    case 'file':
      return `the ${trigger.moment === 'before' ? 'start' : 'end'} of ${pointText(trigger)}${where('at', trigger.nodes)}`
    case 'operation':
      return `${operationText(trigger)}${where('at', trigger.nodes)}`
    case 'message':
      return `${withArticle(trigger.pattern.type)} message${where('from', trigger.pattern.from)}${where('to', trigger.pattern.to)}`
  }
}

export const CALL_WORDS: { readonly [call in FileCall]: { readonly noun: string; readonly past: string } } = {
  write: { noun: 'write', past: 'wrote to' },
  sync: { noun: 'sync', past: 'synced' },
  create: { noun: 'creation', past: 'created' },
  rename: { noun: 'rename', past: 'renamed' },
  truncate: { noun: 'resizing', past: 'resized' },
  delete: { noun: 'deletion', past: 'deleted' },
}

/** Describes a point, such as 'a sync of *.wal' or 'the 4th sync after it renamed snap/*.snap.db to snap/db'. */
export function pointText({ glob, call, to, isKind, later, of, nth }: Omit<FilePoint, 'moment'>): string {
  const shown = (path: string): string => (isKind ? path.split('/').slice(-2).join('/') : path)
  const paths = to === undefined ? shown(glob) : `${shown(glob)} to ${shown(to)}`
  const { noun, past } = CALL_WORDS[call]
  if (later === undefined) return `${nth === undefined ? 'a' : `the ${ordinal(nth)}`} ${noun} of ${paths}`
  // Without `to`, the glob may have matched either path of the rename.
  const direction = call === 'rename' && to === undefined ? 'a file from or to ' : ''
  return `the ${ordinal(nth ?? 1)} ${later}${of === undefined ? '' : ` of ${shown(of)}`} after it ${past} ${direction}${paths}`
}

/** Describes the client operation that a plan step waits for, such as 'the 100th write of k1 that completes with ok'. */
function operationText({
  nth,
  f = 'operation',
  type = 'invoke',
  key,
  value,
}: Trigger & { readonly on: 'operation' }): string {
  return [
    nth === undefined ? withArticle(f) : `the ${ordinal(nth)} ${f}`,
    key === undefined ? '' : ` of ${key}`,
    value === undefined ? '' : ` with the value ${JSON.stringify(value)}`,
    type === 'invoke' ? '' : ` that completes with ${type}`,
  ].join('')
}

export function withArticle(word: string): string {
  return `${/^[aeiou]/.test(word) ? 'an' : 'a'} ${word}`
}

function ordinal(n: number): string {
  const isTeen = Math.floor(n / 10) % 10 === 1
  return `${n}${(isTeen ? undefined : ['th', 'st', 'nd', 'rd'][n % 10]) ?? 'th'}`
}
