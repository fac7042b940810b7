/** Starts the user's producers on a broker. Each gets all sends to one topic or queue, and ordeal's own clients do the rest. */
import { CommandClient, SEEDS_VARIABLE } from '../../command-client/command-client.ts'
import { type AsyncClient, CLIENT_DIED, type ClientRequest, type Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { invariant, UsageError } from '../../core/errors.ts'
import type { Json } from '../../core/json.ts'
import { CONTROL, LATE_ACKS } from '../../core/producers.ts'
import { restoreSecrets } from '../../core/secrets.ts'
import type { BegunRun } from '../../run/run-scenario.ts'
import { LoopbackProxies } from '../../runtime/proxies/loopback-proxies.ts'
import { routeTo } from '../../runtime/route-table.ts'
import { keyName } from '../../workloads/numbered-keys.ts'
import { createLog } from '../declare-ahead.ts'
import type { ClientObserver } from './client-observer.ts'

/** Returns the cluster with clients that pass their sends to the producers. Stopping it ends the producers too. */
export async function withProducers(
  cluster: AsyncCluster,
  system: ContainerSystem,
  { scenario: { producers: commands = [] }, workload, signal }: Pick<BegunRun, 'scenario' | 'workload' | 'signal'>,
  observer: ClientObserver,
): Promise<AsyncCluster> {
  const brokers = cluster.probe?.nodes.map(({ name }) => name) ?? []
  const send = 'send' in workload.schema ? 'send' : 'publish'
  if (send === 'send') await Promise.all(commands.map((_, i) => createLog(cluster, keyName(i), signal)))
  const reached = await reachBrokers(cluster, system)
  const seeds = reached.addresses.map(({ host, port }) => `${host}:${port}`)
  let controls = 0
  const openControl = () => cluster.open(brokers[controls++ % brokers.length] as string)
  const producers = new Map(
    commands.map((command, i) => {
      const [key, program] = [keyName(i), new Producer(command, seeds)]
      return [key, { program, client: observer.keep(key, observer.log.follow(key, program), openControl) }]
    }),
  )
  return {
    ...cluster,
    open(node) {
      let own: AsyncClient | undefined
      return {
        async invoke(request, deadlineMs) {
          const producer = producers.get(request.key ?? '')
          if (producer && request.f === send) return producer.client.invoke(request, deadlineMs)
          if (producer && request.f === LATE_ACKS) return { type: 'ok', value: [...producer.program.lateAcks] }
          own ??= cluster.open(node)
          return own.invoke(request.f === CONTROL ? { ...request, f: send } : request, deadlineMs)
        },
        close: async () => own?.close(),
      }
    },
    async stop() {
      await Promise.all([...producers.values()].map(({ client }) => client.close()))
      reached.close()
      await cluster.stop()
    },
  }
}

/** Prepares the brokers, and returns the addresses at which another process reaches them. */
async function reachBrokers(
  { probe, watch }: AsyncCluster,
  { name, producers, advertising }: ContainerSystem,
): Promise<Pick<LoopbackProxies, 'addresses' | 'close'>> {
  invariant(probe !== undefined && producers !== undefined, 'producers run only against brokers in containers')
  const addresses = await Promise.all(
    probe.nodes.map(async ({ address }) => ({ host: address, ...(await producers.prepare(address)) })),
  )
  if (!addresses.some(({ host, needsTranslation }) => needsTranslation || routeTo(host)))
    return { addresses, close() {} }
  if (producers.followAdvertisedAddresses && advertising === undefined)
    throw new UsageError('NOT_TOGETHER', `a producer cannot reach the addresses that ${name} advertises`, {
      hint: 'Give the system the field `advertising`, which translates them.',
    })
  return LoopbackProxies.open(addresses, { advertising, watch })
}

class Producer implements AsyncClient {
  /** The history has recorded these sends with an unknown outcome, but the program's caller would take them for stored. */
  readonly lateAcks: Json[] = []
  readonly #program: CommandClient
  #hasAnswered = false

  constructor(command: string, seeds: readonly string[]) {
    const environment = { ...process.env, [SEEDS_VARIABLE]: seeds.join() }
    this.#program = new CommandClient(['sh', '-c', restoreSecrets(command, process.env)], environment, seeds[0] ?? '')
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const beganMs = performance.now()
    const answer = await this.#program.invoke(request, deadlineMs)
    if (!this.#hasAnswered && answer.error?.code === CLIENT_DIED)
      throw new UsageError('CLIENT_NOT_STARTED', `before its first answer, the producer ${answer.error.message}`, {
        hint: "Check the command's spelling and PATH. The producer's stderr is in the run's folder clients/.",
      })
    this.#hasAnswered = true
    if (answer.type !== 'ok') return answer
    // The offset is optional, and libraries report an unknown one as a negative number.
    const [offset] = Array.isArray(answer.value) ? answer.value : []
    const placed = [Number.isSafeInteger(offset) && offset >= 0 ? offset : null, request.value]
    if (performance.now() - beganMs >= deadlineMs) this.lateAcks.push(placed)
    return { type: 'ok', value: request.f === 'send' ? placed : request.value }
  }

  close(): Promise<void> {
    return this.#program.close()
  }
}
