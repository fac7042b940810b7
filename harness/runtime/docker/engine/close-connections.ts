/** Closes all connections to the engine. Pending requests fail, and a later request opens a new connection. */
export function closeEngineConnections(): void {
  // Every command ends here. An import of node:http would also load Node's whole fetch client, which slows the start.
  process.getBuiltinModule('node:http').globalAgent.destroy()
  process.getBuiltinModule('node:https').globalAgent.destroy()
}
