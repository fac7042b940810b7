/** Judges from probe results whether the links between clients and nodes are cut, stalled, reset or muted as requested. */
import type { ConnectResult } from './attempts.ts'
import type { ClientRule } from './rules.ts'

export type LinkFinding = {
  readonly newConnection: ConnectResult
  readonly oldConnection: 'none' | 'open' | 'reset'
  readonly packetsMet: number
  /**
   * The nodes that cannot connect to this node although no other fault explains it, possibly including itself. A fault
   * that should affect only clients must leave this empty.
   */
  readonly unheard: readonly string[]
}

/**
 * Returns the reasons why the rule is not in force at these nodes, or an empty list if it is. A server that is still
 * starting has no connections to stall or reset, so it is ignored as long as another server has some.
 */
export function objections(rule: ClientRule, found: readonly (readonly [string, LinkFinding])[]): readonly string[] {
  const serving = rule === 'cut' ? found : found.filter(([, finding]) => !isStarting(finding))
  if (serving.length === 0) return ['no server takes connections']
  return serving.flatMap(([name, finding]) => objectionsAt(rule, finding).map((text) => `${name}: ${text}`))
}

function isStarting({ newConnection, oldConnection }: LinkFinding): boolean {
  return newConnection === 'refused' && oldConnection === 'none'
}

function objectionsAt(
  rule: ClientRule,
  { newConnection, oldConnection, packetsMet, unheard }: LinkFinding,
): readonly string[] {
  const wrong = unheard.map((name) => `${name} does not get through either`)
  if (packetsMet === 0) wrong.push('the rule met no packet')
  if (rule === 'cut') {
    if (newConnection !== 'silent') wrong.push(`a new connection from the host is ${newConnection}`)
    return wrong
  }
  if (newConnection === 'silent') wrong.push('a new connection from the host gets no answer')
  if (rule === 'mute') return wrong
  const wanted = rule === 'stall' ? 'open' : 'reset'
  if (oldConnection !== wanted) wrong.push(`the connection that was there is ${oldConnection}, not ${wanted}`)
  return wrong
}
