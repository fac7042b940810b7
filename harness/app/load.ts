/** Turns the feed and the reads of a service into operations, so that the history has all that the verdict rests on. */
import type { AsyncClient } from '../contracts/client.ts'
import { DONE, type Generator } from '../contracts/generator.ts'
import { type Leftovers, READ_LEFTOVERS } from '../core/service.ts'
import { sequence } from '../generator/sequence.ts'
import { isClient, pending } from '../generator/steps.ts'
import { inStages, type Stages, single } from '../run/closing/stages.ts'
import type { Feed } from './feed.ts'

const LOOK_AGAIN_NS = 20e6
/** A read lists all results, so reads get rarer as the list grows, and the history grows only with time. */
const READ_EVERY_NS = { least: 500e6, perResult: 0.5e6 }

export type LastSteps = {
  /** Waits, while inputs still flow, until the service works. */
  recover(nowNs: () => number): Promise<void>
  end(): Promise<Leftovers>
  fail(error: unknown): void
}

/** Unlike those of other workloads, these generators follow a running service, so only the conductor may ask them. */
export class Load {
  /** The inputs up to this id came before the history. */
  readonly afterId: number
  leftovers: Leftovers | undefined
  readonly #feed: Feed
  #readNs = 0
  #nowNs = 0

  constructor(feed: Feed) {
    this.#feed = feed
    this.afterId = feed.ledger.newestId
    feed.isTakenOver = true
  }

  readonly client: AsyncClient = {
    invoke: async ({ f, value }) => {
      const feed = this.#feed
      if (f === 'add') return feed.send(value as number)
      if (f === READ_LEFTOVERS) return { type: 'ok', value: this.leftovers ?? null }
      if (feed.readProblem !== undefined && this.leftovers?.unsettled !== null)
        return { type: 'fail', value, error: { code: 'NOT_READ', message: feed.readProblem } }
      return { type: 'ok', value: feed.ledger.shown.filter((id) => id > this.afterId) }
    },
    close: async () => {},
  }

  /** Sends the inputs that are due and records the results, until `isOver` holds and no input is left. */
  flow(isOver: () => boolean = () => false): Generator {
    const feed = this.#feed
    const flow: Generator = {
      next: ({ timeNs, free }) => {
        this.#nowNs = timeNs
        const worker = free.find(isClient)
        if (worker === undefined) return pending(flow, undefined)
        if (timeNs >= this.#readNs) {
          this.#readNs = timeNs + Math.max(READ_EVERY_NS.least, feed.ledger.shown.length * READ_EVERY_NS.perResult)
          return { type: 'op', op: { worker, f: 'read', value: null }, next: flow }
        }
        const id = feed.take()
        if (id !== undefined) return { type: 'op', op: { worker, f: 'add', value: id }, next: flow }
        return isOver() ? DONE : pending(flow, timeNs + LOOK_AGAIN_NS)
      },
      update: () => flow,
    }
    return flow
  }

  final(lastSteps: LastSteps): Generator {
    return inStages((nowNs) => this.#finalStages(lastSteps, nowNs))
  }

  *#finalStages({ recover, end, fail }: LastSteps, beganNs: number): Stages {
    this.#nowNs = beganNs
    let hasRecovered = false
    recover(() => this.#nowNs).then(() => {
      this.#feed.rate = 0
      hasRecovered = true
    }, fail)
    yield this.flow(() => hasRecovered)
    end().then((leftovers) => (this.leftovers = leftovers), fail)
    yield this.flow(() => this.leftovers !== undefined)
    yield sequence(...[READ_LEFTOVERS, 'read'].map((f) => single({ worker: 0, f, value: null })))
  }
}
