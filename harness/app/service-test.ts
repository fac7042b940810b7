/** The parts of a run with `--app`, and their start. */

import type { IgnoredSetting, ServiceBroker, ServiceSupport } from '../contracts/service-support.ts'
import { effectRulesOf } from '../core/eventually.ts'
import { APP, instancesOf, outputsOf, requestOf } from '../core/service.ts'
import type { App } from './app.ts'
import { BrokerInputs } from './broker-inputs.ts'
import { brokerPlaceholders } from './commands.ts'
import type { Feed } from './feed.ts'
import type { AppProgram } from './instance.ts'
import { Requests } from './requests.ts'

const READ_EVERY_MS = { ofBroker: 250, ofCommand: 500 }

export type ServiceTest = {
  readonly app: App
  readonly broker: ServiceBroker
  readonly inputs: BrokerInputs
  readonly feed: Feed
  /** It aborts when the test ends, or the phase for which this value was made. */
  readonly signal: AbortSignal
  readonly recoveryMs: number
  readonly forbidsDuplicates: boolean
  readonly ignoredSettings: readonly IgnoredSetting[]
  /** How many instances consumed at first, and how long they took to begin. Another one may be standing by. */
  start: { readonly consumers: number; readonly timeMs: number }
}

/** Connects to the brokers at these hosts, and gives the application its instances and its feed, which both wait for their start. */
export async function prepareTest(app: App, support: ServiceSupport, hosts: readonly string[]): Promise<ServiceTest> {
  const { scenario, made, signal } = app
  const request = requestOf(scenario.from)
  const broker = await support.connect(hosts, request ? undefined : scenario.from, outputsOf(scenario))
  app.follow(() => broker)
  const program: AppProgram = {
    command: scenario.app ?? '',
    addresses: broker.addresses,
    placeholders: (all, i) => brokerPlaceholders(support, [...all.slice(i), ...all.slice(0, i)]),
    ...(!request && { mustConsume: true }),
  }
  await app.add(program, APP, instancesOf(scenario).length)
  const requests = request && new Requests(app, request)
  requests?.watchPorts().catch(() => {}) // It rejects when the application stops.
  for (const { gate } of app.instances) gate.refusesOnlyEvents = requests !== undefined
  const inputs = new BrokerInputs(broker, scenario, signal, requests)
  const { feed } = inputs
  feed.keepsSpare = requests === undefined
  app.feeds.push(feed)
  const readEveryMs = scenario.results === undefined ? READ_EVERY_MS.ofBroker : READ_EVERY_MS.ofCommand
  const running = Promise.all([feed.run().catch(app.fail), feed.followResults(readEveryMs).catch(app.fail)])
  made.add(() => running)
  const { each, quietMs } = effectRulesOf(scenario.settings, true)
  app.quietMs = quietMs
  return {
    app,
    broker,
    inputs,
    feed,
    signal,
    recoveryMs: scenario.recoveryMs ?? support.patienceMs,
    forbidsDuplicates: each === 'exactly-once',
    ignoredSettings: support.ignored?.(scenario) ?? [],
    start: { consumers: app.instances.length, timeMs: 0 },
  }
}

/** Counts the instances that take inputs. */
export function consumersOf({ app, inputs }: ServiceTest): number {
  return app.instances.filter(({ consumes, listens }) => (inputs.areRequests ? listens : consumes)).length
}
