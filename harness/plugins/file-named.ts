/** Finds the file that a user means by a bare name. A name never loads a file by itself, because that executes code. */
import { existsSync } from 'node:fs'

const SCRIPTS: readonly string[] = ['ts', 'mts', 'js', 'mjs']

/** Returns the path of the script with this name in the working folder. */
export function scriptNamed(name: string): string | undefined {
  return SCRIPTS.map((ending) => `./${name}.${ending}`).find(existsSync)
}

/** Returns the path of the plan or the script with this name in the working folder. */
export function fileNamed(name: string): string | undefined {
  return ['yaml', 'yml', 'json'].map((ending) => `./${name}.${ending}`).find(existsSync) ?? scriptNamed(name)
}
