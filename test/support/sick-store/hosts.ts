/** Offers a sick store to ordeal, as a simulated system or as a stand-in for real servers. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { modelPorts } from '../model-ports.ts'
import { MODELS } from './models.ts'
import { SickStore } from './store.ts'

/** Each run of the system gets a new store. `fired()` counts the interferences in the latest one. */
export function sickSystem(workload, behaviour, name = 'sick-store') {
  let [store, zeroUs] = []
  function effectsOf(pending, event, { node, life, wallUs }) {
    const nowMs = (wallUs() - zeroUs) / 1000
    if (event.type === 'start' && life > 1) store.noteRestart(nowMs)
    if (event.type === 'timer')
      return [{ type: 'reply', request: Number(event.timer), completion: pending[event.timer](nowMs) }]
    if (event.type !== 'request') return []
    const { delayMs, complete } = store.accept(node, event.body.process, event.body)
    pending[event.request] = complete
    return [{ type: 'set-timer', timer: String(event.request), delayUs: delayMs * 1000 }]
  }
  const system = {
    runtime: 'sim',
    name,
    summary: 'a store that can fall sick',
    functions: Object.keys(MODELS[workload]),
    plainValues: workloadNamed(workload).plainValues ?? true,
    // A producer chooses its broker itself.
    followsLeader: workload.startsWith('producer-'),
    nodes: { min: 3, max: 3 },
    options: {},
    promises: [],
    outcomes: [],
    bugs: [],
    marks: [],
    describe: () => null,
    init({ node, life, wallUs }) {
      if (node === 'n1' && life === 1) [store, zeroUs] = [new SickStore(MODELS[workload], behaviour), wallUs()]
      return {}
    },
    step: (state, event, context) => ({ state, effects: effectsOf(state, event, context) }),
  }
  return { system, fired: () => store.fired }
}

export function sickServers(store) {
  const nodes = ['n1', 'n2', 'n3']
  const [ports, zeroMs, nothing] = [modelPorts(nodes), performance.now(), async () => {}]
  const isDead = (node) => ports.measure({ port: 'process', nodes: [node], state: 'dead' }).holds
  async function perform(step) {
    if (step.do === 'start' && step.nodes.some(isDead)) store.noteRestart(performance.now() - zeroMs)
    ports.perform(step)
  }
  const open = (node) => ({
    async invoke(request) {
      const { delayMs, complete } = store.accept(node, this, request)
      await new Promise((resolve) => setTimeout(resolve, delayMs))
      if (isDead(node)) return { type: 'fail', value: request.value, error: { code: 'DOWN', message: 'no connection' } }
      return complete(performance.now() - zeroMs)
    },
    close: nothing,
  })
  return {
    nodes,
    versions: {},
    ports: { names: ports.names, perform, measure: async (check) => ports.measure(check) },
    open,
    ready: nothing,
    async saveLogs(directory) {
      for (const node of nodes) {
        mkdirSync(join(directory, node), { recursive: true })
        writeFileSync(join(directory, node, 'server.log'), '')
      }
    },
    stop: nothing,
  }
}
