/**
 * Faults that kill and restart servers several times in a row, or one node after another.
 *
 *     restart-storm      n1  up [dead] up [dead] up [dead ...until healed]     the gaps are short and random
 *     rolling-restart    n1  up [dead] up ........................up
 *                        n2  up ......... [dead] up ..............up          each waits until all nodes answer
 *                        n3  up .................... [dead ...until healed]
 *
 * Every kill and restart is measured, and the last kill stays in force until the fault is healed. A storm imitates a
 * supervisor that restarts a crashing server. A rolling restart imitates an impatient operator, who kills
 * each server instead of stopping it gracefully.
 */

import type { FaultStep } from '../../harness/contracts/nemesis.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { CRASH } from './kill.ts'
import { ORDER, ORDER_MAX, shuffleNodes } from './order.ts'

const ROUNDS = [2, 3, 4] as const
const DOWN_MS = [0, 50, 200] as const
const UP_MS = [20, 100, 500] as const
/** The time that a restarted node gets to answer before the next node is killed. etcd takes about one second. */
const READY_MS = 5_000

const PARAMETERS = {
  rounds: { min: 1, max: 100, help: 'The number of restarts before the last kill.' },
  downMs: { min: 0, max: 60_000, help: 'The time from a kill to the restart.' },
  upMs: { min: 0, max: 60_000, help: 'The time from a restart to the next kill.' },
}

export const restartStorm: BuiltInFamily = {
  ...CRASH,
  type: 'restart-storm',
  isProcedure: true,
  summary: 'kills and restarts server processes several times in a row',
  parameters: PARAMETERS,
  plan: (random, target) => ({
    type: 'restart-storm',
    target,
    parameters: { rounds: random.pick(ROUNDS), downMs: random.pick(DOWN_MS), upMs: random.pick(UP_MS) },
  }),
  apply({ fault, hit }) {
    const rounds = readParameter(fault, PARAMETERS, 'rounds')
    const downMs = readParameter(fault, PARAMETERS, 'downMs')
    const upMs = readParameter(fault, PARAMETERS, 'upMs')
    const round = [...restart(hit, downMs), { do: 'wait', ms: upMs } as const]
    return [...Array.from({ length: rounds }, () => round).flat(), kill(hit)]
  },
}

export const rollingRestart: BuiltInFamily = {
  ...CRASH,
  type: 'rolling-restart',
  isProcedure: true,
  summary: 'kills and restarts one server process after another, and waits until all nodes answer before the next',
  targets: ['all'],
  minNodes: 2,
  parameters: { ...ORDER, downMs: PARAMETERS.downMs },
  plan: (random, target) => ({
    type: 'rolling-restart',
    target,
    parameters: { order: random.integer(0, ORDER_MAX), downMs: random.pick(DOWN_MS) },
  }),
  apply({ fault, hit }) {
    const downMs = readParameter(fault, PARAMETERS, 'downMs')
    const order = shuffleNodes(fault, hit)
    const turns = order.slice(0, -1).map((node) => [...restart([node], downMs), READY])
    return [...turns.flat(), kill(order.slice(-1))]
  },
  verify({ fault, hit }) {
    const order = shuffleNodes(fault, hit)
    return [
      { port: 'process', nodes: order.slice(-1), state: 'dead' },
      { port: 'process', nodes: order.slice(0, -1), state: 'running' },
    ]
  },
}

const READY: FaultStep = { do: 'await-ready', withinMs: READY_MS }

function restart(nodes: readonly string[], downMs: number): readonly FaultStep[] {
  return [
    kill(nodes),
    { do: 'measure', check: { port: 'process', nodes, state: 'dead' } },
    { do: 'wait', ms: downMs },
    { port: 'process', do: 'start', nodes },
    { do: 'measure', check: { port: 'process', nodes, state: 'running' } },
  ]
}

function kill(nodes: readonly string[]): FaultStep {
  return { port: 'process', do: 'kill', nodes }
}
