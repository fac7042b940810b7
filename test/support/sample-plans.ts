/** Made-up runs with plans of faults, for the tests of reports. */
import { MS, SECOND, sampleHistory } from './sample-history.ts'
import { recordOf } from './sample-run.ts'

const at = (timeS: number) => Math.round(timeS * SECOND)

export function planFault(fault, type, nodes, fromS, toS, more = {}) {
  const phases = { planned: at(fromS), applied: at(fromS), verified: at(fromS + 0.1), healed: at(toS) }
  return { fault, type, target: 'plan', nodes, phases, detail: null, ...more }
}

export function planStep(line, did, text, nodes, plannedS, lateMs = 0, more = {}) {
  const beganNs = at(plannedS) + lateMs * MS + (more.waitedNs ?? 0)
  const place = { file: './plans/failover.yaml', line }
  return {
    plan: 'failover',
    place,
    did,
    text,
    nodes,
    plannedNs: at(plannedS),
    beganNs,
    doneNs: beganNs + 9 * MS,
    ...more,
  }
}

const FAULTS = [
  planFault(0, 'partition', ['n1'], 5, 12, { parameters: { direction: 'both' } }),
  planFault(1, 'kill', ['n2'], 9.24, 12),
  planFault(2, 'cut', ['n1', 'n2'], 14, 19, {
    parameters: { from: ['n1'], to: ['n2'], oneWay: true },
    flapNs: 100 * MS,
  }),
]
const STEPS = [
  planStep(1, 'inject', 'isolate leader', ['n1'], 5, 0, { fault: 0 }),
  planStep(2, 'inject', 'kill leader (not old)', ['n2'], 8, 40, { fault: 1, waitedNs: 1200 * MS }),
  planStep(3, 'heal', 'heal partition', ['n1'], 12, 2, { fault: 0 }),
  planStep(3, 'heal', 'heal kill', ['n2'], 12, 11, { fault: 1 }),
  planStep(4, 'trigger', 'a new leader', ['n3'], 13.5, 300),
  planStep(4, 'inject', 'cut n1 -> n2', ['n1', 'n2'], 14, 0, { fault: 2, flaps: { count: 25, confirmed: 24 } }),
]

/** Builds a valid run of the plan 'failover', which has a wait for a role, a trigger and a flap. */
export function planRun(changes = {}) {
  const { faults = FAULTS } = changes
  const nodes = ['n1', 'n2', 'n3']
  const sample = sampleHistory({ seed: 1, workers: 3, nodes, operations: 300, mainNs: at(24), faults, planted: [] })
  const usual = recordOf(sample)
  const plans = [{ name: 'failover', from: './plans/failover.yaml' }]
  const scenario = { ...usual.scenario, name: 'etcd-register-failover', nodes: 3, nemeses: [], plans }
  const replay = 'ordeal run --system etcd --nemesis ./plans/failover.yaml --seed 7'
  return {
    record: { ...usual, scenario, faults, steps: STEPS, leftOut: [], replay, ...changes },
    history: sample.history,
  }
}

/** Builds a run whose plan injected nothing, for this reason. */
export function missedPlanRun(reason) {
  const results = [
    ...planRun().record.results,
    { checker: 'plan', verdict: 'unknown', reason, anomalies: [], stats: {} },
  ]
  return planRun({ faults: [], steps: [], verdict: 'unknown', reasons: [`plan: ${reason}`], results })
}

/** Builds a run in which one line of the plan pauses a node `rounds` times. The last pause but one is 1.5 s late. */
export function longPlanRun(rounds) {
  const all = Array.from({ length: rounds }, (_, i) => ({
    i,
    nodes: [`n${(i % 3) + 1}`],
    timeS: 1 + (20 * i) / rounds,
  }))
  return planRun({
    faults: all.map(({ i, nodes, timeS }) => planFault(i, 'pause', nodes, timeS, timeS + 0.001)),
    steps: all.flatMap(({ i, nodes, timeS }) => [
      planStep(2, 'inject', 'pause one', nodes, timeS, i === rounds - 2 ? 1500 : 0, { fault: i }),
      planStep(2, 'heal', 'heal pause', nodes, timeS + 0.001, 0, { fault: i }),
    ]),
  })
}
