/**
 * Builds the end of a run's page: the list of what the run left out, and the links to its files. The links are
 * relative, so the run's folder can be moved or sent as a whole.
 */

import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { nodesCalled } from '../nodes-called.ts'
import { clipped } from '../visible.ts'
import { bulletList, card, factList } from './blocks.ts'
import { type Content, html, type Markup, ownLines } from './markup.ts'

const FILES: readonly (readonly [string, string])[] = [
  ['history.jsonl', 'every op, one JSON object a line'],
  ['record.json', 'everything on this page, and more'],
  ['scenario.json', 'what the run was started from'],
  ['schedule.json', 'the random faults, if any were drawn'],
]
const PLAN_FILE = ['plan.yaml', 'the faults of this run as a plan, which --nemesis runs'] as const
const MOST_NODES = 50

export function leftOut({ leftOut: notes }: RunRecord): Content {
  if (notes.length === 0) return undefined
  const items = notes.slice(0, 100).map((text) => clipped(text, 600))
  return card('left-out', 'Left out', bulletList(items, 'reasons'))
}

export function files(record: RunRecord, history: History, hasPlanFile: boolean): Markup {
  const nodes = nodesOf(record, history)
  const logLinks = nodes.map((node, i) => [
    i > 0 && ', ',
    html`<a href="nodes/${encodeURIComponent(node.toWellFormed())}/">${clipped(node, 60)}</a>`,
  ])
  const facts = [...FILES, ...(hasPlanFile ? [PLAN_FILE] : [])].map(([name, what]): [Content, Content] => [
    html`<a href="${name}">${name}</a>`,
    what,
  ])
  if (nodes.length > 0) facts.push(['Logs of the nodes', logLinks])
  return card('files', 'Files of this run', ownLines(factList(facts)))
}

/**
 * Returns the nodes that have log files, which only containers do. A simulated system is recognized by having no
 * version, image or containers.
 */
function nodesOf(record: RunRecord, history: History): readonly string[] {
  const { scenario, faults } = record
  if ((scenario.version ?? scenario.image ?? scenario.attached?.containers) === undefined) return []
  const names = new Set([...nodesCalled(record, history), ...faults.flatMap(({ nodes }) => nodes)])
  // The names '.' and '..' survive encodeURIComponent, so their links would lead to the wrong folder.
  return [...names]
    .filter((name) => !/^\.*$/.test(name))
    .sort()
    .slice(0, MOST_NODES)
}
