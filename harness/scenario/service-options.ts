/** Resolves and checks the options that put the user's service under test. */

import { faultFamily } from '../../nemesis/index.ts'
import { brokerPlaceholders, placeholdersIn, relayedBy } from '../app/commands.ts'
import { noteProgramSecrets } from '../app/program-secrets.ts'
import { readTemplate } from '../app/template.ts'
import type { ServiceSupport } from '../contracts/service-support.ts'
import type { System } from '../contracts/system.ts'
import { canHitInstances, FOR_INSTANCES } from '../contracts/takes-out.ts'
import { UsageError } from '../core/errors.ts'
import { unknownName } from '../core/nearest.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import type { Scenario } from '../core/scenario.ts'
import { LOOPBACK } from '../core/server-address.ts'
import {
  instancesNamed,
  instancesOf,
  outputsOf,
  requestOf,
  SERVICE_STEPS,
  STEP_TITLES,
  type StepName,
} from '../core/service.ts'
import { commandWithoutSecrets } from '../plugins/attached-system.ts'
import { ownService } from '../workloads/own-service.ts'
import type { Parts, ResolvedScenario } from './parts.ts'

const EXAMPLE = "Example: --system kafka --app 'BROKERS={brokers} ./billing' --from orders --to invoices"
const OF_REQUESTS = "Example: --app './shop {port} {brokers}' --from 'POST /orders' --to placed"
const STEP_FAMILIES = [
  ...['hold-outputs', 'hold-commits', 'hold-request', 'fail-outputs', 'refuse-outputs'],
  ...['refuse-database', 'slow-connection'],
  ...['cut-off', 'disconnect', 'backlog', 'kill', 'graceful-stop'],
]
const MAY_HAVE_SECRETS = ['app', 'message', 'results', 'encode', 'decode'] as const

function supportOf(system: System): ServiceSupport {
  if (system.runtime === 'containers' && system.services !== undefined) return system.services
  throw refused(`ordeal cannot test a service against ${system.name}`, 'Give --system kafka or --system rabbitmq.')
}

/** Adapts the system and the workload to the user's service, if there is one. Throws UsageError NOT_TOGETHER. */
export function partsWithService(
  parts: Parts,
  given: { readonly app?: string | undefined; readonly workload?: string | undefined },
): Parts {
  if (given.app === undefined) return parts
  const { system } = parts
  const { settings: needed, related } = supportOf(system)
  if (given.workload !== undefined && parts.workload !== ownService)
    throw refused(`a service cannot run the workload '${parts.workload.name}'`, 'Leave out --workload.')
  const settings = (nodes: number, chosen: readonly string[] = []) => {
    const isTaken = chosen.some((name) => related?.test(name))
    const kept = Object.entries(needed).filter(([name]) => !(isTaken && related?.test(name)))
    return { ...system.usual?.settings?.(nodes), ...Object.fromEntries(kept) }
  }
  const usual = { ...system.usual, settings }
  return {
    ...parts,
    workload: ownService,
    system: { ...system, usual, functions: Object.keys(ownService.schema), followsLeader: true },
  }
}

/** Returns the plan for an item of `--nemesis`, or undefined if the item means something else. Throws UsageError UNKNOWN_TARGET. */
export function serviceStepsPlan(item: string): FaultPlan | undefined {
  const [name, ...chosen] = item.split(/[:+]/).map((part) => part.trim())
  if (name !== SERVICE_STEPS) return undefined
  const all = Object.keys(STEP_TITLES) as StepName[]
  const unknown = chosen.find((step) => !Object.hasOwn(STEP_TITLES, step))
  if (unknown !== undefined) throw unknownName('UNKNOWN_TARGET', 'step', unknown, all)
  const serviceSteps = all.filter((step) => chosen.length === 0 || chosen.includes(step))
  return { name, body: [], uses: STEP_FAMILIES, serviceSteps }
}

export function furtherOutputs(to: string | readonly string[] = []): Pick<Scenario, 'alsoTo'> {
  const [, ...alsoTo] = new Set([to].flat())
  return alsoTo.length === 0 ? {} : { alsoTo }
}

/** Returns the service's commands in the form in which a run may store them. */
export function serviceWithoutSecrets(scenario: Scenario): Partial<Scenario> {
  // The other commands may contain a secret that is recognisable only from the service's files, such as its .env.
  if (scenario.app !== undefined) noteProgramSecrets({ command: scenario.app })
  const names = [...MAY_HAVE_SECRETS, ...(requestOf(scenario.from) ? (['from'] as const) : [])]
  const given = names.filter((name) => scenario[name] !== undefined)
  return Object.fromEntries(given.map((name) => [name, commandWithoutSecrets(scenario[name] ?? '')]))
}

