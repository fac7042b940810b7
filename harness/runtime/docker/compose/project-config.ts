/** Describes a compose project as `compose config` prints it, and finds the containers that it asks for. */

import * as v from 'valibot'
import { UsageError } from '../../../core/errors.ts'
import { logRulesSchema } from '../../../core/log-pattern.ts'
import { variationsSchema } from '../../../core/variations.ts'

type Named<Value> = { readonly [name: string]: Value }
/** Keys that ordeal does not know are passed on to compose as they are. */
type Open<Known> = Readonly<Partial<Known>> & Named<unknown>

export type ComposeMount = Open<{ type: string; source: string; target: string; read_only: boolean }>

type Hook = Open<{
  command: string[]
  user: string
  privileged: boolean
  working_dir: string
  environment: Named<string>
}>

export type ComposeService = Open<{
  image: string
  build: Open<{
    context: string
    dockerfile: string
    dockerfile_inline: string
    labels: Named<string>
    args: Named<string | null>
    ssh: readonly string[]
    additional_contexts: Named<string>
  }>
  command: string | readonly string[] | null
  entrypoint: string | readonly string[] | null
  container_name: string
  hostname: string
  environment: Named<string | null>
  labels: Named<string>
  depends_on: Named<Open<{ condition: string; required: boolean }>>
  deploy: Open<{ replicas: number; restart_policy: Open<{ condition: string }> }>
  scale: number
  restart: string
  healthcheck: Open<{ test: readonly string[]; disable: boolean }>
  network_mode: string
  security_opt: readonly string[]
  networks: Named<Open<{ aliases: readonly string[]; ipv4_address: string }> | null>
  links: readonly string[]
  ports: readonly Open<{ target: number; published: string; protocol: string }>[]
  expose: readonly (string | number)[]
  volumes: readonly ComposeMount[]
  configs: readonly Open<{ source: string }>[]
  extra_hosts: readonly string[]
  post_start: readonly Hook[]
  tmpfs: string | readonly string[]
  volumes_from: readonly string[]
  sysctls: Named<string>
  pid: string
  ipc: string
  'x-ordeal': unknown
}>

export type ComposeConfig = Open<{
  name: string
  configs: Named<Open<{ file: string; content: string }>>
  secrets: Named<Open<{ file: string; environment: string }>>
  volumes: Named<Open<{ external: boolean }> | null>
}> & {
  readonly services: Named<ComposeService>
}

/** One container of a project. Its name is that of its service, with a number if the service has replicas. */
export type ProjectMember = {
  readonly name: string
  readonly service: string
  readonly replica: number
  /** True if the container does a job and exits, as a migration does. It is then not a node. */
  readonly isOneShot: boolean
}

const extension = v.strictObject({
  /** The service is ready when this shell command succeeds in its container, or when this port takes connections. */
  ready: v.optional(
    v.union([v.pipe(v.string(), v.nonEmpty()), v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))]),
  ),
  once: v.optional(v.boolean()),
  /** Whether the services with clients need this one, so that its loss excuses an outage. */
  needed: v.optional(v.boolean()),
  /** Whether the service is an application, which may exit while something that it needs is away. */
  application: v.optional(v.boolean()),
  /** If false, the service never sends its clients to an address of this machine. */
  advertises: v.optional(v.boolean()),
  /** The lines of the service's log that fail a run, and the crashes to ignore. */
  logs: v.optional(logRulesSchema),
  /** What `ordeal explore` may vary. */
  explore: v.optional(variationsSchema),
  /** The misbehaviours to switch off in ordeal's emulator of AWS EventBridge. */
  without: v.optional(v.array(v.string())),
})

