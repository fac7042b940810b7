/**
 * Decides which threads the launchers of a cluster keep waiting at their log lines. helpers/links/ordeal-launcher.c lists the
 * messages. The traps are kept here, so they survive a server's restart, and one trap catches only one thread in the whole cluster.
 * A line that is written in pieces is held at its last piece. After a signal at the release, another trap may catch the same line again.
 */
import type { Measurement } from '../../../contracts/ports.ts'
import { until } from '../../../contracts/until.ts'
import type { WatchedEvent } from '../../../contracts/watch.ts'
import type { LinesCheck, LinesStep, ServerThread } from '../../../core/faults/held-lines.ts'
import { hideSecrets } from '../../../core/hide-secrets.ts'
import { matchesLine } from '../../host/log-lines.ts'
import { requiredText } from './required-text.ts'

/** The launcher of one life of a server. `candidates` has the lines of the write that it is just reporting. */
type Launcher = { readonly number: string; readonly node: string; readonly candidates: string[]; isKilled: boolean }

type Caught = {
  readonly launcher: Launcher
  readonly thread: ServerThread
  readonly line: string
  /** The launcher's latest answer to `waits`. */
  isWaiting?: boolean | undefined
}

type LineTrap = { readonly nodes: readonly string[]; readonly pattern: RegExp; caught?: Caught }

const MESSAGE = /^(\d+) (\w+) ?(.*)$/s
const OF_THREAD = /^(\d+) ?(.*)$/s
/** The history keeps this many characters of a line. */
const LINE_MAX = 1_000
/** A thread leaves its write for a moment whenever it handles a signal, so the launcher is asked again. */
const CONFIRMATION = { withinMs: 3_000, everyMs: 10 }

export class LinesPort {
  readonly #send: (message: string) => void
  readonly #warn: (line: string) => void
  readonly #launchers = new Map<string, Launcher>()
  readonly #traps = new Map<number, LineTrap>()
  /** The threads that faults hold, by the numbers of those faults. */
  readonly #holds = new Map<number, Caught>()
  readonly #watchers: ((event: WatchedEvent) => void)[] = []

  /** `send` passes one line to ordeal-lines. */
  constructor(send: (message: string) => void, warn: (line: string) => void) {
    this.#send = send
    this.#warn = warn
  }

  /** No step waits for a launcher, whose server may be dead or paused. A launcher takes its orders before the next write. */
  perform(step: LinesStep): void {
    if (step.do === 'trap') {
      this.#traps.set(step.trap, { nodes: step.nodes, pattern: new RegExp(step.pattern, step.flags) })
      this.#sendTexts(step.nodes)
    } else if (step.do === 'release') {
      const trap = this.#traps.get(step.trap)
      this.#traps.delete(step.trap)
      if (trap?.caught === undefined) this.#sendTexts(step.nodes)
      else this.#passUnlessHeld(trap.caught)
    } else if (step.do === 'hold') {
      const caught = this.#traps.get(step.trap)?.caught
      if (caught !== undefined) this.#holds.set(step.fault, caught)
    } else {
      const caught = this.#holds.get(step.fault)
      this.#holds.delete(step.fault)
      if (caught !== undefined) this.#passUnlessHeld(caught)
    }
  }

  async measure({ fault, nodes }: LinesCheck): Promise<Measurement> {
    const caught = this.#holds.get(fault)
    if (caught === undefined) return { holds: false, detail: { [nodes.join()]: 'no thread is held' } }
    const { launcher, thread, line } = caught
    const isGone = (): boolean => !this.#launchers.has(launcher.number)
    const ask = (): void => this.#send(`${launcher.number} waits ${thread.id}`)
    caught.isWaiting = undefined
    ask()
    await until(CONFIRMATION, () => {
      if (caught.isWaiting === false) ask()
      return caught.isWaiting === true || isGone()
    })
    const who = `thread ${thread.id} (${thread.name})`
    const answers = { true: `${who} waits`, false: `${who} no longer waits`, undefined: 'the launcher did not answer' }
    const holds = caught.isWaiting === true
    const state = !holds && isGone() ? 'the server has ended' : answers[`${caught.isWaiting}`]
    return { holds, detail: { [launcher.node]: `${state} at: ${line}` } }
  }

  /** Makes sure that no waiting thread of these nodes continues. The engine may confirm a kill before every process has died. */
  noteKill(nodes: readonly string[]): void {
    for (const { launcher } of this.#caught()) if (nodes.includes(launcher.node)) launcher.isKilled = true
  }

  /** Calls `notify` whenever a trap has caught a thread. */
  watch(notify: (event: WatchedEvent) => void): true {
    this.#watchers.push(notify)
    return true
  }

  /** Takes one line from ordeal-lines. */
  receive(message: string): void {
    const [, number = '', kind, rest = ''] = MESSAGE.exec(message) ?? []
    if (kind === 'hello') {
      this.#launchers.set(number, { number, node: rest, candidates: [], isKilled: false })
      this.#sendTexts([rest])
    }
    const launcher = this.#launchers.get(number)
    if (launcher === undefined) return
    const [, id, text = ''] = OF_THREAD.exec(rest) ?? []
    if (kind === 'end') this.#launchers.delete(number)
    else if (kind === 'line') launcher.candidates.push(text)
    else if (kind === 'stop') this.#judge(launcher, { id: Number(id), name: text })
    else if (kind === 'blind')
      this.#warn(`warning: ${rest} on ${launcher.node} forbids reading its memory, so it cannot be held at its lines`)
    else if (kind === 'waits')
      for (const caught of this.#holds.values())
        if (caught.launcher === launcher && caught.thread.id === Number(id)) caught.isWaiting = text === '1'
  }

  /** Gives a stopped thread to the oldest trap that waits for one of its lines, or else lets it pass. */
  #judge(launcher: Launcher, thread: ServerThread): void {
    const lines = launcher.candidates.splice(0)
    for (const [number, trap] of this.#armedOn(launcher.node)) {
      const match = lines.find((each) => matchesLine(trap.pattern, each))
      if (match === undefined) continue
      const line = hideSecrets(match).slice(0, LINE_MAX)
      trap.caught = { launcher, thread, line }
      this.#sendTexts(trap.nodes)
      for (const notify of this.#watchers) notify({ node: launcher.node, text: line, trap: number, thread })
      return
    }
    this.#send(`${launcher.number} pass ${thread.id}`)
  }

  #armedOn(node: string): readonly (readonly [number, LineTrap])[] {
    return [...this.#traps].filter(([, { nodes, caught }]) => caught === undefined && nodes.includes(node))
  }

  #caught(): readonly Caught[] {
    return [...[...this.#traps.values()].flatMap(({ caught }) => caught ?? []), ...this.#holds.values()]
  }

  #sendTexts(nodes: readonly string[]): void {
    for (const { number, node } of this.#launchers.values()) {
      if (!nodes.includes(node)) continue
      const texts = this.#armedOn(node).map(([, { pattern }]) => `\t${requiredText(pattern)}`)
      this.#send(`${number} watch${texts.join('')}`)
    }
  }

  #passUnlessHeld(caught: Caught): void {
    const { launcher, thread } = caught
    if (!launcher.isKilled && !this.#caught().includes(caught)) this.#send(`${launcher.number} pass ${thread.id}`)
  }
}
