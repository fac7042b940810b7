/** Follows the shards of a suite in their pods, and continues the shard of a lost pod in a new one. */
import { setMaxListeners } from 'node:events'
import { resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { counted } from '../../../reports/format.ts'
import { HarnessError } from '../../core/errors.ts'
import { outcomeOfRun, type Shard, shardText } from '../../core/results/suite-result.ts'
import { errorForReport } from '../../execute/error-text.ts'
import { MACHINE_VARIABLE } from '../../execute/version.ts'
import { appendToJournal, beginJournal, type JournalEntry } from '../../suite/journal.ts'
import { type Execution, isAnnounced, progressText } from '../../suite/run-suite.ts'
import type { ReadyCell, ReadySuite } from '../../suite/suite-plan.ts'
import { headingOf, type SuiteOptions, type scheduleOf, shareOf } from '../commands/suite.ts'
import type { Terminal } from '../terminal/interruptible.ts'
import { savedImages } from './local-images.ts'
import { keyOf, type PodOrder, type PodSession, runInPod } from './pod-session.ts'
import { type Pod, type Pods, podLost } from './pods.ts'

type Work = Pick<PodOrder, 'path' | 'variables'> &
  Pick<PodSession, 'kubectl' | 'archive'> & {
    readonly ready: ReadySuite
    readonly options: SuiteOptions
    readonly schedule: ReturnType<typeof scheduleOf>
    readonly pods: Pods
    readonly images: ReadonlyMap<ReadyCell, readonly string[]>
    readonly excuse: Execution['excuse']
    /** This list receives the folder of each journal. */
    readonly directories: string[]
  }

/** A shard ends once this many pods in a row were lost without a verdict. */
const LOSSES_MAX = 3
/** Docker's image has compose, and Node's has not. */
const COPY_COMPOSE = ['sh', '-c', 'cp "$(command -v docker-compose)" . || true']

export class Shards {
  readonly #work: Work
  readonly #terminal: Terminal
  readonly #ending = new AbortController()
  readonly #signal: AbortSignal
  /** What each unfinished shard is doing. */
  readonly #states = new Map<Shard, string>()
  readonly #repeats = new Map<string, number>()
  #running = 0
  #done = 0

  constructor(work: Work, terminal: Terminal) {
    this.#work = work
    this.#terminal = terminal
    this.#signal = AbortSignal.any([terminal.signal, this.#ending.signal])
    setMaxListeners(0, this.#signal)
  }

  /** Rejects only if no run was judged. Otherwise the report names the shards that did not finish. */
  async run(total: number): Promise<void> {
    const { pods } = this.#work
    this.#signal.throwIfAborted()
    await pods.takeLease()
    pods.renewLease(this.#signal).catch((error: unknown) => this.#ending.abort(error))
    const ended = Array.from({ length: total }, (_, i) =>
      this.#runShard({ index: i + 1, total }).catch((error: unknown) => {
        // If no pod works, the shards that wait would only meet the same error.
        if (this.#done + this.#running === 0) this.#ending.abort(error)
        if (!this.#signal.aborted) this.#say(`! shard ${i + 1}/${total} stopped: `, errorForReport(error))
      }),
    )
    await Promise.all(ended)
    this.#terminal.signal.throwIfAborted()
    const { aborted, reason } = this.#ending.signal
    this.#ending.abort()
    if (aborted && this.#done === 0) throw reason
    if (aborted) this.#say('! ', errorForReport(reason))
  }

  async #runShard(shard: Shard): Promise<void> {
    const { pods, ready } = this.#work
    if (shareOf(ready, shard).length === 0) return appendToJournal(this.#begin(shard), { finished: true })
    const entries: JournalEntry[] = []
    const onWait = (why: string) => this.#show(shard, why)
    for (let number = 1, losses = 0; ; number++) {
      const before = entries.length
      try {
        return await pods.withPod(`${shard.index}-${number}`, this.#signal, onWait, (pod) =>
          this.#runIn(pod, shard, entries),
        )
      } catch (error) {
        losses = entries.slice(before).some((entry) => 'status' in entry) ? 0 : losses + 1
        const isLost = error instanceof HarnessError && error.code === 'POD_LOST'
        if (!isLost || losses === LOSSES_MAX || this.#signal.aborted) throw error
        this.#terminal.onMessage(
          `! shard ${shardText(shard)}: ${error.message}. A new pod takes the runs that are left.`,
        )
      } finally {
        this.#states.delete(shard)
      }
    }
  }

  async #runIn(pod: Pod, shard: Shard, entries: JournalEntry[]): Promise<void> {
    const { ready, path, options, schedule, variables } = this.#work
    const directory = this.#begin(shard, pod.node)
    const spentMs =
      entries.reduce((sum, entry) => sum + (('seconds' in entry && entry.seconds) || 0) * 1000, 0) / schedule.jobs
    const order = {
      path,
      options,
      folder: process.cwd(),
      directory: resolve(directory),
      identity: ready.plan.identity,
      variables: { ...variables, [MACHINE_VARIABLE]: pod.node },
      schedule: { ...schedule, shard, budgetMs: ready.budgetMs && Math.max(0, ready.budgetMs - spentMs) },
      earlier: [...entries],
    }
    const onProgress = (text: string) =>
      this.#show(shard, `${pod.node} · ${text.replace(/^.*? done(, | · )| · 1 running$/g, '')}`)
    const onEntry = (entry: JournalEntry) => {
      appendToJournal(directory, entry)
      entries.push(entry)
      this.#announce(entry, pod)
    }
    this.#running += 1
    await runInPod(pod, order, {
      ...this.#work,
      signal: this.#signal,
      supply: this.#supplierOf(pod, onProgress),
      onProgress,
      onMessage: (line) => this.#say(`${pod.node}: `, line),
      onEntry,
      onUnfinished: ({ isViolated, ...run }) => {
        // A second try could pass, and so hide the violation.
        if (isViolated)
          onEntry({
            ...run,
            error: 'the run had shown a violation when its pod ended, so it is not repeated',
            mayHideViolation: true,
          })
        else if (!this.#signal.aborted && this.#count(keyOf(run)) > 1)
          onEntry({
            ...run,
            error: 'two pods were lost during this run, which may need more memory or disk than they have',
          })
      },
    }).finally(() => this.#running--)
    appendToJournal(directory, { finished: true })
  }

  #begin(shard: Shard, machine?: string): string {
    const { options, ready, directories } = this.#work
    const directory = beginJournal(options.out, headingOf(ready.plan, shard, machine))
    directories.push(directory)
    return directory
  }

  #supplierOf({ name, node }: Pod, onProgress: PodSession['onProgress']): PodSession['supply'] {
    const { kubectl, ready, images } = this.#work
    const sent = new Set<string>()
    return async (index, signal) => {
      const inEngine = (command: readonly string[], input?: Readable) =>
        kubectl
          .run(['exec', '--stdin', name, '--container=engine', '--', ...command], input, signal)
          .catch(({ message }: Error) =>
            Promise.reject(podLost(`the engine on ${node} could not be prepared: ${message}`)),
          )
      if (index === undefined) {
        if (ready.cells.some(({ options }) => options.compose)) await inEngine(COPY_COMPOSE)
        return
      }
      const cell = ready.cells[index] as ReadyCell
      const missing = (images.get(cell) ?? []).filter((image) => !sent.has(image))
      if (missing.length === 0) return
      let bytes = 0
      const onData = ({ length }: Buffer) => {
        bytes += length
        onProgress(`receiving the images of ${cell.name}: ${Math.round(bytes / 1e6)} MB`)
      }
      await inEngine(['docker', 'load'], ((await savedImages(missing)) as Readable).on('data', onData))
      for (const image of missing) sent.add(image)
    }
  }

  #announce(entry: JournalEntry, { node }: Pod): void {
    const label = `${this.#work.ready.cells[entry.cell]?.name}, seed ${entry.seed}`
    if ('error' in entry) this.#terminal.onMessage(`! ${label} on ${node}: ${entry.error.split('\n')[0]}`)
    if (!('status' in entry)) return
    if (entry.draw?.followedUp === undefined) this.#done += 1
    if (isAnnounced(entry, this.#count(`${entry.cell} ${outcomeOfRun(entry)}`)))
      this.#terminal.onMessage(`${progressText(label, entry, this.#work)}, ${entry.seconds.toFixed(1)} s on ${node}`)
  }

  /** All pods give the same warnings, so each is printed once. */
  #say(who: string, line: string): void {
    if (this.#count(line) === 1) this.#terminal.onMessage(`${who}${line}`)
  }

  #count(key: string): number {
    const count = (this.#repeats.get(key) ?? 0) + 1
    this.#repeats.set(key, count)
    return count
  }

  /** The one status line follows the oldest shard, since it would otherwise flicker. */
  #show(shard: Shard, state: string): void {
    const [[oldest, text] = [shard, state]] = this.#states.set(shard, state)
    const pods = `${this.#running} of ${counted(this.#states.size, 'pod')} running`
    this.#terminal.onProgress(
      () => `${counted(this.#done, 'run')} done, ${pods} · shard ${shardText(oldest)} · ${text}`,
    )
  }
}
