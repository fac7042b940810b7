/** Gets all images that one cluster needs: those of its servers and roles, that of an upgrade, and that of the helpers. */
import type Docker from 'dockerode'
import { DEBIAN_BASE } from '../../../../systems/debian-base.ts'
import type { ContainerSystem, ImageSource } from '../../../contracts/container-system.ts'
import { EnvironmentError, UsageError, withHint } from '../../../core/errors.ts'
import { nearestName } from '../../../core/nearest.ts'
import type { Scenario } from '../../../core/scenario.ts'
import { connectEngine } from '../engine/engine.ts'
import { EVENTBRIDGE_IMAGE } from './eventbridge-image.ts'
import { getImage, type WantedImage } from './get-image.ts'
import { imagePolicy } from './image-policy.ts'
import type { ImageObserver } from './image-progress.ts'
import { imageExists, requireImage } from './images.ts'
import { LINKS_IMAGE, OLDER_LINKS, olderLinks } from './links-image.ts'
import { buildOwnImage } from './own-image.ts'
import { getSameImage, type PinnedImage } from './same-image.ts'
import { serverVersion } from './server-version.ts'

export type ImageChoices = Pick<Scenario, 'version' | 'upgradeTo' | 'image' | 'sameImages'> &
  Partial<Pick<Scenario, 'settings'>>

export type ClusterImages = {
  readonly image: string
  /** The version of the servers, or the name of their image if the version is unknown. */
  readonly version: string
  readonly roleImages: { readonly [role: string]: string }
  readonly clientImage?: string
  readonly upgrade?: { readonly version: string; readonly image: string }
  /** The name and digest of each image, with which a later run finds the same one (same-image.ts). */
  readonly pins: readonly string[]
  /** True if the servers' image is the vendor's, and ordeal could build that version instead. */
  readonly isBuildable: boolean
}

/** Builds the image of the helper containers unless the engine has it. No vendor publishes that one. */
export async function getLinksImage(observer: ImageObserver): Promise<void> {
  const { docker, host } = await connectEngine()
  // A failed build may take minutes, so it is not tried again.
  if (olderLinks.inUse?.host === host) return
  try {
    await getImage(docker, { title: 'the helper containers', recipe: LINKS_IMAGE }, observer)
    olderLinks.inUse = undefined
  } catch (error) {
    observer.signal?.throwIfAborted()
    if (!(error instanceof EnvironmentError)) throw error
    const exists = await Promise.all(OLDER_LINKS.map((older) => imageExists(docker, older)))
    const tag = OLDER_LINKS[exists.indexOf(true)]
    if (tag === undefined) throw error
    olderLinks.inUse = { host, tag }
    observer.onMessage?.(`note: using the older helper image ${tag}: ${error.message.replace(/:?\n.*/s, '')}`)
  }
}

export async function getStandInImage(observer: ImageObserver): Promise<void> {
  const { docker } = await connectEngine()
  await getImage(docker, { title: 'the stand-in for EventBridge', recipe: EVENTBRIDGE_IMAGE }, observer)
}

/** Throws the errors of `getImage`, and UsageError UNKNOWN_VERSION if neither ordeal nor the vendor has a version. */
export async function getClusterImages(
  system: ContainerSystem,
  choices: ImageChoices,
  observer: ImageObserver,
): Promise<ClusterImages> {
  const { docker } = await connectEngine()
  const { upgradeTo, sameImages = [] } = choices
  const pins = new Set<string>()
  const get = async (wanted: WantedImage): Promise<PinnedImage> => {
    const image = await getSameImage(docker, wanted, sameImages, observer)
    if (image.pin !== undefined) pins.add(image.pin)
    return image
  }
  const ofSource = (source: ImageSource, name: string): Promise<PinnedImage> =>
    typeof source === 'string' ? get({ title: name, published: source }) : buildOwnImage(docker, source, name, observer)
  const source = choices.image ?? system.ownImage
  const wanted = choices.version ?? system.versions[0]
  const listed = source === undefined ? system.versions.find((each) => each === wanted) : undefined
  // If the server must be compiled, get the helper image first, so that a missing Debian base fails early. Otherwise
  // get the server's image first, so that a mistyped name fails early.
  if (listed !== undefined || typeof source === 'object') await getLinksImage(observer)
  const server = await (source === undefined ? ofVersion(system, wanted, get) : ofSource(source, system.name))
  const upgrade = upgradeTo && { version: upgradeTo, image: (await ofVersion(system, upgradeTo, get)).reference }
  const roleImages: { [role: string]: string } = {}
  for (const [role, image] of Object.entries(system.roleImages ?? {}))
    roleImages[role] = (await ofSource(image, `${system.name}-${role}`)).reference
  await getLinksImage(observer)
  for (const pin of sameImages.filter((each) => !pins.has(each)))
    observer.onMessage?.(`note: the earlier image ${pin} is not available for this run, which uses ${usedText(pins)}`)
  const version = listed ?? (await versionIn(docker, system, server, observer)) ?? choices.version ?? server.name
  const isBuildable = listed !== undefined && server.name === system.vendorImage?.(listed)
  const clientImage = await getClientImage(docker, system, choices, server, observer)
  const others = { roleImages, ...(upgrade && { upgrade }), ...(clientImage && { clientImage }) }
  return { image: server.reference, version, ...others, pins: [...pins], isBuildable }
}

