/** Describes the parts of a plan in a few words, for timelines, reports and errors. */
import { durationText } from './quantity.ts'
import type { Action, NodeChoice, Place, PlanStep, Trigger } from './step.ts'

/** Returns a text such as 'x.yaml:3'. */
export function placeText({ file, line }: Place): string {
  return line === undefined ? file : `${file}:${line}`
}

/** Returns a text such as 'n1 and n2' or 'leader (not old)'. */
export function nodesText(choice: NodeChoice): string {
  if (typeof choice === 'string') return choice
  if (!('role' in choice)) return listed(choice.map(nodesText), 'and') || 'no node'
  const count = choice.count === undefined ? '' : `${choice.count} of `
  return `${count}${choice.role}${choice.not === undefined ? '' : ` (not ${nodesText(choice.not)})`}`
}

function listed(words: readonly string[], last: string): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${last} ${words.at(-1)}`
}

/** Returns a text such as 'kill leader'. */
export function actionText(action: Action): string {
  switch (action.do) {
    case 'fault': {
      const isIsolation = action.family === 'partition' && action.parameters['direction'] === 'both'
      return `${isIsolation ? 'isolate' : action.family} ${nodesText(action.nodes)}`
    }
    case 'cut':
      return `cut ${nodesText(action.from)} ${action.isOneWay ? '->' : '<->'} ${nodesText(action.to)}`
    case 'heal':
      return `heal ${nodesText(action.what)}`
    case 'choose':
      return `choose ${nodesText(action.nodes)}`
    case 'wait':
      return action.ns === 0 ? 'wait' : `wait ${durationText(action.ns)}`
    case 'steps':
      return action.bodies.length === 1 ? 'run steps' : 'run steps side by side'
  }
}

/** Returns a text such as 'a new leader'. */
export function triggerText(trigger: Trigger): string {
  const where = (word: string, nodes?: readonly string[]) =>
    nodes === undefined ? '' : ` ${word} ${listed(nodes, 'or')}`
  switch (trigger.on) {
    case 'new-leader':
      return 'a new leader'
    case 'log':
      return `a log line${where('of', trigger.nodes)} that matches /${trigger.pattern}/${trigger.flags ?? ''}`
    case 'start':
    case 'exit':
      return `the ${trigger.on}${where('of', trigger.nodes ?? ['a node'])}`
    case 'operation': {
      const { nth, f, type, key, value, nodes } = trigger
      const fields = Object.entries({ f, type, key, value }).filter(([, given]) => given !== undefined)
      const such = fields.map(([name, given]) => `${name} ${typeof given === 'string' ? given : JSON.stringify(given)}`)
      const which = nth === undefined ? 'an operation' : `operation number ${nth}`
      return `${which}${such.length === 0 ? '' : ` with ${listed(such, 'and')}`}${where('at', nodes)}`
    }
    case 'message':
      return `a message of the type ${trigger.pattern.type}${where('from', trigger.pattern.from)}${where('to', trigger.pattern.to)}`
  }
}

/** Returns a text such as 'pause it for 3s, 200ms after a new leader, 5 times'. */
export function stepText({ action, atNs, when, afterNs, times, duringNs, everyNs }: PlanStep): string {
  const timed = (word: string, ns?: number) => (ns === undefined ? '' : `${word} ${durationText(ns)}`)
  const { forNs, flapNs } = action.do === 'fault' || action.do === 'cut' ? action : {}
  const delay = afterNs === undefined ? 'on' : `${durationText(afterNs)} after`
  return [
    `${actionText(action)}${timed(' for', forNs)}`,
    timed('flapping every', flapNs),
    timed(when === undefined ? 'at' : 'from', atNs),
    when === undefined ? timed('after', afterNs) : `${delay} ${triggerText(when)}`,
    timed('every', everyNs),
    times === 'forever' ? 'until the run ends' : (times ?? 1) > 1 ? `${times} times` : '',
    timed('during', duringNs),
  ]
    .filter((part) => part !== '')
    .join(', ')
}
