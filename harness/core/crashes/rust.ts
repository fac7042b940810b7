/** Reads the panics of Rust. Most have no backtrace, so the place in the source stands for the stack. */
import { fixedWords } from './fixed-words.ts'
import type { CrashReader } from './report.ts'

const THREAD = /thread '([^']*)'(?: \(\d+\))? /
/** Until Rust 1.72, the message stood before the place. From then on it has the next line. */
const PANIC = /panicked at (?:'(.*)', )?(\S+\.rs:\d+):\d+:?(?: ?(.*))/
const MISTAKES =
  /^(assertion |index out of bounds|range (start|end) index|attempt to |called `Option::|internal error|not (yet )?implemented)/

export const rust: CrashReader = {
  opening: /panicked at |has overflowed its stack$/,
  read(lines) {
    const first = lines(0) as string
    const process = THREAD.exec(first)?.[1]
    if (first.endsWith('its stack')) return { error: 'stack overflow', frames: [], process, from: 0, to: 0 }
    const [, before, place, after] = PANIC.exec(first) ?? []
    const old = /panicked at '(.*)/.exec(first)?.[1]
    if (place === undefined && old === undefined) return undefined
    const inLine = before ?? old ?? (after || undefined)
    const message = inLine ?? lines(1) ?? ''
    return {
      error: fixedWords((message.split(': ')[0] as string).replaceAll(/`|\(\)/g, '')),
      // The folders above the crate differ between machines.
      frames: place === undefined ? [] : [place.replace(/^\/.*\/(?=[^/]+\/src\/)/, '')],
      process,
      reason: MISTAKES.test(message) ? undefined : message,
      from: 0,
      to: inLine === undefined ? 1 : 0,
    }
  },
}
