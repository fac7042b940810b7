/** Observes the user's clients during a run. It records their crashes and replacements, and judges those that are kept alive. */
import { ProcessLog } from '../../command-client/process-log.ts'
import type { AsyncClient } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { because } from '../../core/doubts/doubt.ts'
import { formatDurationMs } from '../../core/duration.ts'
import { hideSecrets } from '../../core/hide-secrets.ts'
import { CLIENT_CHECKER, CLIENT_LOGS, type ClientState } from '../../core/results/client-record.ts'
import { type Anomaly, type CheckResult, concluded } from '../../core/verdict.ts'
import type { Observed, ObservedRun, ObserverOfClients } from '../../observers/run-observer.ts'
import { type FunctionTrial, KeptClient } from './kept-client.ts'

/** The run waits for twice the limit and this much more, since the control may need time to work itself. */
const EXTRA_WAIT_MS = 10_000

const STUCK = {
  name: 'stuck-client',
  meaning: 'a client that was kept alive did not work again within --client-recovery, while another client did',
  ops: [],
}
const CRASHED = {
  name: 'client-crashed',
  meaning: 'a client program that had to live for the whole run ended by itself',
  ops: [],
}

/** `name` is the node that the client calls, or the topic or queue of a producer. */
type Finding = {
  readonly name: string
  readonly state: ClientState
  readonly trial: FunctionTrial | undefined
  readonly unanswered: number
}

export class ClientObserver implements ObserverOfClients {
  readonly log: ProcessLog
  readonly #run: ObservedRun
  readonly #limitMs: number
  readonly #kept = new Map<KeptClient, string>()
  #hasMoved = false
  #recoveredNs: number | undefined
  #findings: readonly Finding[] | undefined

  constructor(run: ObservedRun) {
    this.log = new ProcessLog(run.store.path(CLIENT_LOGS))
    this.#run = run
    this.#limitMs = run.scenario.clientRecoveryMs ?? 0
  }

