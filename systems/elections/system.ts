/** Turns a leader election algorithm into a simulated system. */

import { explained } from '../../harness/contracts/options.ts'
import type { SimSystem } from '../../harness/contracts/sim-system.ts'
import type { OutcomeRow, PromiseRow } from '../../harness/contracts/system-facts.ts'
import { QUORUM_FAULTS, WALL_CLOCK_FAULTS } from '../fault-groups.ts'
import type { Algorithm } from './algorithm.ts'
import { type ElectionNode, newNode, stepNode } from './node.ts'

/** The time within which a leader must be elected after the last heal. It is five times the longest timeout. */
const ELECTS_WITHIN_MS = 10_000
const FAULTS = [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS, 'power', 'disk', 'clock', 'clock-jump']

const OUTCOMES: readonly OutcomeRow[] = [
  { error: 'refused', completion: 'fail', source: 'the node was not running when the request arrived' },
  { error: 'any other', completion: 'info', source: 'the node may have proposed the value' },
]

export function electionSystem(algorithm: Algorithm): SimSystem {
  const { name, summary, facts, roles, defects, monitored } = algorithm
  const bugs = Object.keys(defects)
  const variants = new Map(bugs.map((bug) => [bug, { ...algorithm.rules, ...defects[bug]?.rules }]))
  const tokenOf = (node: unknown) => {
    const { state, nowUs } = node as ElectionNode
    return state === undefined ? null : algorithm.claim(state, nowUs).token
  }
  return {
    name,
    summary,
    runtime: 'sim',
    functions: ['leads', 'act', ...(facts.guardsCommits ? ['commit'] : [])],
    options: {
      bug: {
        ...explained(
          'a deliberate bug',
          ...Object.entries(defects).map(([bug, { mistake }]) => [bug, mistake] as const),
        ),
        values: ['none', ...bugs],
        default: 'none',
      },
    },
    promises: promisesOf(algorithm),
    outcomes: OUTCOMES,
    nodes: { min: roles?.length ?? 1, max: roles?.length ?? 9 },
    ...(roles && { roles }),
    ...(monitored && { monitored }),
    usual: { workload: 'leadership', nodes: 5 },
    election: () => ({ ...facts, electsWithinMs: ELECTS_WITHIN_MS, isBoundExact: true }),
    bugs,
    marks: [],
    init: newNode,
    step(state, event, context) {
      const rules = variants.get(context.settings['bug'] ?? '') ?? algorithm.rules
      return { state, effects: stepNode(algorithm, state as ElectionNode, event, { context, rules, effects: [] }) }
    },
    leader(states) {
      const leaders = [...states].filter(([, state]) => tokenOf(state) !== null)
      return leaders.sort(([, a], [, b]) => Number(tokenOf(a)) - Number(tokenOf(b))).at(-1)?.[0]
    },
    describe: (state) => ({ token: tokenOf(state) }),
  }
}

function promisesOf({ source, facts, reasons }: Algorithm): readonly PromiseRow[] {
  const { token, hasUniqueTokens, guardsCommits, exclusiveUnder } = facts
  const row = (guarantee: string, faults: readonly string[] | false | undefined, reason: string): PromiseRow => ({
    guarantee,
    settings: ['bug=none'],
    faults: faults || [],
    promised: faults ? 'promised' : 'not promised',
    citation: `${source}: ${reason}`,
  })
  const others = FAULTS.filter((fault) => !exclusiveUnder?.includes(fault))
  const exclusive = 'two nodes never believe at once that they lead'
  return [
    row(`each ${token} has at most one leader`, hasUniqueTokens && FAULTS, reasons.tokens),
    row('a position has one value, and a deposed leader commits nothing', guardsCommits && FAULTS, reasons.commits),
    row(exclusive, exclusiveUnder, reasons.overlap),
    ...(exclusiveUnder ? [{ ...row(`${exclusive}, under other faults`, false, reasons.overlap), faults: others }] : []),
    row(
      `one node leads ${ELECTS_WITHIN_MS / 1000} s after the last heal`,
      FAULTS,
      'an election ends when messages arrive in time; the bound is five timeouts of this implementation',
    ),
  ]
}
