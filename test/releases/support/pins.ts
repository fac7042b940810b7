/** Reads and compares the pins. Each release has a folder in test/releases/pinned/, which pin.ts writes. */
import { globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { gunzipSync } from 'node:zlib'

/** Lists of names, each under a title that says what they are. */
export type Names = { readonly [title: string]: readonly string[] }
/** The texts of files by their relative paths. */
export type Files = { readonly [path: string]: string }

export const PINNED: string = join(import.meta.dirname, '../pinned')

/** Programs that follow the manual of this release must keep working. Of earlier releases, only the stored data must open. */
export const RELEASED = '184e1c73'

export const releases = (): string[] => readdirSync(PINNED)
export const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'))
export const pinned = (release: string, name: string) => readJson(PINNED, release, `${name}.json`)

/** Returns the files of a stored folder. They are kept as one compressed JSON object, which is a tenth of their size. */
export const storedFiles = (release: string, name: string): Files =>
  JSON.parse(gunzipSync(readFileSync(join(PINNED, release, 'stored', `${name}.json.gz`))).toString())

/** Returns what was released and is gone today. Additions are allowed. */
export function missing(released: Names, today: Names): string[] {
  return Object.entries(released).flatMap(([title, names]) =>
    names.filter((name) => !today[title]?.includes(name)).map((name) => `${title}: ${name}`),
  )
}

/** Returns the files below the folder. It leaves out HTML pages, which ordeal can write again, and links. */
export function readFiles(folder: string): Files {
  const paths = globSync('**', { cwd: folder, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.html'))
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
  return Object.fromEntries(paths.sort().map((path) => [path, readFileSync(join(folder, path), 'utf8')]))
}

export function writeFiles(folder: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}

/** Returns the release's programs. They are stored with the ending .txt, so that no tool takes them for today's code. */
export function programsOf(release: string): Files {
  const stored = Object.entries(readFiles(join(PINNED, release, 'programs')))
  return Object.fromEntries(stored.map(([path, text]) => [path.replace(/\.txt$/, ''), text]))
}

/** Returns the fields of all JSON in the files, such as `.faults[].nodes`, by the name of their file. */
export function fieldsOf(...folders: Files[]): Names {
  const fields = {}
  for (const [path, text] of folders.flatMap(Object.entries)) {
    // The two files are parts of one history, and a phase may move from one to the other.
    const name = path.split('/').at(-1).replace('closing.jsonl', 'history.jsonl')
    const lines = name.endsWith('.jsonl') ? text.split('\n') : name.endsWith('.json') ? [text] : []
    fields[name] ??= new Set(['the file'])
    for (const line of lines.filter(Boolean)) addFields(JSON.parse(line), '', fields[name])
  }
  return Object.fromEntries(Object.entries(fields).map(([name, found]) => [name, [...found].sort()]))
}

function addFields(value: unknown, path: string, found: Set<string>): void {
  if (Array.isArray(value)) for (const item of value) addFields(item, `${path}[]`, found)
  else if (typeof value === 'object' && value !== null)
    for (const [name, inner] of Object.entries(value)) addFields(inner, `${path}.${name}`, found.add(`${path}.${name}`))
}