  /** Returns the cluster with clients that this object observes. */
  observe(cluster: AsyncCluster): AsyncCluster {
    const open = (node: string, purpose?: 'probe'): AsyncClient => {
      const openControl = () => this.log.follow(node, cluster.open(node), true)
      if (purpose === 'probe') return openControl()
      const client = this.log.follow(node, cluster.open(node))
      if (!this.#run.scenario.keepsClients) return client
      return this.keep(node, this.#noticingMoves(cluster, node, client), openControl)
    }
    return { ...cluster, open }
  }

  /** Returns a client that must work again after the recovery, unless it is closed before. */
  keep(name: string, client: AsyncClient, openControl: () => AsyncClient): AsyncClient {
    const sinceRecoveryMs = () => (this.#findings === undefined ? this.#sinceRecoveryMs() : undefined)
    const kept = new KeptClient(client, { limitMs: this.#limitMs, sinceRecoveryMs, openControl })
    this.#kept.set(kept, name)
    return {
      invoke: (request, deadlineMs) => kept.invoke(request, deadlineMs),
      close: () => {
        this.#kept.delete(kept)
        return kept.close()
      },
    }
  }

  async begin(): Promise<void> {
    this.log.beginCounting()
  }

  readonly awaitsClients = (): boolean => {
    if (this.#findings !== undefined) return false
    this.#recoveredNs ??= this.#run.monotonicNs()
    // Only a producer owes an answer after the deadline, since its late acknowledgements count.
    const isProducer = this.#run.scenario.producers !== undefined
    const findings = [...this.#kept].map(([{ state, failing: trial, unanswered }, name]): Finding => {
      const isHanging = isProducer && state === 'recovered' && unanswered > 0
      return { name, state: isHanging ? 'hanging' : state, trial, unanswered }
    })
    const hasTime = (this.#sinceRecoveryMs() ?? 0) < this.#longestWaitMs
    if (hasTime && findings.some(({ state }) => state === 'undecided' || state === 'hanging')) return true
    this.#findings = findings
    return false
  }

  get hasBrokenClient(): boolean {
    const isBroken = ({ state }: Finding) => state === 'stuck' || state === 'hanging' || this.log.crashes.length > 0
    return this.#findings?.some(isBroken) === true
  }

  async finish(): Promise<Observed> {
    const { processes, crashes, replacements } = this.log
    const fields = processes === 0 ? {} : { clientPrograms: { crashes: crashes.length, replacements } }
    const results = this.#findings === undefined ? [] : [this.#judge(this.#findings)]
    return { conclude: () => ({ fields, results }) }
  }

  /** A cluster replaces a client whose addresses have changed. The log sees that only if the client is a program. */
  #noticingMoves(cluster: AsyncCluster, node: string, client: AsyncClient): AsyncClient {
    const addresses = () => JSON.stringify(cluster.addresses?.().find(({ name }) => name === node))
    const first = addresses()
    return {
      invoke: (request, deadlineMs) => {
        this.#hasMoved ||= addresses() !== first
        return client.invoke(request, deadlineMs)
      },
      close: () => client.close(),
    }
  }

  get #longestWaitMs(): number {
    return 2 * this.#limitMs + EXTRA_WAIT_MS
  }

  #sinceRecoveryMs(): number | undefined {
    return this.#recoveredNs === undefined ? undefined : (this.#run.monotonicNs() - this.#recoveredNs) / 1e6
  }

  #judge(findings: readonly Finding[]): CheckResult {
    const { crashes, replacements } = this.log
    const isProducer = this.#run.scenario.producers !== undefined
    const who = (name: string) => (isProducer ? `the producer of ${name}` : `a client of ${name}`)
    const control = isProducer ? 'ordeal’s own client' : 'a new instance of the same client'
    const limit = formatDurationMs(this.#limitMs)
    const anomalies: Anomaly[] = crashes.map(({ name, how }) => ({
      ...CRASHED,
      ...(isProducer && { key: name }),
      sentence: `${who(name)} ${crashText(how)}`,
      cause: `Ordeal had not asked the program to end. Its stderr is in the folder ${CLIENT_LOGS}/ of the run.`,
    }))
    const wasReplaced = replacements > 0 || this.#hasMoved
    const doubts = wasReplaced ? ['a client had to be replaced, as happens when a server’s address changes'] : []
    for (const { name, state, trial } of findings) {
      if (trial === undefined) continue
      const sentence = `${who(name)} ${failureText(trial)}`
      const cause = `The client is at fault: meanwhile, ${control} succeeded for ${limit} (--client-recovery).`
      if (state === 'stuck') anomalies.push({ ...STUCK, ...(isProducer && { key: name }), sentence, cause })
      if (state === 'undecided')
        doubts.push(`${sentence}. It may be stuck, but it may also be slow, or its server may be at fault`)
    }
    const [doubt] = doubts.map((sentence) => because('client-undecided', sentence))
    // No wait can tell a send that hangs from one with a longer timeout, so this is no violation.
    const hanging = findings
      .filter(({ state }) => state === 'hanging')
      .map(({ name, unanswered }) =>
        because(
          'unanswered-sends',
          `${who(name)} worked again, but had not answered ${unanswered} of its earlier sends ${this.#longestWaitMs / 1000} s after the recovery`,
        ),
      )
    const stateOf = ({ name, state }: Finding) => (crashes.some((crash) => crash.name === name) ? 'crashed' : state)
    const stats = isProducer
      ? Object.fromEntries(findings.map((each) => [each.name, stateOf(each)]))
      : { clients: findings.length }
    return { checker: CLIENT_CHECKER, ...concluded(anomalies, doubt, ...hanging), anomalies, stats }
  }
}

function crashText(how: string): string {
  const [ending, ...stderr] = how.trimEnd().split('\n')
  return stderr.length === 0 ? `${ending}` : `${ending}, and its last line on stderr was: ${stderr.at(-1)}`
}

function failureText({ f, requests, lastError, isEmpty }: FunctionTrial): string {
  if (isEmpty)
    return `received nothing in its ${requests} '${f}' requests after the recovery, and last answered ok with null`
  const error = lastError ? `. Its last error was: ${hideSecrets(lastError).replace(/\.$/, '')}` : ''
  return `succeeded in none of its ${requests} '${f}' requests after the recovery${error}`
}
