/**
 * Implements the first node, which holds the data. Each statement and each commit takes a random time, so that
 * transactions interleave. Every reply waits for a sync, because even a reader may have seen a commit that is not
 * durable yet.
 */
import type { Completion } from '../../harness/contracts/client.ts'
import type { DiskImage, SimEffect, SimEvent, SimNodeContext } from '../../harness/contracts/sim-system.ts'
import { invariant } from '../../harness/core/errors.ts'
import { type CallAnswer, callOf, type PrimaryCall } from './gateway.ts'
import { recover, WriteAheadLog } from './log.ts'
import type { Transaction, TxnRules } from './rules.ts'
import { CONFLICTS, TxnStore } from './store.ts'

const STATEMENT_US = { min: 100, max: 1_500 }

export class Primary {
  readonly open = new Map<string, { readonly call: PrimaryCall; readonly transaction: Transaction }>()
  readonly #store: TxnStore
  readonly #log: WriteAheadLog
  /** The ids of the calls received so far. They are tracked because the network can deliver a call twice. */
  readonly #received: Set<string>

  constructor(rules: TxnRules, disk: DiskImage) {
    const { calls, versions } = recover(disk)
    this.#store = new TxnStore(rules, versions)
    this.#received = new Set(calls)
    this.#log = new WriteAheadLog(disk, () => ({ calls: [...this.#received], versions: this.#store.newestVersions() }))
  }

  step(event: SimEvent, context: SimNodeContext): readonly SimEffect[] {
    if (event.type === 'request') return this.#begin(callOf(event.request, event.body, context), context)
    if (event.type === 'message') return this.#begin(event.message as PrimaryCall, context)
    if (event.type === 'timer') return this.#advance(event.timer, context)
    if (event.type === 'synced') return this.#log.synced()
    return event.type === 'sync-failed' ? [{ type: 'exit', reason: 'a sync of the log failed' }] : []
  }

  #begin(call: PrimaryCall, context: SimNodeContext): readonly SimEffect[] {
    if (this.#received.has(call.id)) return []
    this.#received.add(call.id)
    this.open.set(call.id, { call, transaction: this.#store.begin(call.node, call.statements) })
    return [nextStatement(call.id, context)]
  }

  #advance(id: string, context: SimNodeContext): readonly SimEffect[] {
    const running = this.open.get(id)
    invariant(running !== undefined, 'only an open transaction has a timer', { id })
    const { call, transaction } = running
    const ending = this.#store.advance(transaction)
    if (ending === undefined) return [nextStatement(id, context)]
    this.open.delete(id)
    const completion: Completion =
      ending === 'committed'
        ? { type: 'ok', value: transaction.results }
        : { type: 'fail', value: call.statements, error: { code: ending, message: CONFLICTS[ending] } }
    const answer: SimEffect =
      call.node === context.node
        ? { type: 'reply', request: call.request, completion }
        : { type: 'send', to: call.node, message: { call, completion } satisfies CallAnswer }
    return this.#log.append({ calls: [id], versions: this.#store.takeUnlogged() }, answer)
  }
}

function nextStatement(timer: string, { random }: SimNodeContext): SimEffect {
  return { type: 'set-timer', timer, delayUs: random.integer(STATEMENT_US.min, STATEMENT_US.max) }
}
