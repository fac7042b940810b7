/**
 * Starts the peer proxy's process and talks to it on behalf of the harness. It implements the contract in
 * harness/contracts/peer-proxy.ts.
 */
import { type ChildProcess, fork } from 'node:child_process'
import type { LinkCount, PeerProxy, PeerProxyLayout, PeerTunnel } from '../../../harness/contracts/peer-proxy.ts'
import type { WatchedEvent } from '../../../harness/contracts/watch.ts'
import { entryPoint } from '../../../harness/core/entry-points.ts'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import type { MessagePattern, Trace, TraceRecord } from '../../../harness/core/raft/message.ts'
import { type ServerAddress, serverAt } from '../../../harness/core/server-address.ts'
import { PEER_PORT } from '../container.ts'
import { PROBE_PATH } from './member-server.ts'
import type { Answered, ProxyRequest, ProxySighting } from './protocol.ts'

const STDERR_KEPT = 2_000
const END_MS = 2_000

/** Starts the peer proxy. Rejects with EnvironmentError PEER_PROXY if its process does not start or cannot listen. */
export async function startPeerProxy(plan: PeerProxyLayout): Promise<PeerProxy> {
  const child = new ProxyProcess()
  try {
    const addresses = await (plan.tunnel ? listenBehind(plan.tunnel, child, plan) : listen(child, plan))
    return proxyOf(child, new Map(plan.nodes.map(({ name }, i) => [name, addresses[i] ?? ''])))
  } catch (error) {
    await child.end()
    throw error
  }
}

async function listen(child: ProxyProcess, plan: PeerProxyLayout): Promise<readonly string[]> {
  const ports = (await child.ask({ do: 'listen', plan })) as readonly number[]
  return ports.map((port) => `${plan.listenAddress}:${port}`)
}

async function listenBehind(
  tunnel: PeerTunnel,
  child: ProxyProcess,
  { nodes }: PeerProxyLayout,
): Promise<readonly string[]> {
  const text = ({ host, port }: ServerAddress) => `${host}:${port}`
  const proxies = await Promise.all(nodes.map(({ address }) => tunnel.entrance(serverAt(address, PEER_PORT))))
  const ports = await child.ask({ do: 'listen-by-sender', nodes, targets: proxies.map(text) })
  const exposed = await Promise.all(
    (ports as readonly { [sender: string]: number }[]).map((each) => tunnel.expose(each)),
  )
  return exposed.map(text)
}

function proxyOf(child: ProxyProcess, addressOf: ReadonlyMap<string, string>): PeerProxy {
  return {
    addresses: Object.fromEntries(addressOf),
    setRules: async (rules) => void (await child.ask({ do: 'rules', rules })),
    setGrudge: async (grudge) => void (await child.ask({ do: 'grudge', grudge })),
    state: () => child.ask({ do: 'state' }) as ReturnType<PeerProxy['state']>,
    linkCounts: () => child.ask({ do: 'link-counts' }) as Promise<readonly LinkCount[]>,
    probeCommand: (from) => {
      const peers = [...addressOf].flatMap(([name, address]) => (name === from ? [] : [address.replace(':', '/')]))
      return ['bash', '-c', PROBE_EACH, 'probe', ...peers]
    },
    awaitMessages: async (patterns, sinceN, deadlineMs) =>
      ((await child.ask({ do: 'await', patterns, sinceN, deadlineMs })) as readonly TraceRecord[] | null) ?? undefined,
    trace: () => child.ask({ do: 'trace' }) as Promise<Trace>,
    watch: (pattern, notify) => child.watch(pattern, notify),
    stop: () => child.end(),
  }
}

/**
 * This script sends one probe request to each HOST/PORT in parallel. It ignores the replies, because the proxy's
 * counters record which probes got through.
 */
const PROBE_EACH = `for peer; do (
  exec 3<>/dev/tcp/$peer && printf 'POST ${PROBE_PATH} HTTP/1.1\\r\\nHost: peer\\r\\nContent-Length: 0\\r\\nConnection: close\\r\\n\\r\\n' >&3 &&
  read -r -t 2 line <&3
) 2> /dev/null & done; wait`

type Pending = { readonly resolve: (value: unknown) => void; readonly reject: (error: unknown) => void }

/** Sends requests to the proxy's process and matches the replies to them by id. */
class ProxyProcess {
  readonly #process: ChildProcess
  readonly #pending = new Map<number, Pending>()
  readonly #watchers: ((event: WatchedEvent) => void)[] = []
  readonly #ended: Promise<void>
  #stderr = ''
  #id = 0
  #isOver = false

  constructor() {
    // `detached` gives the proxy its own session, and so its own share of CPU time. See useBatchScheduling() in main.ts.
    this.#process = fork(entryPoint('systems/etcd/peer-proxy/main'), [], {
      detached: true,
      execArgv: [], // A Node option of the user's program, such as --input-type, could keep the proxy from starting.
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'json',
    })
    this.#process.stderr?.on('data', (text) => {
      this.#stderr = `${this.#stderr}${text}`.slice(-STDERR_KEPT)
    })
    this.#process.on('message', (sent: Answered | ProxySighting) =>
      'watch' in sent ? this.#report(sent) : this.#answer(sent),
    )
    this.#process.on('error', (error) => this.#fail(error.message))
    this.#ended = new Promise((resolve) => {
      this.#process.once('exit', (code, signal) => {
        this.#fail(`it ended (${signal ?? `exit code ${code}`})`)
        resolve()
      })
    })
  }

  ask(request: ProxyRequest): Promise<unknown> {
    if (this.#isOver) return Promise.reject(this.#error('it is not running'))
    const id = this.#id++
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject })
      this.#process.send({ id, request }, (error) => {
        if (error !== null) this.#fail(error.message)
      })
    })
  }

  watch(pattern: MessagePattern, notify: (event: WatchedEvent) => void): void {
    // The request fails only if the proxy has exited. The next fault, or fetching the recorded messages, reports that error.
    this.ask({ do: 'watch', watch: this.#watchers.push(notify) - 1, pattern }).catch(() => {})
  }

  /** Stops the proxy's process. It normally exits when the IPC channel closes, and is killed if it does not. */
  async end(): Promise<void> {
    this.#fail('it was stopped')
    if (this.#process.exitCode !== null || this.#process.signalCode !== null || this.#process.pid === undefined) return
    if (this.#process.connected) this.#process.disconnect()
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), END_MS)
    await this.#ended
    clearTimeout(timer)
  }

  #report({ watch, node, text, timeNs }: ProxySighting): void {
    if (!this.#isOver) this.#watchers[watch]?.({ node, text, agoNs: Number(process.hrtime.bigint()) - timeNs })
  }

  #answer({ id, value, failure }: Answered): void {
    const pending = this.#pending.get(id)
    this.#pending.delete(id)
    if (failure === undefined) pending?.resolve(value)
    else pending?.reject(this.#error(failure))
  }

  #fail(why: string): void {
    this.#isOver = true
    for (const { reject } of this.#pending.values()) reject(this.#error(why))
    this.#pending.clear()
  }

  #error(why: string): EnvironmentError {
    const stderr = this.#stderr.trim()
    return new EnvironmentError(
      'PEER_PROXY',
      `the proxy between the nodes: ${why}${stderr === '' ? '' : `\n${stderr}`}`,
      {
        hint: 'Without it members cannot reach one another. If it could not listen, its address is not this machine’s: unset ORDEAL_TUNNEL.',
      },
    )
  }
}
