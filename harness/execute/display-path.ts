import { relative } from 'node:path'

/** Returns a path relative to the working directory if it lies inside it, and otherwise the path unchanged. */
export function displayPath(path: string): string {
  const short = relative(process.cwd(), path)
  return short === '' || short.startsWith('..') ? path : short
}
