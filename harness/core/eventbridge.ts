/** Points AWS SDKs at ordeal's EventBridge emulator, and defines the emulator's reports. See docs/systems/eventbridge.md. */

/** These variables would give an SDK other credentials, or make it ignore the endpoint. */
const OTHER_WAYS = [
  /^AWS_((SESSION|SECURITY)_TOKEN|(ACCESS|SECRET)_KEY|(DEFAULT_)?PROFILE|.*_FILE)$/,
  /^AWS_(ROLE|WEB_IDENTITY|CONTAINER|BEARER_TOKEN|EC2_METADATA)_/,
  /^AWS_(ENDPOINT_URL_(SQS|EVENTBRIDGE)|IGNORE_CONFIGURED_.*|USE_.*_ENDPOINT)$/,
]

/** Returns a copy of the environment variables that points AWS SDKs at the EventBridge emulator, with dummy credentials. */
export function pointedAtStandIn<Value>(
  environment: { readonly [name: string]: Value },
  address: string,
  region: string,
): { [name: string]: Value | string } {
  return {
    ...Object.fromEntries(Object.entries(environment).filter(([name]) => !OTHER_WAYS.some((way) => way.test(name)))),
    AWS_ENDPOINT_URL: `http://${address}`,
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy',
    AWS_EC2_METADATA_DISABLED: 'true',
    // Without the next two variables, an AWS SDK would read the files in ~/.aws.
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  }
}

export type Happening =
  | 'accepted'
  | 'failed-entry'
  | 'lost-answer'
  | 'delivered'
  | 'duplicated'
  | 'delayed'
  | 'overtaken'
  | 'dead-lettered'
  | 'dropped'
  | 'no-bus'
  | 'replayed'

/** One line of the EventBridge emulator's log: what happened to an event, or to a PutEvents entry that never became one. */
export type JournalLine = {
  readonly at: string
  readonly what: Happening
  readonly id?: string
  /** The first characters of the event's payload, which EventBridge calls `detail`. */
  readonly detail: string
  readonly queue?: string
  readonly why?: string
}

export type StandInReport = {
  readonly journal: readonly JournalLine[]
  /** The number of valid PutEvents entries that the EventBridge emulator received while its faults were enabled. */
  readonly published: number
  /** How often the EventBridge stand-in misbehaved in each of the enabled ways. */
  readonly hits: { readonly [behaviour: string]: number }
  /** The number of messages that are not delivered yet, or that wait in a queue which some service reads. */
  readonly held: number
  /** The message count of each non-empty queue from which no service has ever read. */
  readonly unread: { readonly [queue: string]: number }
  /** The time since a service last deleted a message. It is absent if none has. */
  readonly idleMs?: number
}

export type Happenings = { readonly [what in Happening]?: number }

export type EventFate = Extract<Happening, 'failed-entry' | 'no-bus' | 'dropped' | 'dead-lettered'>

export type EventBridgeRecord = Pick<StandInReport, 'unread' | 'published' | 'hits'> & {
  /** The number of entries of each kind, such as accepted or delivered, in the EventBridge emulator's log. */
  readonly counts: Happenings
  /** Why events may still have been processed after the last read. It is absent if the emulator had delivered them all. */
  readonly unfinished?: string
  /** The first anomaly's request id and, per payload field containing that id, how many such events were delivered, dropped and so on. */
  readonly firstBad?: { readonly input: number; readonly fields: { readonly [field: string]: Happenings } }
  /** Why the event of the first lost request was not delivered, if the EventBridge emulator's log shows that. */
  readonly fateOfFirstLost?: EventFate
}
