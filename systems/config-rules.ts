/** The rules that etcd, RabbitMQ and Kafka share for the user's configuration. Each takes patterns of the vendor's keys. */
import type { ConfigContext, ConfigRule } from '../harness/contracts/configurable.ts'
import type { Settings } from '../harness/contracts/options.ts'
import { type ConfigPart, NOT_READ, only, type SafetyValue } from '../harness/core/configuration.ts'

/** Builds a pattern that matches any of the space-separated configuration `keys`, in which * stands for any text. */
function anyOf(keys: string): string {
  return `(${keys.trim().replaceAll('.', '\\.').replaceAll('*', '[^=]*').replace(/\s+/g, '|')})=`
}

export function keyPattern(keys: string): RegExp {
  return new RegExp(`^${anyOf(keys).slice(0, -1)}$`)
}

/** Returns the `mention` of a safety setting: a key of these parts that ends with one of the `names`, and has none of the words in `unless`. */
export function mention(parts: string, names: string, unless = '-'): RegExp {
  const either = (words: string) => `(${words.replaceAll('.', '\\.?').replace(/\s+/g, '|')})`
  return new RegExp(
    `^(?!.*\\.${either(unless)}\\.)(${parts})\\.(.*\\.)?${either(names)}\\.((config|enabled?|value)\\.)?$`,
  )
}

/** No run reproduces these settings, but each can decide whether data survives. The lines are about disks, members, versions, queues and clients. */
export const MAY_MATTER = new RegExp(
  String.raw`\.(${String.raw`empty\.dir\b (log|data|wal)\.dirs?=/(tmp|dev/shm)\b storage\.type=ephemeral
    (force\.?(boot(\.enabled)?|new\.cluster)|memory\.mode)=(true|yes) (clustering\.enabled|only\.log\.warning)=false quorum\.voters=[^,]*$
    (replication\.factor|zookeeper\.replica(s|\.count)|(quorum|group|cluster)\.size)=[12]$ (placement\.constraints|create\.topics|zookeeper\.connect)=
    (?<=^server\.((kafka|rabbitmq|etcd)\.)?)(image\.tag|spec\.image)= (kafka|inter\.broker\.protocol)\.version= image=.*(kafka|rabbitmq|etcd):v?\d
    (durable(\.(subscription|queue|exchange))?|persistent|mandatory|requeue(\.rejected)?)=false (auto\.delete|template\.retry\.enabled)=true
    ((auto\.)?offset\.reset|start\.offset)=(latest|largest) (ack\.mode|commit\.strategy|auto\.commit(\.offset|\.enabled?)?|offset\.store)=
    (transaction(al)?\.id(\.prefix)?|processing\.guarantee)= type=async wait\.for\.write\.completion=false`.replace(
    /\s+/g,
    '|',
  )})`,
  'i',
)

export function byDefault(name: string, value: string, program: string): SafetyValue {
  return { name, value, origin: `${program}'s default`, isDefault: true }
}

export function assumed(name: string, value: string, remark?: string): SafetyValue {
  return { name, value, origin: remark === undefined ? 'assumed' : `assumed; ${remark}` }
}

/** Returns what a compose project's files, flags or variables assign to a server's `key`. What the servers report later replaces it. */
export function inProject(project: ConfigContext['project'], key: string, name = `server.${key}`) {
  const values = '\\d{1,2}|true|false|classic|quorum|ignore|autoheal|pause_minority|compact(?! *, *delete)'
  const assignment = `(?<![a-z.])${key.replace(/\W/g, '.')}["',=: ]+(${values})\\b`
  const pattern = new RegExp(`^(?![ \\t]*[#%]).*?(?:${assignment}|--${key}(?![\\w=-]))`, 'im')
  const [origin = 'your servers report it at their start', text = ''] = project?.find(([, t]) => pattern.test(t)) ?? []
  // A flag without a value is true.
  return project && { name, value: text ? (pattern.exec(text)?.[1] ?? 'true') : 'unknown', origin }
}

export function rule(kind: ConfigRule['kind'], part: ConfigPart, keys: string, reason: string): ConfigRule {
  return { kind, matches: new RegExp(`^${part}\\.${anyOf(keys)}`), reason }
}

/** Returns a rule that ignores the user's settings under the prefix `part`, such as `server`, except those in `keys`. */
export function allBut(part: ConfigPart, keys: string, reason = NOT_READ): ConfigRule {
  return { kind: 'not applied', matches: new RegExp(`^${part}\\.(?!${anyOf(keys)})`), reason }
}

/** Returns a rule that refuses the settings with these full names, unless their values are integers. */
export function integers(names: string): ConfigRule {
  return { kind: 'refused', matches: new RegExp(`^${anyOf(names)}(?!-?\\d+$)`), reason: 'its value is no integer' }
}

/** Turns the words that YAML 1.1 and Go have for booleans into 'true' or 'false', and leaves any other text as it is. */
export function spelledBoolean(text = ''): string {
  return text.replace(/^(t|true|y|yes|on)$/i, 'true').replace(/^(f|false|n|no|off)$/i, 'false')
}

/** Adds the user's settings to ordeal's. Related timeouts must be consistent, so if the user sets one of a group, ordeal sets none of it. */
export function withUsers<Value>(
  tuning: { readonly [key: string]: Value },
  own: Settings,
  groups: readonly RegExp[],
): { readonly [key: string]: Value | string } {
  const taken = groups.filter((group) => Object.keys(own).some((key) => group.test(key)))
  return { ...only(tuning, (key) => !taken.some((group) => group.test(key))), ...own }
}

export function owned(keys: string): ConfigRule {
  return rule('replaced', 'server', keys, 'ordeal chooses addresses, peers, ids and paths')
}

export function security(keys: string): ConfigRule {
  return rule('not applied', 'server', keys, 'these nodes have no TLS and no logins')
}

export function access(keys: string): ConfigRule {
  const reason = 'addresses, TLS and logins count only in --client-config for a cluster of your own'
  return rule('access', 'client', keys, reason)
}
