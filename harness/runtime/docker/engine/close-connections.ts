import type * as http from 'node:http'

const agents = new Set<http.Agent>()

/** Registers an agent that connects to the engine, so that `closeEngineConnections` closes its connections too. */
export function closedWithEngine(agent: http.Agent): http.Agent {
  agents.add(agent)
  return agent
}

/** Closes all connections to the engine. Pending requests fail, and a later request opens a new connection. */
export function closeEngineConnections(): void {
  // Use getBuiltinModule, because importing node:http would also load Node's whole fetch client and slow down every
  // command.
  process.getBuiltinModule('node:http').globalAgent.destroy()
  for (const agent of agents) agent.destroy()
}
