/** A service may exit on purpose while its database or a peer is down. This file recognises the deaths by a signal, which that does not explain. */

/** An engine or a shell reports these signals as an exit code, which is their number on Linux plus 128. */
const FATAL = /^(SIG(ILL|TRAP|ABRT|BUS|FPE|SEGV)|exit code 13[234569])$/
/**
 * .NET, C++ and Swift abort at any uncaught error, and so may Rust, Go and glog. They print one of these lines first, and their signal then
 * says no more than the exit code of another runtime.
 */
const UNCAUGHT =
  /^Unhandled [Ee]xception|^terminate called|^libc\+\+abi: |Fatal error: Error raised|panicked at |^panic: |^F\d{4,8} /

/** `how` is the exit status. `lastLines` returns the end of the log of the life that has ended. */
export function isFatalSignal(how: string | undefined, lastLines: () => readonly string[]): boolean {
  return FATAL.test(how ?? '') && !lastLines().some((line) => UNCAUGHT.test(line))
}
