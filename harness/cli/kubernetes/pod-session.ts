/** Runs a shard through one `kubectl exec`, and stores what pod-main.ts sends back. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { sleep, until } from '../../contracts/until.ts'
import { entryPoint } from '../../core/entry-points.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import { storeError } from '../../run/store/store-error.ts'
import { packageRoot } from '../../runtime/host/package-root.ts'
import { type ErrorData, errorOf } from '../../simulator/campaign/pool-message.ts'
import type { JournalEntry, SuiteOutline } from '../../suite/journal.ts'
import type { ScheduleOptions } from '../../suite/scheduler.ts'
import type { SuitePlanOptions } from '../../suite/suite-plan.ts'
import type { Kubectl } from './kubectl.ts'
import { type Pod, podLost } from './pods.ts'
import { isInside } from './suite-files.ts'

/** The paths are those of the user's machine: `folder` is the working folder, and `directory` that of the journal. */
export type PodOrder = {
  readonly folder: string
  readonly directory: string
  readonly path: string
  readonly options: SuitePlanOptions
  readonly identity: SuiteOutline['identity']
  readonly variables: NodeJS.ProcessEnv
  readonly schedule: ScheduleOptions
  readonly earlier: readonly JournalEntry[]
}

export type UnderWay = Pick<JournalEntry, 'cell' | 'seed'> & { readonly isViolated: boolean }

export function keyOf({ cell, seed }: Pick<JournalEntry, 'cell' | 'seed'>): string {
  return `cell ${cell}, seed ${seed}`
}

/** An entry goes ahead of its files, so that its verdict outlives the pod. `filesSent` completes the oldest open entry. */
export type PodNews =
  | { readonly ready: true }
  | { readonly wantsImages: number }
  | { readonly progress: string }
  | { readonly message: string }
  | { readonly underWay: UnderWay }
  | { readonly entry: JournalEntry }
  | { readonly file: string; readonly more?: string }
  | { readonly filesSent: true }
  | { readonly finished: boolean }
  | { readonly error: ErrorData }

export type PodSession = {
  readonly kubectl: Kubectl
  readonly archive: Buffer
  readonly signal: AbortSignal
  /** Gives the pod the images of this cell, or else the programs that it needs to read the suite. */
  supply(cell: number | undefined, signal: AbortSignal): Promise<void>
  onEntry(entry: JournalEntry): void
  /** This receives each run that the pod had begun when it ended. Its time counts against its cell, so that others get their turn. */
  onUnfinished(run: UnderWay & { readonly seconds: number }): void
  onMessage(line: string): void
  onProgress(text: string): void
}

const SILENCE_SECONDS = 15
/** The empty lines are heartbeats. They come from the shell, so they cover the upload too. */
const START = `while echo; do sleep 1; done >&2 &
trap "kill $!" EXIT
mkdir files && head -c "$0" | tar -xzoC files && node --disable-warning=ExperimentalWarning "$@" 3>&1 >&2`

/** Resolves when the shard has finished. Rejects with EnvironmentError POD_LOST, or with the error that ended the shard. */
export async function runInPod(pod: Pod, order: PodOrder, session: PodSession): Promise<void> {
  const ending = new AbortController()
  const signal = AbortSignal.any([session.signal, ending.signal])
  const open: JournalEntry[] = []
  const underWay = new Map<string, UnderWay & { readonly sinceMs: number }>()
  // This is synchronous, because Ctrl-C writes the report straight after the abort.
  signal.addEventListener('abort', () => {
    open.splice(0).map(withoutFiles).forEach(session.onEntry)
    for (const { sinceMs, ...run } of underWay.values())
      session.onUnfinished({ ...run, seconds: (Date.now() - sinceMs) / 1000 })
  })
  const { lines, answer } = connect(pod, { ...session, signal }, ending)
  const supply = (cell: number | undefined, reply: object) =>
    session.supply(cell, signal).then(
      () => answer(reply),
      (error) => ending.abort(error),
    )
  try {
    for await (const line of lines) {
      // A broken connection may end in the middle of a line.
      const news = unlessThrown((): PodNews => JSON.parse(line), undefined)
      if (news === undefined || signal.aborted) break
      if ('finished' in news) return
      if ('error' in news) throw inPod(news.error)
      if ('ready' in news) supply(undefined, order)
      if ('wantsImages' in news) supply(news.wantsImages, {})
      if ('progress' in news) session.onProgress(news.progress)
      if ('message' in news) session.onMessage(news.message)
      if ('underWay' in news) underWay.set(keyOf(news.underWay), { ...news.underWay, sinceMs: Date.now() })
      if ('entry' in news) {
        underWay.delete(keyOf(news.entry))
        open.push(news.entry)
      }
      if ('filesSent' in news) open.splice(0, 1).forEach(session.onEntry)
      if ('file' in news) store(order.directory, news.file, news.more)
    }
    await sleep(1_000, signal).catch(() => {}) // kubectl gives its reason after the last output.
    throw signal.reason ?? podLost(`the connection to the pod on ${pod.node} broke`)
  } finally {
    ending.abort()
  }
}

function connect(
  { name, node }: Pod,
  { kubectl, archive, signal, onMessage, onProgress }: PodSession,
  ending: AbortController,
) {
  const main = fileURLToPath(entryPoint('harness/cli/kubernetes/pod-main'))
  const hooks = main.endsWith('.ts') ? [`--import=./files${join(packageRoot(), 'harness/from-source.js')}`] : []
  const command = ['sh', '-c', START, String(archive.length), ...hooks, `files${main}`]
  const child = kubectl.start(['exec', '--stdin', name, '--container=shard', '--', ...command], signal)
  const lose = (what: string) => ending.abort(podLost(`the pod on ${node} ${what}`))
  let silentSeconds = -SILENCE_SECONDS // kubectl must first log in and connect.
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', () => {
      silentSeconds = 0
    })
  // Counting ticks does not blame the pod for a time in which this process stood still.
  until({ withinMs: Infinity, everyMs: 1_000, signal }, () => silentSeconds++ >= SILENCE_SECONDS).then(
    () => lose(`was silent for ${SILENCE_SECONDS} s`),
    () => {},
  )
  createInterface({ input: child.stderr, signal }).on('line', (line) => line && onMessage(line))
  onProgress('receiving the suite')
  child.stdin.write(archive)
  return {
    lines: createInterface({ input: child.stdout, signal }),
    answer: (value: object) => child.stdin.write(`${JSON.stringify(value)}\n`),
  }
}

function inPod({ message, hint, ...error }: ErrorData): Error {
  const advice = '--list shows what the pods get. Send other files with --with, and variables with --env.'
  return errorOf({ ...error, message: `in a pod, ${message}`, hint: [hint ?? [], advice].flat().join('\n') })
}

function withoutFiles(entry: JournalEntry): JournalEntry {
  const paths = ['folder', 'guarantees', 'recorded']
  return Object.fromEntries(Object.entries(entry).filter(([key]) => !paths.includes(key))) as JournalEntry
}

function store(directory: string, file: string, more: string | undefined): void {
  const path = join(directory, file)
  if (!isInside(path, directory)) throw podLost(`the pod sent a file outside its folder: ${file}`)
  try {
    mkdirSync(dirname(path), { recursive: true })
    if (more === undefined) writeFileSync(path, '')
    else appendFileSync(path, gunzipSync(Buffer.from(more, 'base64')))
  } catch (error) {
    throw storeError(path, error)
  }
}
