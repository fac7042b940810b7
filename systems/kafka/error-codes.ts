/** Extracts the brokers' error codes and a one-line message from an error of the Kafka client libraries. */
import type { OpError } from '../../harness/core/history/op.ts'
import { ERROR_ROWS } from './outcomes.ts'

/**
 * Covers the errors of both libraries. @platformatic/kafka puts `apiCode` in nested errors, and kafkajs puts `code` and
 * `type` in a KafkaJSProtocolError.
 */
type LibraryError = {
  readonly message?: string
  readonly name?: string
  readonly apiCode?: number
  readonly apiId?: string
  readonly code?: unknown
  readonly errors?: readonly LibraryError[]
  readonly cause?: LibraryError
}

/**
 * Returns the brokers' error codes for all tries that the error reports. The list is empty if any try got no reply, as
 * after a network error.
 */
export function codesIn(error: unknown): readonly number[] {
  const all = flat(error)
  // A network error or timeout in any try leaves the outcome of that try unknown.
  const silent = all.some((each) => each.code === 'PLT_KFK_NETWORK' || each.code === 'PLT_KFK_TIMEOUT')
  return silent ? [] : all.flatMap(codeOf)
}

function codeOf({ apiCode, code, name }: LibraryError): readonly number[] {
  if (apiCode !== undefined) return [apiCode]
  return name === 'KafkaJSProtocolError' && typeof code === 'number' ? [code] : []
}

/** Converts a library error to an operation's error. `otherwise` is the error code to use if no broker returned one. */
export function errorOf(error: unknown, otherwise: string): OpError {
  const all = flat(error)
  const [code] = all.flatMap(codeOf)
  const message = all.map((each) => each.message ?? '').filter((text) => text !== '')
  return { code: code === undefined ? otherwise : nameOf(code, all), message: message.join(': ').slice(0, 300) }
}

function nameOf(code: number, all: readonly LibraryError[]): string {
  return (
    ERROR_ROWS.find((row) => row.code === code)?.name ??
    all.find(({ apiCode }) => apiCode === code)?.apiId ??
    `KAFKA_${code}`
  )
}

function flat(error: unknown): readonly LibraryError[] {
  if (typeof error !== 'object' || error === null) return [{ message: String(error) }]
  const here = error as LibraryError
  return [here, ...(here.errors ?? []).flatMap(flat), ...(here.cause === undefined ? [] : flat(here.cause))]
}
