/** Says which faults the simulator can inject, so that options can be checked without loading it. */
import { type PortName, portsWhere } from './ports.ts'
import type { SimSystem } from './sim-system.ts'

const ADMINISTRATION = ['transfer', 'members']

/**
 * Returns the names of the fault ports (injection mechanisms) that the simulator has for this system. `messages` needs
 * Raft messages that it can decode, and `admin` needs the client functions `transfer` and `members`.
 * @example
 * simPortNames({ functions: ['read', 'write'] }).includes('admin') // false
 */
export function simPortNames({ raft, functions }: Pick<SimSystem, 'raft' | 'functions'>): readonly PortName[] {
  const isAdministered = ADMINISTRATION.every((f) => functions.includes(f))
  return simulatedPorts(raft !== undefined, isAdministered)
}

/**
 * Returns the ports that every simulated cluster has, and those of the two others that it is said to have.
 * @example
 * simulatedPorts(true, false).includes('messages') // true
 */
export function simulatedPorts(hasMessages: boolean, hasAdmin: boolean): readonly PortName[] {
  const always = portsWhere(({ simulator }) => simulator === 'always')
  return always.concat(hasMessages ? 'messages' : [], hasAdmin ? 'admin' : [])
}
