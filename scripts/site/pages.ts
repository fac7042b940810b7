/** Copies the manual for the generator. A linked source file is served as plain text, since a page for each makes the build slow. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

const ROOT = join(import.meta.dirname, '../..')
const LINKED_PATH = /(?<=\]\()[^)#:\s]+(?=[)#])/g

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8')

/** Returns the address of a file or folder of the project, as the generator expects it in a link. */
function addressOf(path: string): string {
  if (path === 'README.md') return '/index.md'
  if (statSync(join(ROOT, path)).isDirectory()) return join('/', path, 'files.md')
  return /\.(md|png|svg)$/.test(path) ? `/${path}` : `/${path}.txt`
}

function folderPage(path: string): string {
  const links = readdirSync(join(ROOT, path))
    .filter((name) => !/^(\..*|node_modules|runs|server)$/.test(name))
    .map((name) => `- [${name}](${basename(path)}/${name})`)
  return ['---', 'search: false', 'next: false', '---', `# ${path}`, ...links].join('\n')
}

/** Fills `folder` with everything that links lead to from the README and from the page for contributors. */
export function copyPages(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
  const paths = new Set(['README.md', 'CONTRIBUTING.md'])
  for (const path of paths) {
    const follow = (link: string): string => {
      const target = join(dirname(path), link)
      if (!existsSync(join(ROOT, target))) return link
      paths.add(target)
      return addressOf(target)
    }
    const address = addressOf(path)
    const isPage = address.endsWith('.md')
    const copy = join(folder, isPage ? '' : 'public', address)
    mkdirSync(dirname(copy), { recursive: true })
    if (isPage) writeFileSync(copy, (path.endsWith('.md') ? read(path) : folderPage(path)).replace(LINKED_PATH, follow))
    // The byte order mark tells the browser that the text is UTF-8.
    else if (address.endsWith('.txt')) writeFileSync(copy, `\ufeff${read(path)}`)
    else cpSync(join(ROOT, path), copy)
  }
}

type Entry = { text: string; link?: string; items?: Entry[]; collapsed?: boolean }

/** The sidebar follows docs/README.md. Its headings are the sections, and a table's row that begins without a link is a group. */
export function sidebar(): Entry[] {
  const [, ...sections] = read('docs/README.md').split(/^## /m)
  return sections.map((section) => {
    const [text = '', ...lines] = section.split('\n')
    return { text, collapsed: false, items: lines.flatMap(entriesOf) }
  })
}

function entriesOf(line: string): Entry[] {
  const paths = [...new Set(line.match(LINKED_PATH))].map((link) => join('docs', link))
  const items = paths.map((path) => ({
    text: /^# (.*)/m.exec(read(path))?.[1]?.replaceAll('`', '') ?? path,
    link: addressOf(path),
  }))
  const text = /^\| ([^[|]+) \|/.exec(line)?.[1]
  return text === undefined || items.length < 2 ? items : [{ text, items, collapsed: true }]
}
