/** Finds the source file and line of a step of a TypeScript plan. */
import type { FileLine } from './step.ts'

/** Returns the file and line from which the running function `callee` was called, relative to the working folder if it lies there. */
export function callerOf(callee: (...given: never[]) => unknown): FileLine | undefined {
  return lazyCallerOf(callee)()
}

/** Works like `callerOf`, but formats the stack only when the place is needed, because that is the slow part. */
export function lazyCallerOf(callee: (...given: never[]) => unknown): () => FileLine | undefined {
  const trace: { stack?: string } = {}
  const { stackTraceLimit } = Error
  // A script makes thousands of steps, and each frame costs time. The second frame is needed if a built-in function made the call.
  Error.stackTraceLimit = 2
  Error.captureStackTrace(trace, callee)
  Error.stackTraceLimit = stackTraceLimit
  return () => firstPlaceIn(String(trace.stack))
}

export function firstPlaceIn(stack: string): FileLine | undefined {
  // A frame is 'at NAME (FILE:LINE:COLUMN)' or 'at FILE:LINE:COLUMN'. Those of built-in functions, such as map, have no line.
  const [, named, bare, line] = /^ *at (?:[^(/\n]* \((.+)|(.+)):(\d+):\d+\)?$/m.exec(stack) ?? []
  const where = named ?? bare
  if (where === undefined) return undefined
  const file = where.startsWith('file:') ? decodeURIComponent(new URL(where).pathname) : where
  const folder = `${process.cwd()}/`
  return { file: file.startsWith(folder) ? file.slice(folder.length) : file, line: Number(line) }
}
