/** A command on a stopped node's data must end before its server starts, or the system would be blamed for a repair that was half done. */
import type { AsyncPorts } from '../../../contracts/ports.ts'

export function withStartsAfterCommands(ports: AsyncPorts): AsyncPorts {
  const commands = new Map<Promise<void>, readonly string[]>()
  return {
    ...ports,
    async perform(step) {
      if (step.do === 'start') {
        const running = [...commands].filter(([, nodes]) => nodes.some((node) => step.nodes.includes(node)))
        if (running.length > 0) await Promise.allSettled(running.map(([command]) => command))
      }
      const performed = ports.perform(step)
      if (step.port === 'inside' && step.do === 'run') commands.set(performed, step.nodes)
      return performed.finally(() => commands.delete(performed))
    },
  }
}
