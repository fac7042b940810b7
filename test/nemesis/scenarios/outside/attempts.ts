/** Runs forms from outside on the simulated store. A disguise changes what they see of it, so that it behaves like other stores. */
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { runSimulatedAttempt } from '../../../../harness/run/attempt/simulated-attempt.ts'
import { startSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'

export const [SURVIVES, ROLLED_BACK, LATER] = [
  'committed-write-survives',
  'uncommitted-write-rolled-back',
  'uncommitted-write-committed-later',
]

/** With `asReal`, the forms treat the store as they treat real servers. */
export function finished(
  name,
  { disguise = () => ({}), scenario = {}, spec: more, seed = 1, asReal, onStall, ...options } = {},
) {
  const [prepared] = prepareAttempts([name], { system: 'raft-kv', ...options }, seed)
  const { system, spec } = prepared
  const real = startSimCluster(system, { nodes: spec.nodes, settings: spec.settings, seed })
  const changed = disguise(real)
  const cluster = new Proxy(real, {
    get: (_, key) => (key in changed ? changed[key] : (real[key]?.bind?.(real) ?? real[key])),
  })
  const logged = (request) => system.raft.logged(request)
  const details = { startedAt: new Date(0), versions: {}, replay: '' }
  return runSimulatedAttempt({
    ...prepared,
    ...(asReal && { system: { ...system, runtime: 'containers' } }),
    scenario: { ...prepared.scenario, ...scenario },
    spec: { ...spec, ...more },
    cluster,
    logged,
    onStall,
    ...details,
  })
}

export const attempt = (name, options) => recordOf(finished(name, options))

export const refutedIn = ({ facts }) => facts.filter(({ status }) => status === 'refuted').map(({ name }) => name)

/** Returns a disguise that changes the answers of the store. */
export const answering = (change) => (real) => ({
  invoke: (node, request, ms, done) => real.invoke(node, request, ms, (answer) => done(change(answer, request, node))),
})
