/** The way in which a simulated node's process ended: by a kill, by a power loss, or by exiting itself. */
export type ProcessEnd = 'kill' | 'power' | 'exit'
