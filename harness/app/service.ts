/** The parts of a service under test, and their start. */

import type { ServiceBroker, ServiceSupport } from '../contracts/service-support.ts'
import { effectRulesOf } from '../core/eventually.ts'
import type { Scenario } from '../core/scenario.ts'
import { instancesOf } from '../core/service.ts'
import { startKeeper } from '../runtime/local/local-cluster.ts'
import { brokerPlaceholders } from './commands.ts'
import { Feed } from './feed.ts'
import { type Instance, type InstanceParts, prepareInstance } from './instance.ts'
import { Ledger } from './ledger.ts'
import { Results } from './results.ts'
import { readTemplate } from './template.ts'

export type Service = {
  readonly scenario: Scenario
  readonly support: ServiceSupport
  readonly broker: ServiceBroker
  readonly instances: readonly Instance[]
  readonly ledger: Ledger
  readonly feed: Feed
  readonly results: Results
  /** It aborts when the test ends, and with it every wait. */
  readonly signal: AbortSignal
  readonly patienceMs: number
  readonly forbidsDuplicates: boolean
  /** The phase without faults adapts this field and the next ones to the service. */
  quietMs: number
  /** This is 0 unless the service seems to commit on a timer. */
  commitEveryMs: number
  /** How many instances consumed at first, and how long they took to begin. Another one may be standing by. */
  start: { readonly consumers: number; readonly timeMs: number }
}

/** The faults need only this much of a service, which a test with `cluster()` has too. */
export type Target = Pick<Service, 'scenario' | 'instances' | 'signal' | 'quietMs' | 'commitEveryMs'> & {
  readonly broker: Pick<ServiceBroker, 'awaitStored'>
  readonly feed: Pick<Feed, 'sendBacklog'> & Partial<Pick<Feed, 'openSpare'>>
}

type ServicePlace = Omit<InstanceParts, 'command' | 'placeholders' | 'broker' | 'isInput' | 'folder' | 'onProcess'> & {
  readonly support: ServiceSupport
  readonly hosts: readonly string[]
}

/** Connects to the brokers and prepares the instances. Whatever must be removed later is added to `made`. */
export async function prepareService(scenario: Scenario, place: ServicePlace): Promise<Service> {
  const { app: command = '', from = '', to, results, message, encode, decode, settings } = scenario
  const { support, hosts, made, signal } = place
  const broker = await support.connect(hosts, from, to)
  made.add(() => broker.close())
  const ledger = new Ledger()
  const parts: InstanceParts = {
    ...place,
    command,
    broker,
    placeholders: (all, i) => brokerPlaceholders(support, [...all.slice(i), ...all.slice(0, i)]),
    isInput: (id) => ledger.inputs.has(id),
    ...(await startKeeper(made)),
  }
  const instances: Instance[] = []
  for (const [i, name] of instancesOf(scenario).entries()) instances.push(await prepareInstance(name, i, parts))
  const { each, quietMs } = effectRulesOf(settings, true)
  return {
    scenario,
    support,
    broker,
    instances,
    ledger,
    feed: new Feed({ broker, ledger, template: readTemplate(message), encode, signal }),
    results: new Results({ broker, ledger, results, decode, signal }),
    signal,
    patienceMs: scenario.recoveryMs ?? support.patienceMs,
    forbidsDuplicates: each === 'exactly-once',
    quietMs,
    commitEveryMs: 0,
    start: { consumers: instances.length, timeMs: 0 },
  }
}

export function countOf({ instances }: Target, name: keyof Instance['gate']['counts']): number {
  return instances.reduce((sum, { gate }) => sum + gate.counts[name], 0)
}

export function consumersOf({ instances }: Service): number {
  return instances.filter(({ consumes }) => consumes).length
}

export function areResultsRelayed(service: Target): boolean {
  return countOf(service, service.scenario.results === undefined ? 'outputs' : 'toDatabases') > 0
}
