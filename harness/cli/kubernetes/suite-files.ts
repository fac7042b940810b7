/**
 * Finds the files that a suite needs on another machine. A working folder may hold secrets, so it is sent only if a container mounts or builds it.
 * The search begins at the suite, and follows imports and the words that name a file.
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path'
import { UsageError } from '../../core/errors.ts'
import { ROWS } from '../../core/option-rows.ts'
import { configFile } from '../../plugins/config-file.ts'
import { isScript } from '../../plugins/import-plugin.ts'
import { readComposeFile, variablesInUse } from '../../runtime/docker/compose/compose-file.ts'
import { sentFrom } from '../../runtime/docker/images/build-image.ts'
import type { ReadyCell } from '../../suite/suite-plan.ts'
import { findUpwards, installedAt } from './archive.ts'

const SEARCHED = /\.([cm]?[jt]s|ya?ml|json|properties|conf|sh)$/
const SEARCHED_BYTES_MAX = 2 ** 20
const COMMENTS = /(^|\s)(#|\/\/)\s.*|^\s*(#|\/\/|\/?\*).*/gm
const IMPORTS = /(?<=\b(?:from|import|require)[\s(]*['"])[^'"\n]+/g
/** A name with spaces is found if it stands in quotes, or is a whole value. */
const NAMES = [/[^\s'"`,:;=()[\]{}]+/g, /(?<=['"])[^'"\n]+(?=['"])/g, /(?<=[:-] |=)[^:=\r\n]+/g]
const PATH_OPTIONS = ROWS.filter(
  ({ kind, trust = '' }) => kind.form === 'files' || ['code', 'indirect', 'compose file'].includes(trust),
)

export class SuiteFiles {
  readonly files = new Set<string>()
  /** The folders of the npm packages that the user's code imports. */
  readonly packages = new Set<string>()
  /** The names of the variables that compose files take from the environment. */
  readonly variables = new Set<string>()
  /** The ready images that each cell's compose file names. */
  readonly images = new Map<ReadyCell, readonly string[]>()
  readonly #searched = new Set<string>()
  readonly #out: string

  constructor(out: string) {
    this.#out = resolve(out)
  }

  /** Rejects with UsageError BAD_SUITE or BAD_OPTION for a path that cannot be sent. */
  async addSuite(path: string, cells: readonly ReadyCell[], further: readonly string[]): Promise<void> {
    const missing = further.find((each) => !existsSync(each))
    if (missing !== undefined) throw new UsageError('BAD_OPTION', `--with ${missing}: there is no such file or folder`)
    for (const each of [path, configFile() ?? [], further].flat()) this.#add(resolve(each))
    for (const cell of cells) {
      const { options, code, system } = cell
      const named = PATH_OPTIONS.flatMap(({ key }) => Reflect.get(options, key)).filter(
        (each) => typeof each === 'string',
      )
      if (named.some(isAbsolute))
        throw new UsageError(
          'BAD_SUITE',
          `cell '${cell.name}' has the absolute path ${named.find(isAbsolute)}, which a pod lacks`,
          {
            hint: "Write the path relative to the suite's file.",
          },
        )
      for (const file of named.map((name) => resolve(dirname(path), name)).filter(isFile)) this.#add(file)
      this.#addNamed(JSON.stringify({ ...options, system: undefined }), resolve(path))
      for (const { from, files } of code) {
        for (const file of files) this.#add(resolve(file.path))
        if (files.length === 0) this.#addImport(from, process.cwd())
      }
      for (const image of system.runtime === 'sim' ? [] : [system.ownImage, ...Object.values(system.roleImages ?? {})])
        if (typeof image === 'object') this.#addBuild(dirname(image.dockerfile), basename(image.dockerfile))
      if (options.compose !== undefined) await this.#addProject(resolve(dirname(path), options.compose), cell)
    }
  }

  #add(path: string, isSearched = true): void {
    if (!existsSync(path) || path.split(sep).includes('.git')) return
    const stats = statSync(path)
    if (stats.isDirectory() && path !== this.#out) {
      // A link inside a folder may lead anywhere, so it is left out.
      const entries = readdirSync(path, { withFileTypes: true }).filter((entry) => !entry.isSymbolicLink())
      for (const { name } of entries) this.#add(join(path, name), isSearched && name !== 'node_modules')
    }
    if (!stats.isFile()) return
    this.files.add(path)
    if (!isSearched || this.#searched.has(path) || !SEARCHED.test(path) || stats.size > SEARCHED_BYTES_MAX) return
    this.#searched.add(path)
    const text = readFileSync(path, 'utf8').replace(COMMENTS, '')
    this.#addNamed(text, path)
    if (!isScript(path)) return
    const folder = dirname(realpathSync(path))
    this.#add(findUpwards('package.json', folder) ?? '', false) // It says whether the script is a module.
    for (const name of text.replace(/^import type .*/gm, '').match(IMPORTS) ?? []) this.#addImport(name, folder)
  }

  #addNamed(text: string, by: string): void {
    const names = new Set(NAMES.flatMap((pattern) => text.match(pattern) ?? []))
    for (const name of [...names].filter((each) => /[./]/.test(each) && !isAbsolute(each)))
      this.#add([resolve(dirname(by), name), resolve(name)].find(isFile) ?? '')
  }

  #addImport(name: string, folder: string): void {
    if (name.startsWith('.'))
      this.#add(['', '.js', '/index.js'].map((end) => resolve(folder, name + end)).find(isFile) ?? '')
    const [bare] = /^(@[^/]+\/)?\w[^/]*/.exec(name) ?? []
    const place = bare && installedAt(bare, folder)
    if (place) this.packages.add(place)
  }

  #addBuild(context: string, dockerfile: string): void {
    if (!existsSync(context)) return // The engine fetches a context that is a URL.
    const paths = [dockerfile, ...sentFrom(context, dockerfile)].map((file) => resolve(context, file))
    const isResult = (path: string) => isInside(path, this.#out) && !isInside(context, this.#out)
    for (const path of paths)
      if (isFile(path) && !isResult(path) && isInside(realpathSync(path), realpathSync(context))) this.#add(path, false)
  }

  async #addProject(file: string, cell: ReadyCell): Promise<void> {
    const { env = {} } = cell.options
    const config = await readComposeFile(file, env)
    const services = Object.values(config.services)
    this.#add(join(dirname(file), '.env'))
    for (const name of Object.keys(await variablesInUse(file, config, env))) this.variables.add(name)
    for (const { environment = '' } of Object.values(config.secrets ?? {}))
      if (environment in process.env) this.variables.add(environment)
    this.images.set(
      cell,
      services.flatMap(({ image, build }) => (image && !build ? image : [])),
    )
    for (const { build, volumes = [] } of services) {
      if (build?.context) this.#addBuild(build.context, build.dockerfile ?? 'Dockerfile')
      // A mount from outside the project, such as /etc/localtime, means the machine that runs the container.
      for (const { type, source = '' } of volumes)
        if (type === 'bind' && [dirname(file), process.cwd()].some((folder) => isInside(source, folder)))
          this.#add(source, false)
    }
  }
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}

export function isInside(path: string, folder: string): boolean {
  return join(path, sep).startsWith(join(folder, sep))
}
