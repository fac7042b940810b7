/** Finds the settings of one queue in exported definitions, in resources of the topology operator, or in a single queue or policy. */
import type { Unwrap } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { badEntry, type ConfigEntry } from '../../harness/core/config-entry.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { chosen, documentsOf, type Entries, itemsAt, resourcesOf, valueAt, versioned } from '../config-wrappers.ts'
import { argumentName, LACKING_KEYS, underPolicy } from './queue-settings.ts'

type Definitions = { readonly [list in 'vhosts' | 'policies' | 'operatorPolicies']: readonly Entries[] }

const TYPE = 'x-queue-type'
const TARGETS = ['all', 'exchanges', 'queues', 'classic_queues', 'quorum_queues', 'streams']
/** A document with none of these keys holds a queue's arguments and nothing else. */
const STRUCTURED =
  /^(kind$|rabbit(mq)?_version$|(queues|policies|vhosts|parameters|users)\.\d|(\d+\.)?(arguments|definition)\.)/
/** These lists and fields are either read, or have no bearing on a queue. Any other might hide a setting. */
const UNDERSTOOD = [
  /^(users|vhosts|\w*permissions|exchanges|bindings)\.|^((queues\.|policies\.|parameters\.)?\d+\.)?(spec\.|value\.)?(arguments|definition)\./,
  /(^|\.)(kind|name|vhost|type|durable|auto_?delete|pattern|priority|apply-?to|component|defaultQueueType)$/i,
]

/** The key under which a ConfigMap, a Secret or Helm values hold the definitions. */
export const EMBEDDED = /definitions?\.json$/

export const unwrapQueue: Unwrap = (written, { given, embedded }) => {
  const holders = written.filter(({ key }) => EMBEDDED.test(key))
  const entries = [
    ...holders.flatMap(embedded),
    ...written.filter(({ document }) => !holders.some((each) => each.document.path === document.path)),
  ]
  const all = (list: string, kind: string, sign?: string) => [
    ...itemsAt(entries, new RegExp(`^${list}\\.\\d+\\.`)),
    ...resourcesOf(entries, kind).flatMap((resource) => itemsAt(resource, /^spec\./)),
    ...itemsAt(entries, /^(\d+\.)?/).filter((item) => sign && item.some(({ key }) => key.startsWith(sign))),
  ]
  const definitions = {
    vhosts: all('vhosts', 'Vhost'),
    policies: all('policies', 'Policy', 'definition.').filter((policy) => targetOf(policy) !== 'exchanges'),
    operatorPolicies: all('parameters', 'OperatorPolicy')
      .filter((each) => (valueAt(each, 'component') ?? 'operator_policy') === 'operator_policy')
      .map((each) => each.map((entry) => ({ ...entry, key: entry.key.replace(/^value\./, '') }))),
  }
  const plain = documentsOf(entries)
    .filter((document) => !document.some(({ key }) => STRUCTURED.test(key)))
    .flat()
  const name = given['queue.name']
  const declared = all('queues', 'Queue', 'arguments.')
  // Applications often declare their own queues. Each policy, or else each vhost, then stands for the queues that it covers.
  const policies = [...definitions.policies, ...definitions.operatorPolicies]
  const queues = declared.length > 0 ? declared.map(queueOf) : undeclared(policies, definitions.vhosts, name)
  const candidates = queues.map((queue) => ({
    names: [queue.name, `${queue.vhost}/${queue.name}`],
    settings: settingsOf({ ...queue, own: [...queue.own, ...argumentsAt(plain, /^/)] }, definitions, given),
  }))
  // A transient exchange loses its bindings in a restart.
  const others = entries.filter(
    (entry) =>
      /^exchanges\.\d+\.durable=false/.test(`${entry.key}=${entry.value}`) ||
      (!plain.includes(entry) && !UNDERSTOOD.some((keys) => keys.test(entry.key))),
  )
  const usualType = given['server.default_queue_type'] === undefined ? 'classic' : '-'
  const decisive = new RegExp(
    `^(?!durable=true|auto_delete=false|${TYPE}=${usualType}|x-dead-letter-routing-key|.*-locator=)`,
  )
  const [start] = entries
  const marked = (entry: ConfigEntry) =>
    versioned(entry, 'rabbitmq', /^rabbit(mq)?_version$/.test(entry.key) ? 'rabbitmq' : '')
  return start ? [...chosen('queue', candidates, { name, start, decisive }), ...others.map(marked)] : []
}

/** A queue without a name stands for those that match `pattern`. */
type Queue = { readonly own: Entries } & { readonly [field in 'name' | 'vhost' | 'pattern']?: string | undefined }

/** A resource of the operator is in the default vhost unless it names one. Any other item without a vhost fits all. */
function vhostOf(item: Entries): string | undefined {
  return valueAt(item, 'vhost') ?? (item[0]?.written.startsWith('spec.') ? '/' : undefined)
}

function queueOf(item: Entries): Queue {
  const own = argumentsAt(item, /^(arguments\.|(?=(type|durable|auto_delete|autoDelete)$))/)
  return { own, name: valueAt(item, 'name'), vhost: vhostOf(item) }
}