/** Throws UsageError if the run could not test a service as the options ask. */
export function checkService(run: ResolvedScenario, plans: readonly FaultPlan[]): void {
  const { scenario, system, workload } = run
  const { app, from, to, results, decode, message, nemeses } = scenario
  const hasSteps = plans.some(({ serviceSteps }) => serviceSteps !== undefined)
  const unfit = nemeses.find(
    ({ family, role }) =>
      instancesNamed(instancesOf(scenario), role).length > 0 && !canHitInstances(faultFamily(family, run.families)),
  )
  if (unfit !== undefined) throw refused(`${unfit.family} cannot hit an instance of your service`, FOR_INSTANCES)
  if (app === undefined) {
    const stray = ([...MAY_HAVE_SECRETS, 'from', 'to'] as const).find((name) => scenario[name] !== undefined)
    const what =
      stray === undefined ? (hasSteps && SERVICE_STEPS) || (workload === ownService && workload.name) : `--${stray}`
    if (what) throw refused(`${what} is about your service, and no --app starts one`, EXAMPLE)
    return
  }
  const support = supportOf(system)
  if (from === undefined) throw refused('--app needs --from, which says where the service reads its inputs', EXAMPLE)
  if (to === undefined && results === undefined)
    throw refused('--app needs either --to or --results, or both, which say where its results are', EXAMPLE)
  if (outputsOf(scenario).includes(from))
    throw refused('--from and --to are the same, so each input would count as its own result', EXAMPLE)
  if (decode !== undefined && to === undefined)
    throw refused('--decode is about the messages of --to', 'Let the command of --results print text.')
  checkInputs(support, app, from, to)
  for (const place of outputsOf(scenario)) support.checkPlace('--to', place)
  const names = Object.keys(brokerPlaceholders(support, [{ host: LOOPBACK, port: 1 }]))
  if (!placeholdersIn(app).some((name) => names.includes(name)))
    throw refused(
      '--app does not tell the service where the brokers are',
      `Put one of these into the command: {${names.join('}, {')}}.`,
    )
  relayedBy(app)
  readTemplate(message, from)
  if (hasSteps && plans.length + nemeses.length > 1)
    throw refused(
      `${SERVICE_STEPS} runs alone, because other faults would hide which step did the damage`,
      `Join steps with +, as in ${SERVICE_STEPS}:disconnect+shutdown.`,
    )
  refuseOthers(run, plans)
}

function checkInputs(support: ServiceSupport, app: string, from: string, to: string | undefined): void {
  if (requestOf(from) === undefined) {
    if (/^((GET|POST|PUT|PATCH|DELETE) |[A-Za-z]+ +(\/|https?:))/.test(from))
      throw refused('a request in --from needs a method in capitals, and a path without a host or spaces', OF_REQUESTS)
    support.checkPlace('--from', from)
  } else if (!placeholdersIn(app).includes('port'))
    throw refused('--from is a request, but --app does not tell the service to listen on {port}', OF_REQUESTS)
  else if (to === undefined)
    throw refused('--from is a request, so --to must say where the service publishes its events', OF_REQUESTS)
}

function refuseOthers({ scenario, system }: ResolvedScenario, plans: readonly FaultPlan[]): void {
  const { attached, settings, producers, maxOutageMs, configuration } = scenario
  if (attached !== undefined)
    throw refused(
      '--app needs brokers that ordeal configures itself',
      'Give only --system, and the settings of your brokers with --server-config.',
    )
  if (plans.some(({ crashPoints }) => crashPoints !== undefined))
    throw refused('crash points lie between containers, and your service runs in none', 'Leave out --nemesis.')
  const ofClient = (system.runtime === 'containers' && system.producers?.clientSettings) || []
  const setting = Object.keys(settings).find(
    (name) =>
      name.startsWith('client.') || (ofClient.includes(name) && settings[name] !== system.options[name]?.default),
  )
  const other =
    (producers && '--producer') ??
    (maxOutageMs && '--max-outage') ??
    (configuration?.files?.client && '--client-config') ??
    setting
  if (other) throw refused(`${other} is about another client, and would not reach your service`, 'Leave it out.')
}

function refused(message: string, hint: string): UsageError {
  return new UsageError('NOT_TOGETHER', message, { hint })
}
