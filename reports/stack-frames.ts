/** Folds the stack traces in a log, which would otherwise fill every excerpt of it. */
import { counted } from './format.ts'

/** These match a frame of Java, Node or .NET, of Python, and the second line of one of Go. */
const AT_FRAME = /^\s+at \S.*(\)|:\d+|:line \d+|[\]{])$/
const PYTHON_FRAME = /^\s+File ".*", line \d+/
const GO_FRAME = /^\s+\S+\.(go|s):\d+( |$)/
/** These lines belong to a trace, but are no frames. */
const BETWEEN_FRAMES = /^(\s+\.\.\. \d+ (more|common frames omitted)|goroutine \d+ .*\]:)$/

/** Replaces each series of frames by one line that counts them, and names the one in which the error arose. */
export function withFoldedFrames<Line extends { readonly text: string }>(lines: readonly Line[]): readonly Line[] {
  const textAt = (at: number): string => lines[at]?.text.trimEnd() ?? ''
  // Go names the function on the line above its file, and Python quotes the source on the lines below.
  const beginsFrame = (at: number) =>
    AT_FRAME.test(textAt(at)) || PYTHON_FRAME.test(textAt(at)) || GO_FRAME.test(textAt(at + 1))
  const folded: Line[] = []
  for (let at = 0; at < lines.length; ) {
    const first = at
    const frames: string[] = []
    for (; at < lines.length; at++) {
      const isSource = PYTHON_FRAME.test(frames.at(-1) ?? '') && textAt(at).startsWith('    ')
      const isGap = frames.length > 0 && textAt(at) === ''
      if (beginsFrame(at)) frames.push(textAt(at))
      else if (!(isSource || isGap || GO_FRAME.test(textAt(at)) || BETWEEN_FRAMES.test(textAt(at)))) break
    }
    const [top = ''] = frames
    const innermost = PYTHON_FRAME.test(top) ? (frames.at(-1) as string) : top
    const text = `(${counted(frames.length, 'stack frame')}) ${innermost.trim()}`
    at = Math.max(at, first + 1)
    if (frames.length > 1) folded.push({ ...(lines[first] as Line), text })
    else folded.push(...lines.slice(first, at))
  }
  return folded
}
