/** Hides the secrets in the options of cells, because their names are printed and stored. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Settings } from '../contracts/options.ts'
import { noteFound, noteSecrets, replaceDistinctive } from '../core/hide-secrets.ts'
import { ROWS } from '../core/option-rows.ts'
import { holdsSecret, replaceSpelledOut } from '../core/recognise-secrets.ts'
import { isPrivateVariable } from '../core/secrets.ts'
import { secretsInConfiguration } from '../core/secrets-in-text.ts'
import { unlessThrown } from '../core/unless-thrown.ts'
import type { CellOptions } from './cell-options.ts'

/** Returns a cell's options with their secrets hidden. `compose` is the compose file that uses the variables in `env`. */
export type Mask = (options: CellOptions, compose?: string) => CellOptions

const MASKED = /hidden-\d+$/
/** These options have free text, which may spell out a secret. */
const FREE_TEXT = ['from', 'message', ...ROWS.filter(({ trust }) => trust === 'command').map(({ key }) => key)]

/**
 * Returns a mask that replaces the secrets of each variable or option with `hidden-1`, `hidden-2` and so on. A hash would let anybody test guesses.
 * Relative paths are resolved from `folder`.
 */
export function newMask(folder = '.'): Mask {
  // A job's process inherits ORDEAL_SECRET_1 and so on from its suite. They are left out, so that both processes give each cell the same name.
  noteSecrets(Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ORDEAL_SECRET_'))))
  const seen = new Map<string, readonly string[]>()
  const hidden = (name: string, value: string): string => {
    if (MASKED.test(value)) return value
    const values = [...new Set(seen.get(name)).add(value)]
    seen.set(name, values)
    return `hidden-${values.indexOf(value) + 1}`
  }
  const maskText = (name: string, text: string): string => {
    const masked = replaceSpelledOut(text, (variable, secret) => hidden(`${name} ${variable}`, secret))
    return replaceDistinctive(masked, (secret) => hidden(name, secret))
  }
  const maskOption = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((each) => maskOption(name, each))
    return typeof value === 'string' ? maskText(name, value) : value
  }
  const maskEach = (values: Settings, isSecret: (name: string, value: string) => boolean) =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        isSecret(name, String(value)) ? hidden(name, String(value)) : maskText(name, String(value)),
      ]),
    )
  return (options, compose = options.compose) => {
    const { env, settings } = options
    const project = compose ? unlessThrown(() => readFileSync(resolve(folder, compose), 'utf8'), '') : ''
    const texts = Object.entries(options).filter(([name]) => FREE_TEXT.includes(name))
    // One option may contain a secret that is recognisable only from another option, or from the compose file.
    noteSecrets(
      env ?? {},
      texts.flatMap(([, value]) => value).filter((text) => typeof text === 'string'),
    )
    for (const found of secretsInConfiguration(project)) noteFound(found)
    return {
      ...options,
      ...Object.fromEntries(texts.map(([name, value]) => [name, maskOption(name, value)])),
      ...(env && { env: maskEach(env, (name, value) => isSecretVariable(name, value, project)) }),
      // Only settings with a dot, which go to the vendor's configuration, can be secrets. Ordeal's own, such as `keys`, never are.
      ...(settings && {
        settings: maskEach(settings, (name, value) => name.includes('.') && holdsSecret(name, value)),
      }),
    }
  }
}

function isSecretVariable(name: string, value: string, project: string): boolean {
  if (isPrivateVariable(name, value)) return true
  // Replace the variable with a marker, and see whether that marker then stands where the compose file has a password.
  const marker = 'marker0of0variable'
  const marked = project.replaceAll(/\$\{(\w+)[^}]*\}|\$(\w+)/g, (whole, braced, bare) =>
    (braced ?? bare) === name ? marker : whole,
  )
  return secretsInConfiguration(marked).some((secret) => secret.value.includes(marker))
}
