import type { Socket } from 'node:net'

/** Resets the socket's connection. Node cannot do that while it is sending its FIN or still connecting. */
export function reset(socket: Socket): void {
  if (socket.destroyed) return
  if (socket.writableEnded || socket.connecting) socket.destroy()
  else socket.resetAndDestroy()
}
