/** Compares the versions of servers, for systems whose options depend on the version. */

/** Matches '3.5.16', '18' and '3.8.0-alpha.0', but not the name of an image, which a plan may hold in place of a version. */
const NUMBERED = /^(\d+(?:\.\d+)*)(?:-[\w.-]+)?$/

/**
 * Returns whether `version` is known to be older than `release`. An unknown version counts as the newest, and so does
 * '3.5' among the releases 3.5.x, as in the tag of an image. A pre-release counts as its release.
 */
export function isBefore(version: string | undefined, release: string): boolean {
  const [, numbers] = NUMBERED.exec(version ?? '') ?? []
  const parts = numbers?.split('.').map(Number) ?? []
  for (const [at, limit] of release.split('.').map(Number).entries()) {
    const part = parts[at]
    if (part !== limit) return part !== undefined && part < limit
  }
  return false
}

/** Returns a test for the versions from `first` up to, but without, `end`. */
export function isBetween(first: string, end: string): (version: string) => boolean {
  return (version) => isBefore(version, end) && !isBefore(version, first)
}
