/**
 * Errors are classed by what must be fixed: the user's input, the machine, a plugin, or ordeal itself. Misbehaviour of
 * the system under test is never an error of the harness. It is an outcome in the history.
 */

import { isError } from './built-ins.ts'
import { hideInOwnText } from './hide-secrets.ts'
import type { Json } from './json.ts'
import { visible } from './visible.ts'

export type ErrorFacts = { readonly [name: string]: Json }

export type ErrorDetails = {
  /** Advice on how to fix the problem, in one or two lines. */
  readonly hint?: string
  /** Machine-readable details, such as the rejected input, the valid names or the line number. */
  readonly facts?: ErrorFacts
  readonly cause?: unknown
}

/**
 * The base class of ordeal's errors. `code` is stable and in UPPER_SNAKE case, and `exitCode` is the command's exit
 * code. An error may quote a server's log and be printed by any program, such as a test runner, so all its text is
 * escaped here, and its secrets are hidden.
 */
export abstract class HarnessError extends Error {
  abstract readonly exitCode: number
  readonly code: string
  readonly hint: string | undefined
  readonly facts: ErrorFacts

  constructor(code: string, message: string, details: ErrorDetails = {}) {
    super(printable(message), details.cause === undefined ? undefined : { cause: visibleCause(details.cause) })
    this.name = new.target.name
    this.code = code
    this.hint = details.hint === undefined ? undefined : printable(details.hint)
    this.facts = visibleJson(details.facts ?? {}) as ErrorFacts
  }
}

function printable(text: string): string {
  return visible(hideInOwnText(text))
}

function visibleJson(json: Json): Json {
  if (typeof json === 'string') return printable(json)
  if (json === null || typeof json !== 'object') return json
  if (Array.isArray(json)) return json.map(visibleJson)
  return Object.fromEntries(Object.entries(json).map(([name, inner]) => [printable(name), visibleJson(inner)]))
}

/** Returns the cause unchanged if it is safe to print, and otherwise a copy that is. */
function visibleCause(cause: unknown): unknown {
  if (typeof cause === 'string') return printable(cause)
  if (!(cause instanceof Error)) return cause
  const [message, stack] = [printable(cause.message), printable(cause.stack ?? '')]
  if (message === cause.message && stack === (cause.stack ?? '')) return cause
  return Object.assign(new Error(message), { name: cause.name, stack })
}

/** The command line or an input file is invalid. */
export class UsageError extends HarnessError {
  readonly exitCode = 2
}

/** The machine cannot do the job: it lacks a container engine, an image or disk space, or a node does not start. */
export class EnvironmentError extends HarnessError {
  readonly exitCode = 3
}

/** Returns the same error with more lines of advice. */
export function withHint(error: EnvironmentError, ...lines: readonly string[]): EnvironmentError {
  const { code, message, hint = [], facts, cause } = error
  return new EnvironmentError(code, message, { hint: [hint, lines].flat().join('\n'), facts, cause })
}

/** A client, generator, checker or system broke its contract. `facts.breaches` lists every breach with its op. */
export class PluginError extends HarnessError {
  readonly exitCode = 4
}

/** A bug in ordeal itself. */
export class InternalError extends HarnessError {
  readonly exitCode = 70
}

/**
 * Throws InternalError if the condition is false. These checks stay on in production, since each costs only a
 * comparison.
 */
export function invariant(condition: boolean, statement: string, facts: ErrorFacts = {}): asserts condition {
  if (!condition) throw new InternalError('INVARIANT', `broken invariant: ${statement}`, { facts })
}

export function messageOf(error: unknown): string {
  return hideInOwnText(String(isError(error) ? error.message : error))
}
