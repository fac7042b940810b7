/** Takes image names apart as the engine does: [REGISTRY/]PATH[:TAG][@DIGEST] (github.com/distribution/reference). */

export type ImageName = {
  /** The registry's host. It is absent for the engine's default registry. */
  readonly registry: string | undefined
  /** The name without its tag and digest. */
  readonly repository: string
  readonly tag: string | undefined
  readonly digest: string | undefined
}

export function parseImageName(name: string): ImageName {
  const [, repository = name, tag, digest] = /^(.+?)(?::([^:/@]+))?(?:@(.+))?$/.exec(name) ?? []
  const registry = /^(localhost|[^/]*[.:][^/]*)\//.exec(repository)?.[1]
  return { registry, repository, tag, digest }
}

/** Returns the name under which a mirror serves the image. The mirror takes the place of the registry's host. */
export function mirrored(name: string, mirror: string | undefined): string {
  if (mirror === undefined || name.startsWith(`${mirror}/`)) return name
  const { registry } = parseImageName(name)
  if (registry !== undefined) return `${mirror}${name.slice(registry.length)}`
  // The default registry keeps its official images, whose names have one part, below `library`.
  return name.includes('/') ? `${mirror}/${name}` : `${mirror}/library/${name}`
}

/** Returns the names under which the engine may have a published image. The first is the one to pull. */
export function namesOf(published: string, mirror: string | undefined): readonly string[] {
  return isImageId(published) ? [published] : [...new Set([mirrored(published, mirror), published])]
}

export function isImageId(name: string): boolean {
  return /^(sha256:[\da-f]+|[\da-f]{64})$/.test(name)
}
