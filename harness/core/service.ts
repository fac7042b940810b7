/** `--app` tests the user's unmodified service. This is what its options, steps, checker and reports share. See docs/guide/test-a-service.md. */
import * as v from 'valibot'

/** In a plan, this word means all instances, because a healthy instance would hide a stuck one. */
export const APP = 'app'
const INSTANCES: readonly string[] = ['app1', 'app2']

/** A run has `app`, and a test with `cluster()` names its `instances`. */
export type WithInstances = { readonly app?: string | undefined; readonly instances?: readonly string[] | undefined }

export function instancesOf({ app, instances = [] }: WithInstances): readonly string[] {
  return app === undefined ? instances : INSTANCES
}

export function instancesNamed(instances: readonly string[], word: string | undefined): readonly string[] {
  return instances.filter((name) => word === APP || word === name)
}

export type RequestLine = { readonly method: string; readonly path: string }

/** Returns the request that `--from` names, or undefined if it names a place at the brokers. */
export function requestOf(from: string | undefined): RequestLine | undefined {
  const [, method, path] = /^(GET|POST|PUT|PATCH|DELETE) +(\/[!-~]*)$/.exec(from ?? '') ?? []
  return method === undefined || path === undefined ? undefined : { method, path }
}

/** Tells whether `--message` is the text of an input, and not the name of a file. */
export function isTemplateText(message: string): boolean {
  return message.includes('{id}') || /^\s*(\{[\s\S]*\}\s*$|---[ \t]*\n)/.test(message)
}

type Places = {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly alsoTo?: readonly string[] | undefined
  readonly results?: string | undefined
}

/** Returns all values of `--to`. */
export function outputsOf({ to, alsoTo = [] }: Places): readonly string[] {
  return to === undefined ? [] : [to, ...alsoTo]
}

/** A service that takes requests, or has results in several places, may keep an event in an outbox, of which the brokers know nothing. */
export function mayHaveOutbox(places: Places): boolean {
  return requestOf(places.from) !== undefined || outputsOf(places).length + Number(places.results !== undefined) > 1
}

/** Among the places of the results, this one has the rows. */
export const ROWS = 'the output of --results'

/** The anomalies of inputs that have only some of their results, each with what such inputs have. */
export const HALVES = {
  'row-without-event': 'a row but no event',
  'event-without-row': 'an event but no row',
  'partial-events': 'only some of the events',
} as const

export type HalfName = keyof typeof HALVES

export const SERVICE_STEPS = 'service-steps'

/** The steps of `--nemesis service-steps`, in their order. */
export const STEP_TITLES = {
  disconnect: 'hold the outputs, and reset the connections',
  'kill-before-output': 'hold the outputs, then each request of an input, and kill the service',
  'kill-before-commit': 'hold the commits, and kill the service',
  shutdown: 'send a backlog, and stop the service with SIGTERM',
  'refuse-outputs': 'let the outputs keep failing',
  'kill-brokers': 'kill brokers, and start them again',
  'slow-database': 'slow one connection to the database, so that its transaction commits late',
  'refuse-database': 'take the database away from a service that publishes events',
} as const

/** The step `refuse-outputs` lasts this long, which outlasts the usual retries. `refuse-database` lasts a third of it. */
export const USUAL_OUTAGE = '15s'

export type StepName = keyof typeof STEP_TITLES

/** After the instances have ended, this operation returns what the brokers still have. The last read of the results follows it. */
export const READ_LEFTOVERS = 'read-leftovers'

export const leftoversOf = <Id>(id: v.GenericSchema<Id>) =>
  v.object({
    /** Why the service may still owe results, if it may. The places then prove nothing. */
    unsettled: v.nullable(v.string()),
    /** `inputs` are those that the place's messages name, and `nameless` counts the messages that name none. */
    places: v.array(
      v.object({
        place: v.string(),
        kind: v.picklist(['due', 'dead', 'other']),
        inputs: v.array(id),
        nameless: v.number(),
      }),
    ),
  })

export const leftoversSchema = leftoversOf(v.number())

export type Leftovers<Id = number> = v.InferOutput<ReturnType<typeof leftoversOf<Id>>>

export function isLeftovers(value: unknown): value is Leftovers {
  return v.is(leftoversSchema, value)
}

export type Facts<Id> = {
  readonly unsettled: string | undefined
  /** Returns a place that has this input, or that may have it in a message without a readable id. */
  placeOf(input: Id): string | undefined
  isDeadLetter(input: Id): boolean
  /** A place from which the service would get messages at its next start. */
  readonly duePlace: string | undefined
}

/** These facts tell lost messages from late ones, for `--app` and for `cluster()`. */
export function factsOf<Id>({ unsettled, places }: Leftovers<Id>): Facts<Id> {
  const named = new Map(places.flatMap(({ place, inputs }) => inputs.map((input) => [input, place] as const)))
  const dead = new Set(places.flatMap(({ kind, inputs }) => (kind === 'dead' ? inputs : [])))
  const unreadable = places.find(({ kind, nameless }) => kind !== 'other' && nameless > 0)
  return {
    unsettled: unsettled ?? undefined,
    placeOf: (input) => named.get(input) ?? unreadable?.place,
    isDeadLetter: (input) => dead.has(input),
    duePlace: places.find(({ kind }) => kind === 'due')?.place,
  }
}
