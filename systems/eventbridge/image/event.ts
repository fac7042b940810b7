/** Builds an event from an entry of PutEvents, and a target's input from an event. */
import type { RuleRoute } from './upstream.ts'

export type EventEntry = {
  readonly Source?: string
  readonly DetailType?: string
  readonly Detail?: string
  readonly EventBusName?: string
  readonly Resources?: readonly string[]
  /** Seconds since 1970. */
  readonly Time?: number
}

export type BusEvent = {
  readonly id: string
  readonly region: string
  readonly entry: EventEntry & { readonly Time: number }
  readonly replay?: string
}

/** moto's only account. */
const ACCOUNT = '123456789012'
const TIME_BYTES = 14

/** Counts an entry's bytes as AWS does in "Calculating PutEvents event entry size". */
export function sizeOf({ Source, DetailType, Detail, Resources, Time }: EventEntry): number {
  return (
    Buffer.byteLength([Source, DetailType, Detail, Resources].flat().join('')) + (Time === undefined ? 0 : TIME_BYTES)
  )
}

export function busOf({ entry }: BusEvent): string {
  return entry.EventBusName?.split('/').at(-1) ?? 'default'
}

/** The detail is not parsed, since that would round its large numbers. */
export function textOf({ id, region, entry, replay }: BusEvent): string {
  const envelope = {
    version: '0',
    id,
    'detail-type': entry.DetailType,
    source: entry.Source,
    account: ACCOUNT,
    time: new Date(entry.Time * 1000).toISOString().replace(/\.\d+/, ''),
    region,
    resources: entry.Resources ?? [],
    'replay-name': replay,
  }
  return `${JSON.stringify(envelope).slice(0, -1)},"detail":${entry.Detail}}`
}

/** Returns what the target gets: the whole event, unless it has an Input, an InputPath or an InputTransformer. */
export function inputOf(event: BusEvent, { rule, target }: RuleRoute): string {
  const { Input, InputPath, InputTransformer } = target
  const text = textOf(event)
  if (InputPath !== undefined) return JSON.stringify(valueAt(parsedExactly(text), InputPath) ?? null)
  if (InputTransformer === undefined) return Input ?? text
  const whole = parsedExactly(text)
  const { detail: _, ...envelope } = whole
  const values = new Map<string, unknown>([
    ['aws.events.rule-arn', rule],
    ['aws.events.rule-name', rule.split('/').at(-1)],
    ['aws.events.event.ingestion-time', whole.time],
    ['aws.events.event', envelope],
    ['aws.events.event.json', whole],
  ])
  for (const [name, path] of Object.entries(InputTransformer.InputPathsMap ?? {}))
    values.set(name, valueAt(whole, path) ?? '')
  const fill = (part: string, format: (value: unknown) => string) =>
    part.replaceAll(/<([\w.-]+)>/g, (mark, name) => (values.has(name) ? format(values.get(name)) : mark))
  // A variable inside a string adds its text to that string, and any other stands for a JSON value.
  return InputTransformer.InputTemplate.replaceAll(/"(?:[^"\\]|\\.)*"|<[\w.-]+>/g, (part) =>
    fill(part, (value) => (part.startsWith('"') ? JSON.stringify(value).replaceAll('"', '') : JSON.stringify(value))),
  )
}

/** Parses an event so that JSON.stringify writes each number with its own digits, which a double may not hold. */
function parsedExactly(text: string): { readonly time: string; readonly detail: unknown } {
  const { rawJSON } = JSON as JSON & { rawJSON(source: string | undefined): unknown }
  return JSON.parse(text, (_, value, context?: { source?: string }) =>
    typeof value === 'number' ? rawJSON(context?.source) : value,
  )
}

function valueAt(event: unknown, path: string): unknown {
  const steps = path.match(/[^$.[\]]+/g) ?? []
  return steps.reduce((value, step) => (value as { [name: string]: unknown } | undefined)?.[step], event)
}
