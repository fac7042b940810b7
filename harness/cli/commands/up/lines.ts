/** Executes one line of `ordeal up`. */
import { FAMILY_VERBS } from '../../../core/faults/built-in.generated.ts'
import { planMistake } from '../../../core/plan/mistake.ts'
import { readSteps } from '../../../core/plan/read.ts'
import { runFaults } from '../../../fixture/during.ts'
import { HEAL_ALL } from '../../../fixture/live-faults.ts'
import type { Session } from '../../../fixture/session.ts'
import { parseData } from '../../../plugins/data-file.ts'
import { shippedPlans } from '../../../scenario/shipped-plans.ts'

export const HELP = `
  kill leader     any step of a plan, also: pause n2 for 3s, cut [n1, n2]
  ./plan.yaml     read this plan, and run it to its end
  heal            heal all faults, and wait until every node answers
  status          show the nodes, the leader and the faults in force
  exit            save the steps as a plan, and remove the cluster

`
const PLACE = { file: 'input' }
const PLAN_PATH = /^(\.{0,2}\/.*|\S+)\.(ya?ml|json|m?[jt]s)(:\w+)?$/

/** An answer has a text for people, and the fields that `--json` prints. */
export type LineAnswer = { readonly text: string; readonly fields?: object; readonly error?: unknown }

/** A line may fail after some of its steps, so the answer has both the steps and the error. */
export async function executeLine(session: Session, line: string): Promise<LineAnswer> {
  const { servers, faults } = session
  if (line === '' || line.startsWith('#')) return { text: '' }
  if (line === 'help') return { text: HELP, fields: { help: HELP } }
  const earlier = new Set(faults.runner.log.steps)
  let error: unknown
  let chosen: readonly string[] = []
  try {
    if (line === 'status') return await statusOf(session)
    if (PLAN_PATH.test(line) || shippedPlans().has(line))
      await runFaults(session, await servers.prepareFaults({ nemesis: line }))
    else {
      const json = await session.withLeaders(line === 'heal' ? HEAL_ALL : parseStep(line))
      const families = [...new Set([...FAMILY_VERBS, ...servers.run.families.map(({ type }) => type)])]
      for (const step of readSteps(json, { families }, () => PLACE)) chosen = (await faults.step(step)).nodes
    }
  } catch (thrown) {
    error = thrown
  }
  const done = faults.runner.log.steps.filter((step) => !earlier.has(step))
  const steps = done.map(({ doneNs, text, nodes }) => ({ seconds: doneNs / 1e9, text, nodes }))
  const rows = steps.map(({ seconds, text, nodes }) => `  ${seconds.toFixed(1)} s  ${text}: ${nodes.join(', ')}\n`)
  return { text: rows.join(''), fields: { nodes: chosen, steps }, error }
}

/** Reads a step in YAML, or one whose keys and values simply alternate, as in `pause n2 for 3s`. */
export function parseStep(line: string): unknown {
  const parse = (yaml: string) =>
    parseData(yaml, PLACE.file, 'core', (message, _, hint) => planMistake(PLACE, message, hint)).value
  if (/^[[{]/.test(line)) return parse(line)
  if (/^[\w-]+:/.test(line)) return parse(`{ ${line} }`)
  const words = wordsOf(line)
  if (words.length % 2 === 1)
    throw planMistake(
      PLACE,
      `'${line}' is no step`,
      'Give each key a value, as in `kill leader for 3s`, or type `help`.',
    )
  return parse(`{ ${words.map((word, i) => `${word}${i % 2 === 0 ? ':' : ','}`).join(' ')} }`)
}

/** Splits the line at the spaces that are outside quotes and brackets. */
function wordsOf(line: string): readonly string[] {
  const words = ['']
  let depth = 0
  for (const [token] of line.matchAll(/"(?:\\.|[^"\\])*"|'[^']*'|\s+|./g)) {
    if ('[{'.includes(token)) depth += 1
    if (']}'.includes(token)) depth -= 1
    if (depth === 0 && token.trim() === '') words.push('')
    else words[words.length - 1] += token
  }
  return words
}

async function statusOf(session: Session): Promise<LineAnswer> {
  const { cluster } = session.servers
  const leader = await session.currentLeader()
  const asked = cluster.nodes.map(async (name) => {
    const state = await cluster.answers?.(name).then(
      () => 'ready',
      () => 'not ready',
    )
    const active = session.faults.runner.faults.active.filter(({ hit }) => hit.includes(name))
    return { name, state, faults: active.map(({ label }) => label.family) }
  })
  const nodes = await Promise.all(asked)
  const rows = nodes.map(({ name, state, faults }) => {
    const facts = [state ?? [], name === leader ? 'leader' : [], faults.map((family) => `under ${family}`)]
    return `  ${name}  ${facts.flat().join(', ')}\n`
  })
  return { text: rows.join(''), fields: { leader: leader ?? null, nodes } }
}
