/** Defines what the SQL systems need from a client library: a single connection without pooling or retries. */
import { CodedError } from '../coded-error.ts'

/** The rows of a result. Every query that returns data names its column `val`. */
export type Rows = readonly { readonly val: string | null }[]

/** Sends one message of SQL, and resolves with the rows of each statement in it. */
export type SendSql = (sql: string) => Promise<readonly Rows[]>

export type SqlConnection = {
  readonly send: SendSql
  /** Closes the socket at once. The server then rolls back any open transaction. */
  destroy(): void
}

/** Starts to connect and returns at once. The first `send` waits for the connection. */
export type Connect = () => SqlConnection

/** The server answered with an error. `code` is its SQLSTATE. */
export class ServerError extends CodedError {}
