/**
 * Derives an image's tag from all its inputs, so that a changed recipe gives a new image and an unchanged one is never
 * built twice.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { packageRoot } from '../../host/package-root.ts'

const DIGITS = 12

/**
 * Maps the hash of a recipe that only builds faster to that of the released recipe, which makes the same image. Machines that
 * cannot build thus keep using the images that they have. Any further edit gives a new hash, and so a new image.
 */
const RELEASED_AS: { readonly [hash: string]: string } = {
  '67310f439ab3': '7f22b83b3f39', // debian:trixie
  '5d3cf2bd9b0f': 'a94652ad5a6e', // kafka:4.3.1
  '735978b72e85': '5c7d5c4dff19', // kafka:4.4.0
  a659ddd536dd: 'dcb3cb7319cb', // kafka:3.9.1
}

/**
 * Returns the tag `ordeal/NAME:VERSION-HASH`. The hash covers the recipe folder's files, the version, the prepare
 * script's name, and the images that it is made from.
 */
export function imageTag(recipe: ImageRecipe): string {
  const hash = createHash('sha256')
  const add = (part: string | Buffer): void => {
    hash.update(`${part.length}:`).update(part) // The length prefix keeps 'ab','c' from hashing like 'a','bc'.
  }
  add(recipe.version)
  add(recipe.base === undefined ? 'scratch' : imageTag(recipe.base))
  add(recipe.prepare?.script ?? '')
  if (recipe.server !== undefined) add(recipe.server)
  const folder = join(packageRoot(), recipe.directory)
  for (const file of filesOf(folder)) {
    add(file)
    add(readFileSync(join(folder, file)))
  }
  const digits = hash.digest('hex').slice(0, DIGITS)
  return `ordeal/${recipe.name}:${recipe.version}-${RELEASED_AS[digits] ?? digits}`
}

/** Returns true if this is the tag of the recipe's name and version, from this or any other release of ordeal. */
export function isTagOf({ name, version }: ImageRecipe, tag: string): boolean {
  return tag.slice(0, -DIGITS) === `ordeal/${name}:${version}-`
}

/** Returns the sorted relative paths of all files below the folder. */
function filesOf(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    .sort()
}
