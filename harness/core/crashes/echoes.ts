/** Tells a crash from the reports in which other processes only pass its error on. */
import type { Crash, Crashes } from '../crash.ts'

const ECHO_WITHIN_NS = 10e9

/** Returns the crashes that are more than the echo of an earlier one. */
export function distinctCrashes({ crashes }: { readonly crashes?: Crashes | undefined }): readonly Crash[] {
  const found = crashes?.found ?? []
  return found.filter((crash) => !found.some((earlier) => isPassedOn(earlier, crash)))
}

/** In Erlang, an error also ends the linked processes and the application. Each of them reports it anew, and quotes its stack if it has one. */
function isPassedOn(earlier: Crash, later: Crash): boolean {
  const { error, first, counts, isOfObservation } = earlier
  const { node, lineNumber, timeNs = Number.NaN } = later.first
  const isSoonAfter = lineNumber > first.lineNumber && timeNs - (first.timeNs ?? Number.NaN) <= ECHO_WITHIN_NS
  const isOnSameNodes = node === first.node && Object.keys(later.counts).every((each) => each in counts)
  const isSameError = error === later.error && (quotesStack(later, earlier) || repeatsReason(later, earlier))
  return !isOfObservation && isSameError && isOnSameNodes && isSoonAfter
}

/** A process that calls exit passes on no stack, so the later report must have every word of its reason. */
function repeatsReason(later: Crash, { first }: Crash): boolean {
  const [before = '', rest = ''] = first.lines.join(' ').split('exception exit:')
  const [reason = ''] = rest.split(/in function|ancestors:/)
  // A log repeats the time and the process id on each line of a report. They differ in the later report, so their words are left out.
  const own = wordsOf(reason).difference(wordsOf(before))
  return own.size > 0 && own.isSubsetOf(wordsOf(later.first.lines.join(' ')))
}

export function wordsOf(text: string): Set<string> {
  return new Set(text.match(/\w+/g))
}

/** A stack that is quoted as a term begins with {module,function,. */
function quotesStack({ first }: Crash, { frames: [top] }: Crash): boolean {
  const text = first.lines.join('').replace(/\s/g, '')
  return top?.includes(':') === true && text.includes(`{${top.replace(':', ',')},`)
}
