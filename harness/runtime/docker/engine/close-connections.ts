/** Closes all connections to the engine. Pending requests fail, and a later request opens a new connection. */
export function closeEngineConnections(): void {
  // Use getBuiltinModule, because importing node:http would also load Node's whole fetch client and slow down every
  // command.
  process.getBuiltinModule('node:http').globalAgent.destroy()
  process.getBuiltinModule('node:https').globalAgent.destroy()
}
