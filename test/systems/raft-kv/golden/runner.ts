/**
 * Executes a transcript's commands on the test bench and returns the output of each. transcript.ts lists the commands.
 */

import { resolveSettings } from '../../../../harness/contracts/options.ts'
import type { SimSystem } from '../../../../harness/contracts/sim-system.ts'
import { parseDurationMs } from '../../../../harness/core/duration.ts'
import type { RaftMessage } from '../../../../harness/core/raft/message.ts'
import { Bench, type UnderWay } from './bench.ts'
import { messageLine, nodeLine } from './print.ts'

/** The nodes must stop sending messages within this many rounds of deliveries. */
const ROUNDS_MAX = 200

type Matcher = (message: RaftMessage) => boolean

export class Runner {
  readonly #system: SimSystem
  #bench: Bench | undefined
  readonly #blocks: Matcher[] = []
  readonly #shown = new Map<string, string>()
  #lines: string[] = []

  constructor(system: SimSystem) {
    this.#system = system
  }

  /** Executes one command and returns its output lines. Throws if the command is unknown or impossible. */
  run(command: string): readonly string[] {
    const tokens = command.split(/\s+/)
    const isQuiet = tokens[0] === 'quietly'
    const [verb = '', ...args] = isQuiet ? tokens.slice(1) : tokens
    this.#lines = []
    if (verb === 'cluster') this.#open(args)
    else this.#carryOut(verb, args)
    if (isQuiet) this.#lines = []
    for (const [name, { state }] of this.#nodes.nodes) {
      const view = state === undefined ? undefined : this.#nodes.raft.view(state)
      const line = nodeLine(name, view, this.#nodes.nodes.size)
      if (this.#shown.get(name) !== line) this.#lines.push(line)
      this.#shown.set(name, line)
    }
    return this.#lines
  }

  get #nodes(): Bench {
    if (this.#bench === undefined) throw new Error('a transcript begins with `cluster`')
    return this.#bench
  }

  #open([count, ...settings]: readonly string[]): void {
    const { raft, options } = this.#system
    if (raft === undefined) throw new Error(`${this.#system.name} does not say how it speaks`)
    const given = Object.fromEntries(settings.map((setting) => setting.split('=')))
    const resolved = resolveSettings(options, given)
    this.#bench = new Bench(this.#system, raft, Number(count), resolved, (node, effect) => {
      if (effect.type === 'mark') this.#lines.push(`${node} marks: ${effect.name}`)
      else if (effect.type === 'exit') this.#lines.push(`${node} ends itself: ${effect.reason}`)
      else {
        const { type, value, error } = effect.completion
        const result = error === undefined ? JSON.stringify(value) : error.code
        this.#lines.push(`${node} answers request ${effect.request}: ${type} ${result}`)
      }
    })
  }

  #carryOut(verb: string, args: readonly string[]): void {
    const bench = this.#nodes
    const [node = '', argument = ''] = args
    const commands: { readonly [verb: string]: () => void } = {
      campaign: () => bench.fire(node, 'election'),
      heartbeat: () => bench.fire(node, 'heartbeat'),
      propose: () => this.#propose(node, argument),
      read: () => this.#request(node, 'read', argument, null),
      members: () => this.#request(node, 'members', undefined, args.slice(1)),
      transfer: () => this.#request(node, 'transfer', undefined, argument),
      deliver: () => this.#deliver(this.#take(matcher(args))),
      overtake: () => this.#deliver(this.#takeLast(matcher(args))),
      drop: () => this.#drop(matcher(args)),
      cut: () => this.#cut(matcher(args.slice(0, 1)), Number(argument)),
      stabilize: () => this.#stabilize(),
      block: () => this.#blocks.push(matcher(args)),
      unblock: () => this.#blocks.splice(0),
      kill: () => bench.kill(node),
      power: () => bench.losePower(node, Number(argument)),
      start: () => bench.start(node),
      slow: () => bench.slow(node),
      sync: () => bench.sync(node),
      elapse: () => bench.elapse((parseDurationMs(node) ?? 0) * 1000),
    }
    const carryOut = commands[verb]
    if (carryOut === undefined) throw new Error(`not a command of transcripts: ${verb}`)
    carryOut()
  }

  #propose(node: string, written: string): void {
    const [key, value = ''] = written.split('=')
    const [first = 0, last = first] = value.split('..').map(Number)
    for (let each = first; each <= last; each++) this.#request(node, 'write', key, each)
  }

  #request(node: string, f: string, key: string | undefined, value: unknown): void {
    this.#lines.push(`request ${this.#nodes.requests + 1} at ${node}`)
    this.#nodes.request(node, f, key, value)
  }

  #stabilize(): void {
    for (let round = 0; this.#nodes.underWay.length > 0; round++) {
      if (round === ROUNDS_MAX) throw new Error('the nodes do not come to rest')
      this.#deliver(this.#take(() => true))
    }
  }

  #deliver(messages: readonly UnderWay[]): void {
    for (const each of messages) {
      const message = this.#describe(each)
      const isBlocked = this.#blocks.some((block) => block(message))
      const isDead = this.#nodes.node(each.to).state === undefined
      this.#lines.push(messageLine(message, isBlocked ? 'blocked' : isDead ? `${each.to} is dead` : undefined))
      if (!isBlocked && !isDead) this.#nodes.step(each.to, { type: 'message', from: each.from, message: each.message })
    }
  }

  #drop(matches: Matcher): void {
    for (const each of this.#take(matches)) this.#lines.push(messageLine(this.#describe(each), 'dropped'))
  }

  #cut(matches: Matcher, afterIndex: number): void {
    const { raft, underWay } = this.#nodes
    this.#nodes.underWay = underWay.map((each) =>
      matches(this.#describe(each)) ? { ...each, message: raft.cut(each.message, afterIndex) } : each,
    )
  }

  /** Removes and returns the matching messages that are currently in flight, in order. */
  #take(matches: Matcher): readonly UnderWay[] {
    const taken = this.#nodes.underWay.filter((each) => matches(this.#describe(each)))
    this.#nodes.underWay = this.#nodes.underWay.filter((each) => !taken.includes(each))
    return taken
  }

  #takeLast(matches: Matcher): readonly UnderWay[] {
    const last = this.#nodes.underWay.findLast((each) => matches(this.#describe(each)))
    this.#nodes.underWay = this.#nodes.underWay.filter((each) => each !== last)
    return last === undefined ? [] : [last]
  }

  #describe({ from, to, message }: UnderWay): RaftMessage {
    return this.#nodes.raft.describe(from, to, message)
  }
}

/** Builds a message filter from arguments such as ['n1->*', 'append']. An omitted link or type matches everything. */
function matcher(args: readonly string[]): Matcher {
  const link = args.find((word) => word.includes('->')) ?? '*->*'
  const types = args.filter((word) => word !== link)
  const [from, to] = link.split('->')
  return (message) =>
    (from === '*' || message.from === from) &&
    (to === '*' || message.to === to) &&
    (types.length === 0 || types.includes(message.type))
}
