/** Plans, definitions and compose files all name a log line by a text in it, or by /PATTERN/. */
import * as v from 'valibot'
import { isRegExp } from './built-ins.ts'
import { escaped } from './hide-secrets.ts'
import { unlessThrown } from './unless-thrown.ts'

const SLASHED = /^\/(.+)\/([gimsuv]*)$/s

export type LogPattern = string | RegExp

/** The lines of a server's log that the user has a rule for. */
export type LogRules = {
  /** A line that matches one of these is a finding, and its run does not pass. */
  readonly fail?: readonly LogPattern[] | undefined
  /** A crash report is only counted if one of its lines matches one of these. They also make exceptions from `fail`. */
  readonly ignore?: readonly LogPattern[] | undefined
}

export function sourceOf(given: LogPattern): { readonly pattern: string; readonly flags: string } {
  const [, source, letters = ''] = isRegExp(given) ? ['', given.source, given.flags] : (SLASHED.exec(given) ?? [])
  // With g or y, a regular expression would remember its position from one line to the next.
  return { pattern: source ?? escaped(given as string), flags: letters.replace(/[gyd]/g, '') }
}

/** Throws SyntaxError for a wrong pattern. */
export function regExpOf(given: LogPattern): RegExp {
  const { pattern, flags } = sourceOf(given)
  return new RegExp(pattern, flags)
}

/** A pattern that matches an empty line would match every line. */
function isUsable(given: unknown): boolean {
  return (typeof given === 'string' || isRegExp(given)) && unlessThrown(() => !regExpOf(given).test(''), false)
}

export const logPatternSchema = v.custom<LogPattern>(
  isUsable,
  'a text, or a valid /PATTERN/ that does not match every line',
)

const patterns = v.optional(v.array(logPatternSchema))

export const logRulesSchema = v.strictObject({ fail: patterns, ignore: patterns })