/** The client image's digest need not be recorded, because its tag is derived from the server image. */
async function getClientImage(
  docker: Docker,
  system: ContainerSystem,
  { settings }: ImageChoices,
  { reference }: PinnedImage,
  observer: ImageObserver,
): Promise<string | undefined> {
  const recipe = settings && system.clientImage?.(settings)
  if (recipe === undefined) return undefined
  const wanted = {
    title: `the clients of ${system.name}`,
    recipe: { ...recipe, server: await requireImage(docker, reference) },
  }
  return (await getImage(docker, wanted, observer)).reference
}

function usedText(pins: ReadonlySet<string>): string {
  return [...pins].join(' and ') || 'another one'
}

async function ofVersion(
  system: ContainerSystem,
  version: string | undefined,
  get: (wanted: WantedImage) => Promise<PinnedImage>,
): Promise<PinnedImage> {
  const published = version === undefined ? undefined : system.vendorImage?.(version)
  // If the version can be neither pulled nor built, `system.image` is called anyway, because it throws an error that says why.
  const isBuilt = published === undefined || system.versions.includes(version ?? '')
  const recipe = isBuilt ? system.image(version ?? 'unknown') : undefined
  try {
    return await get({ title: `${system.name} ${version}`, recipe, published })
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    if ('missing' in error.facts && !isAboutBase(error)) throw withHint(error, ...waysWithoutTools(system, published))
    throw error.code === 'IMAGE_MISSING' && recipe === undefined ? notListed(system, version ?? '', error) : error
  }
}

/** Returns true if the Debian base image cannot be built, in which case suggesting another version or image would not help. */
function isAboutBase({ facts }: EnvironmentError): boolean {
  return [facts['missing']].flat().some((tool) => DEBIAN_BASE.prepare?.tools.includes(String(tool)))
}

function waysWithoutTools({ versions, image }: ContainerSystem, published: string | undefined): readonly string[] {
  const plain = versions.find((version) => (image(version).prepare?.tools ?? []).length === 0)
  const pull = imagePolicy().mode === 'build' ? '--get-images auto' : '--registry-mirror with a registry that has it'
  return [
    ...(published === undefined ? [] : [`The vendor's image ${published} needs no build: use ${pull}.`]),
    ...(plain === undefined ? [] : [`--version ${plain} is built from Debian's packages alone.`]),
    '--image names a ready image.',
  ]
}

/** A version that ordeal does not list, and whose image cannot be had, may well be a typo. */
function notListed({ name, versions }: ContainerSystem, version: string, error: EnvironmentError): UsageError {
  const nearest = nearestName(version, versions)
  const guess = nearest === undefined ? '' : `Did you mean '${nearest}'? `
  const hint = `${guess}The versions of ${name} that ordeal can build: ${versions.join(', ') || 'none'}`
  return new UsageError('UNKNOWN_VERSION', `unknown version of ${name}: '${version}'`, {
    hint: `${hint}\nThe vendor's image cannot be used either: ${error.message}\n${error.hint}`,
    facts: { got: version, legal: versions, nearest: nearest ?? null },
  })
}

async function versionIn(
  docker: Docker,
  { name, versionCommand }: ContainerSystem,
  { reference }: PinnedImage,
  { onMessage }: ImageObserver,
): Promise<string | undefined> {
  if (versionCommand === undefined) return undefined
  const version = await serverVersion(docker, reference, versionCommand)
  if (version === undefined)
    onMessage?.(`note: ${reference} does not tell its version of ${name}: ${versionCommand.join(' ')} printed none`)
  return version
}
