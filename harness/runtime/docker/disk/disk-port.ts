/**
 * Injects disk faults into containers. The statistics of each node's file system show whether a fault is in force, and
 * how many calls it has hit. A node without data paths has no disk, and is skipped.
 */
import type { CheckOf, Measurement, StepOf } from '../../../contracts/ports.ts'
import type { WatchCluster, WatchedEvent } from '../../../contracts/watch.ts'
import { CALL_WORDS } from '../../../core/plan/text.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { nodeNamed } from '../node-named.ts'
import type { ClusterDisks } from './cluster-disks.ts'
import type { DiskDaemon } from './disk-daemon.ts'
import { callsHit, type FaultStats } from './protocol.ts'

type Step = StepOf<'disk'>
type FaultStep = Extract<Step, { fault: number; nodes: unknown }>
type Trap = Extract<Step, { do: 'trap' }>

/** What a fault did to one disk: it installed a lasting rule (such as a delay), damaged data once, or did nothing. */
type Effect = { readonly step: string; readonly phrase: string; readonly kind: 'rule' | 'damage' | 'nothing' }

type Node = {
  readonly name: string
  readonly turns: InTurn
  readonly effects: Map<number, Effect[]>
  readonly traps: Map<number, Trap>
}

/** The long poll for a trapped file call is renewed after this time, since a longer silence would count as a hung helper. */
const WAIT_MS = 10_000

export class DiskPort {
  readonly #nodes: readonly Node[]
  readonly #disks: Pick<ClusterDisks, 'ask' | 'of'>
  readonly #watchers: ((event: WatchedEvent) => void)[] = []

  constructor(nodes: readonly string[], disks: Pick<ClusterDisks, 'ask' | 'of'>) {
    this.#nodes = nodes.map((name) => ({ name, turns: new InTurn(), effects: new Map(), traps: new Map() }))
    this.#disks = disks
  }

  async perform(step: Step): Promise<void> {
    const hit = step.do === 'reset' ? this.#nodes : step.nodes.map((name) => nodeNamed(this.#nodes, name))
    const change = (node: Node) => this.#disks.ask(node.name, (daemon) => this.#change(node, daemon, step))
    await allDone(hit.map((node) => node.turns.take(() => change(node))))
  }