function undeclared(
  policies: readonly Entries[],
  vhosts: readonly Entries[],
  wanted: string | undefined,
): readonly Queue[] {
  const name = wanted?.replace(/.*\//, '')
  if (policies.length > 0)
    return policies.map((each) => ({ own: [], name, vhost: valueAt(each, 'vhost'), pattern: valueAt(each, 'pattern') }))
  return (vhosts.length > 0 ? vhosts : [[]]).map((each) => ({ own: [], name, vhost: valueAt(each, 'name') }))
}

function argumentsAt(item: Entries, prefix: RegExp): Entries {
  const spelled = (key: string) => argumentName(key.replace(/^type$/, TYPE).replace('autoDelete', 'auto_delete'))
  return itemsAt(item, prefix)
    .flat()
    .map((entry) => ({ ...entry, key: spelled(entry.key) }))
}

const definitionOf = (policy: Entries) => argumentsAt(policy, /^definition\./)
const supports = (type: string, settings: Entries) =>
  !settings.some(({ key }) => LACKING_KEYS[type]?.split(/\s+/).includes(key))

/** RabbitMQ passes over a policy with a key that the queue's type lacks (rabbit_queue_type, `is_policy_applicable`). */
function isApplicable(policy: Entries, type: string): boolean {
  return (
    ['all', 'queues', `${type}_queues`, `${type}s`].includes(targetOf(policy)) && supports(type, definitionOf(policy))
  )
}

function settingsOf(queue: Queue, { vhosts, policies, operatorPolicies }: Definitions, given: Settings): Entries {
  const priority = (policy: Entries) => Number(valueAt(policy, 'priority') ?? 0)
  const matching = [policies, operatorPolicies].map((all) =>
    all.filter((each) => matches(each, queue)).sort((a, b) => priority(b) - priority(a)),
  )
  const ofVhost = vhosts
    .find((each) => valueAt(each, 'name') === (queue.vhost ?? '/'))
    ?.find(({ key, value }) => /default_?queue_?type$/i.test(key) && value !== 'undefined')
  const stated = queue.own.find(({ key }) => key === TYPE) ?? ofVhost ?? impliedType(queue, matching.flat())
  const type =
    given['queue-type'] ?? given[`queue.${TYPE}`] ?? stated?.value ?? given['server.default_queue_type'] ?? 'classic'
  const [ofPolicy = [], ofOperator = []] = matching.map((all) =>
    definitionOf(all.find((each) => isApplicable(each, type)) ?? []),
  )
  const note = `RabbitMQ does not apply that policy to a ${type} queue`
  const passedOver = matching
    .flat()
    .filter((each) => !isApplicable(each, type))
    .flatMap(definitionOf)
  const own = stated === undefined || stated.key === TYPE ? queue.own : [...queue.own, { ...stated, key: TYPE }]
  // An operator's policy overrides the ordinary one, unless that has the lower limit (rabbit_policy, `effective_definition`).
  return [...merged(own, merged(ofOperator, ofPolicy), type), ...passedOver.map((entry) => ({ ...entry, note }))]
}

/** Arguments, or the policy of an undeclared queue, give the type if no classic queue could have them. */
function impliedType(queue: Queue, policies: readonly Entries[]): ConfigEntry | undefined {
  const [policy = []] = 'pattern' in queue ? policies : []
  const types = ['classic', 'quorum', 'stream'].filter(
    (type) => supports(type, queue.own) && isApplicable(policy, type),
  )
  const [[value], [first]] = [types, [...policy, ...queue.own]]
  return first && value && (value !== 'classic' || targetOf(policy) === 'classic_queues')
    ? { ...first, key: 'type', value }
    : undefined
}

function merged(own: Entries, policy: Entries, type?: string): Entries {
  const pairs = (entries: Entries) => Object.fromEntries(entries.map(({ key, value }) => [key, value]))
  const values = underPolicy({ ...pairs(own), [TYPE]: type }, pairs(policy))
  const winning = policy.filter(({ key, value }) => values[key] === value)
  return [...own.filter(({ key }) => valueAt(winning, key) === undefined), ...winning]
}

function targetOf(policy: Entries): string {
  const target = valueAt(policy, 'apply-to') ?? valueAt(policy, 'applyTo') ?? 'all'
  if (TARGETS.includes(target)) return target
  throw unknownName('BAD_CONFIG', 'apply-to of a policy:', target, TARGETS)
}

function matches(policy: Entries, queue: Queue): boolean {
  const pattern = policy.find(({ key }) => key === 'pattern')
  const vhost = vhostOf(policy) ?? queue.vhost
  if ((queue.vhost ?? vhost) !== vhost) return false
  if (pattern === undefined || (queue.name === undefined && pattern.value === queue.pattern)) return true
  // Erlang takes the flags inside the pattern, and JavaScript beside it. JavaScript would misread Erlang's anchors and classes.
  const [, flags, source = ''] = /^(?:\^?\(\?([ims]+)\))?(.*)/s.exec(pattern.value) ?? []
  const start = flags && pattern.value.startsWith('^') ? '^' : ''
  try {
    if (!/\\[AzZQ]|\[:/.test(source)) return new RegExp(start + source, flags).test(queue.name ?? '')
  } catch {
    // The error below names the line.
  }
  throw badEntry(
    pattern,
    'ordeal cannot read the pattern of this policy',
    "Give --queue-config a file with only the queue's arguments or its policy.",
  )
}