/** Returns the settings under a service's `x-ordeal` key. Throws UsageError COMPOSE_FILE. */
export function extensionOf(name: string, service: ComposeService): v.InferOutput<typeof extension> {
  const { success, output, issues } = v.safeParse(extension, service['x-ordeal'] ?? {})
  if (success) return output
  const key = ['x-ordeal', v.getDotPath(issues[0]) ?? []].flat().join('.')
  throw new UsageError('COMPOSE_FILE', `the service ${name} has an invalid ${key}`, {
    hint:
      'x-ordeal takes `ready`, which is a shell command or a port, `once: true` for a job that exits, ' +
      '`needed`, `application` and `advertises`, which are true or false, ' +
      '`logs` with the lists `fail` and `ignore` of texts or /PATTERNS/, ' +
      '`explore` as in docs/reference/exploring.md, and the list `without` for ordeal/eventbridge.',
  })
}

/** Returns true if the service can write to a volume, or to ordeal's copy of a bind mount. */
export function mayKeepData({ volumes = [] }: ComposeService): boolean {
  return volumes.some(({ type, read_only }) => type !== 'tmpfs' && read_only !== true)
}

/** Returns the project's containers, in the order of their services. Throws UsageError COMPOSE_FILE. */
export function membersOf({ services }: ComposeConfig): readonly ProjectMember[] {
  const awaited = Object.values(services)
    .flatMap(({ depends_on = {} }) => Object.entries(depends_on))
    .flatMap(([name, { condition }]) => (condition === 'service_completed_successfully' ? name : []))
  const members = Object.entries(services).flatMap(([service, each]) => {
    const length = each.scale ?? each.deploy?.replicas ?? 1
    const isOneShot = awaited.includes(service) || (extensionOf(service, each).once ?? looksLikeJob(service, each))
    const nameOf = (replica: number) => (length === 1 ? service : `${service}-${replica}`)
    return Array.from({ length }, (_, i) => ({ name: nameOf(i + 1), service, replica: i + 1, isOneShot }))
  })
  const twice = members.find(({ name }, i) => members.findIndex((other) => other.name === name) < i)
  if (twice === undefined) return members
  throw new UsageError('COMPOSE_FILE', `${twice.name} is the name of a service, and of a replica of another`, {
    hint: `Rename the service ${twice.name}.`,
  })
}

/** Matches the names of one-off jobs. `create` counts only with a topic, queue, bucket or table, since `create-invoice` may be a worker. */
const JOB_NAME =
  /(^|[-_.])(init|initiali[sz]er?|set-?up|migrat(e|or|ions?)|create[-_.]?(topic|queue|bucket|table)s?|(topic|queue|bucket|table)s?[-_.]creator)($|[-_.])/i
const STAYS = /\b(sleep (inf|\d{3})|tail -[fF]|while (true|:))/

/** Guesses whether a service is a one-off job: it has a job's name, depends on another service, and shows no sign of running permanently. */
function looksLikeJob(name: string, service: ComposeService): boolean {
  const { depends_on, ports, expose, healthcheck, restart = 'no', command, entrypoint } = service
  const serves = (ports ?? expose ?? healthcheck ?? extensionOf(name, service).ready) !== undefined
  const stays = !/^(no|on-failure)/.test(restart) || STAYS.test([entrypoint, command].flat().join(' '))
  return JOB_NAME.test(name) && depends_on !== undefined && !serves && !stays
}

/** Doubles each dollar sign, which compose would otherwise take for a variable. */
export function escaped(text = ''): string {
  return text.replaceAll('$', '$$$$')
}

/** Compose prints each dollar sign twice. */
export function unescaped(text: string): string {
  return text.replaceAll('$$', '$')
}

/** Returns text that identifies a service's program: the last part of its image's name, and its command with its variables. */
export function programIn({ image = '', entrypoint, command, environment = {} }: ComposeService = {}): {
  readonly image: string
  readonly commandLine: string
} {
  const variables = Object.entries(environment).map((pair) => pair.join('='))
  return {
    image: image.replace(/^.*\/|[:@].*$/g, ''),
    commandLine: [entrypoint, command, variables].flat().join(' ').trim(),
  }
}
