/** Implements all nodes except the first. Each forwards a transaction to the primary once and relays the reply. */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { SimEffect, SimEvent, SimNodeContext } from '../../harness/contracts/sim-system.ts'
import type { Statement } from '../../harness/core/isolation.ts'

/** A transaction sent to the primary. Its id is unique across all nodes and their restarts. */
export type PrimaryCall = {
  readonly id: string
  readonly node: string
  readonly request: number
  readonly statements: readonly Statement[]
}

export type CallAnswer = { readonly call: PrimaryCall; readonly completion: Completion }

export function callOf(request: number, { value }: ClientRequest, { node, life }: SimNodeContext): PrimaryCall {
  return { id: `${node}.${life}.${request}`, node, request, statements: value as readonly Statement[] }
}

export class Gateway {
  /**
   * The ids of the calls that await a reply. They are tracked because the network can deliver a reply twice, or after a
   * restart.
   */
  readonly open = new Set<string>()

  step(event: SimEvent, context: SimNodeContext): readonly SimEffect[] {
    if (event.type === 'request') {
      const call = callOf(event.request, event.body, context)
      this.open.add(call.id)
      return [{ type: 'send', to: context.nodes[0] as string, message: call }]
    }
    if (event.type !== 'message') return []
    const { call, completion } = event.message as CallAnswer
    return this.open.delete(call.id) ? [{ type: 'reply', request: call.request, completion }] : []
  }
}
