/** Makes the service's inputs from the user's template. */
import { existsSync, statSync } from 'node:fs'
import type { Message } from '../contracts/service-support.ts'
import { UsageError } from '../core/errors.ts'
import { noteSecrets } from '../core/hide-secrets.ts'
import { restoreSecrets } from '../core/secrets.ts'
import { isTemplateText, requestOf } from '../core/service.ts'
import { readUsersText } from '../plugins/data-file.ts'

const ID = '{id}'
const USUAL = `{"id": ${ID}}`
const FRONT_MATTER = /^\s*---[ \t]*\n([\s\S]*?)(?<=\n)---[ \t]*(?:\n|$)/

export type Template = { readonly body: string; readonly key: string; readonly headers: Message['headers'] }

/** Reads `--message`, which is a file or the template itself. It needs no id if the request in `from` has one. Throws UsageError BAD_OPTION. */
export function readTemplate(stored: string = USUAL, from?: string): Template {
  const given = restoreSecrets(stored, process.env)
  const refuse = (why: string) =>
    new UsageError('BAD_OPTION', `--message ${stored}: ${why}`, {
      hint: `Give a file or a text that has one of your inputs, with ${ID} in place of its id, such as ${USUAL}.`,
    })
  const hasIdInPath = requestOf(from)?.path.includes(ID) === true
  const isText = isTemplateText(given)
  if (!isText && (!existsSync(given) || statSync(given).isDirectory())) throw refuse('there is no such file')
  const text = isText ? given : readUsersText(given, refuse)
  // A file is not stored, but the service may log what it is sent.
  noteSecrets({}, [text])
  if (!text.includes(ID) && !hasIdInPath)
    throw refuse(`the ${isText ? 'text' : 'file'} has no ${ID}, so no result could be matched with its input`)
  const [front = '', lines = ''] = FRONT_MATTER.exec(text) ?? []
  const fields = (lines.match(/\S.*/g) ?? [])
    .filter((line) => !line.startsWith('#'))
    .map((line): [string, string] => {
      const [, name, value = ''] = /^([^\s:]+)\s*:(.*)$/.exec(line) ?? []
      if (name === undefined) throw refuse(`the line '${line}' between the two --- does not have the form NAME: VALUE`)
      return [name, value.trim().replace(/^(["'])(.*)\1$/, '$2')]
    })
  // `Key` stays a header too, since a service may read it as one.
  const usualKey = fields.find(([name]) => name.toLowerCase() === 'key')?.[1] ?? ID
  const { key = usualKey, ...headers } = Object.fromEntries(fields)
  return { body: text.slice(front.length).trim(), key, headers }
}

export function hasOneKey({ key }: Template): boolean {
  return !key.includes(ID)
}

export function messageFor({ body, key, headers }: Template, id: number): Message & { readonly key: Buffer } {
  const filled = (text: string) => text.replaceAll(ID, String(id))
  return {
    body: Buffer.from(filled(body)),
    key: Buffer.from(filled(key)),
    headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, filled(value)])),
  }
}