  async measure(check: CheckOf<'disk'>): Promise<Measurement> {
    if ('lists' in check) return this.#listChanges(check.nodes)
    const { fault, nodes } = check
    const states = await Promise.all(
      nodes.map(async (name) => {
        const { turns, effects } = nodeNamed(this.#nodes, name)
        const stats = await turns.after(() => this.#disks.ask(name, (daemon) => daemon.ask('stats', {})))
        const own = stats?.faults.find((each) => each.fault === fault)
        return { name, state: stats && stateOf(effects.get(fault) ?? [], own) }
      }),
    )
    const onDisks = states.flatMap(({ state }) => state ?? [])
    return {
      holds: onDisks.length > 0 && onDisks.every(({ holds }) => holds),
      detail: Object.fromEntries(states.map(({ name, state }) => [name, state?.phrase ?? 'has no data folder'])),
    }
  }

  /** Notes that a fault runs this command beside the node's server, where the launcher does not see its sync(). */
  noteCommand(node: string, command: readonly string[]): void {
    this.#disks.of(node)?.unseenSyncs.noteBeside(command)
  }

  hasTrap(node: string): boolean {
    return nodeNamed(this.#nodes, node).traps.size > 0
  }

  /** Adds `file` events to the event source `others`. One fires when the file system suspends a server's call, as a plan asked. */
  watching(others: WatchCluster): WatchCluster {
    return (watched, notify) => {
      if (watched.on !== 'file') return others(watched, notify)
      this.#watchers.push(notify)
      return true
    }
  }

  async #listChanges(nodes: readonly string[]): Promise<Measurement> {
    const lists = nodes.map(async (node) => [node, await this.#disks.ask(node, (daemon) => daemon.ask('changes', {}))])
    return {
      holds: true,
      detail: Object.fromEntries((await Promise.all(lists)).filter(([, list]) => list !== undefined)),
    }
  }

  async #change(node: Node, daemon: DiskDaemon, step: Step): Promise<void> {
    if (step.do === 'reset') {
      if (node.effects.delete(step.fault)) await daemon.ask('reset', { fault: step.fault })
    } else if (step.do === 'release') {
      if (node.traps.delete(step.trap)) await daemon.ask('release', { trigger: step.trap })
    } else if (step.do === 'trap') {
      if (node.traps.has(step.trap)) return
      const { trap: trigger, files: glob, call, to, isKind, later, of, nth, moment: hold, stopsDisk } = step
      await daemon.ask('watch', { trigger, glob, call, to, isKind, later, of, nth, hold, stopsDisk })
      node.traps.set(step.trap, step)
      this.#report(node, daemon, step).catch(() => {}) // A dead helper is detected elsewhere, and ends the run.
    } else {
      const done = node.effects.get(step.fault) ?? []
      const text = JSON.stringify({ ...step, nodes: undefined })
      if (done.some((effect) => effect.step === text)) return
      node.effects.set(step.fault, [...done, { step: text, ...(await inject(daemon, step)) }])
    }
  }

  async #report({ name, traps }: Node, daemon: DiskDaemon, step: Trap): Promise<void> {
    const { trap } = step
    for (;;) {
      const { fired } = await daemon.ask('wait', { trigger: trap, timeoutMs: WAIT_MS })
      if (traps.get(trap) !== step) return
      if (fired === undefined) continue
      const { path, rank } = fired
      for (const notify of this.#watchers) notify({ node: name, text: path, trap, ...(rank && { rank }) })
      return
    }
  }
}

async function inject(daemon: DiskDaemon, step: FaultStep): Promise<Omit<Effect, 'step'>> {
  const { fault, files: glob } = step
  const files = glob === undefined ? {} : { glob }
  const ppm = 'sharePpm' in step ? step.sharePpm : undefined
  const share = ppm === undefined ? {} : { ppm }
  const rule = async (asked: Promise<unknown>, what: string) => {
    await asked
    const phrase = ppm === undefined ? what : `${ppm / 1e4}% of ${what}`
    return { kind: 'rule', phrase: glob === undefined ? phrase : `${phrase} for ${glob}` } as const
  }
  const fail = (call: 'sync' | 'read' | 'write', limit = {}) =>
    daemon.ask('fail', { fault, ...files, ...share, calls: [call], ...limit })
  switch (step.do) {
    case 'slow': {
      const { call = 'sync', delayUs } = step
      return rule(
        daemon.ask('slow', { fault, ...files, ...share, calls: [call], delayUs }),
        `${call}s slower by ${delayUs} us`,
      )
    }
    case 'fail-sync':
      return ppm ? rule(fail('sync'), 'syncs fail') : rule(fail('sync', { count: 1 }), 'the next sync fails')
    case 'fail-read':
      return rule(fail('read'), 'reads fail')
    case 'fail-write':
      return rule(fail('write'), 'writes fail')
    case 'fill':
      return rule(daemon.ask('full', { fault, ...files }), 'no space left')
    case 'fail-call': {
      const { failed } = await daemon.ask('fail-held', { fault, trigger: step.trap, error: step.error })
      if (failed === undefined) return { kind: 'nothing', phrase: 'the call was no longer held' }
      return { kind: 'damage', phrase: `${step.error} for the ${CALL_WORDS[failed.call].noun} of ${failed.path}` }
    }
    case 'lie':
      return rule(daemon.ask('lie', { fault, ...files }), 'syncs persist nothing')
    default:
      return damage(daemon, step, { ...files, seed: step.seed ?? fault })
  }
}

async function damage(
  daemon: DiskDaemon,
  step: Extract<Step, { do: 'flip' | 'truncate' }>,
  choice: { readonly glob?: string; readonly seed: number },
): Promise<Omit<Effect, 'step'>> {
  const { damage: done } = await (step.do === 'flip'
    ? daemon.ask('flip', { ...choice, bits: step.records })
    : daemon.ask('shorten', { ...choice, bytes: step.bytes }))
  if (done === undefined)
    return { kind: 'nothing', phrase: `no file ${choice.glob ? `that matches ${choice.glob} ` : ''}has durable data` }
  const { path, size, offsets } = done
  const bits = `${offsets.length} ${offsets.length === 1 ? 'bit' : 'bits'}`
  const phrase = step.do === 'flip' ? `flipped ${bits} of ${path}` : `cut ${path} from ${size} to ${offsets[0]} bytes`
  return { kind: 'damage', phrase }
}

function stateOf(effects: readonly Effect[], stats: FaultStats | undefined): { holds: boolean; phrase: string } {
  const hasRule = effects.some(({ kind }) => kind === 'rule')
  if (effects.length === 0 || (hasRule && stats?.isSet !== true)) return { holds: false, phrase: 'nothing' }
  const calls = hasRule && stats ? callsHit(stats) : 0
  const hit = calls === 0 ? [] : [`${calls} ${calls === 1 ? 'call' : 'calls'} hit so far`]
  const phrase = [...effects.map((effect) => effect.phrase), ...hit].join(', ')
  return { holds: effects.every(({ kind }) => kind !== 'nothing'), phrase }
}
