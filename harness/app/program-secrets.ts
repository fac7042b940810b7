/** Finds the secrets of the user's program, so that they are hidden wherever an instance prints them. */
import { resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { noteSecrets } from '../core/hide-secrets.ts'
import { restoreSecrets } from '../core/secrets.ts'
import { noteNamedFiles, textOf } from '../runtime/host/file-secrets.ts'
import type { AppProgram } from './instance.ts'

const FOLDER = /(?:^|[\s;&(])cd\s+(?:'([^']+)'|"([^"]+)"|([^\s;&|)]+))/g
const ENV_FILE = /--env-file(?:-if-exists)?[=\s]+(?:'([^']+)'|"([^"]+)"|([^\s;&|)]+))/g

/** A service usually reads the `.env` of the folder in which it starts, or the file that its command names. */
export function noteProgramSecrets({ command, env = {} }: Pick<AppProgram, 'command' | 'env'>): void {
  const typed = restoreSecrets(command, process.env)
  const named = (pattern: RegExp) => [...typed.matchAll(pattern)].map(([, ...spellings]) => spellings.join(''))
  for (const folder of ['.', ...named(FOLDER)])
    for (const file of ['.env', ...named(ENV_FILE)]) noteSecrets(parseEnv(textOf(resolve(folder, file))))
  noteSecrets(env, [typed])
  noteNamedFiles(env)
}
