/** Finds the history in a folder that another tool wrote. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { reading } from '../../../checkers/history-file.ts'
import { UsageError } from '../../core/errors.ts'
import { HISTORY_FILE, isRun } from '../../run/store/store.ts'
import { type CheckOptions, namesNoJudge } from './check-options.ts'
import type { HistoryPlace } from './history-source.ts'

/**
 * The files of a Jepsen test that hold its history, the most complete first. The unsupported binary files come last, so
 * that the error can name them if there is nothing else.
 */
const JEPSEN_FILES = [
  ...['history.edn', 'history.json', 'history.txt', 'jepsen.log'].flatMap((name) => [name, `${name}.gz`]),
  'test.jepsen',
  'test.fressian',
]
const ETCD_CLIENT = /^client-\d+$/
const ETCD_FILE = 'operations.json'
/** A folder's transactions are in the first of these files that exists. A folder with none is in Cobra's format, with a log for each session. */
export const FILES_IN_FOLDER = ['history.bincode', 'history.edn', 'history.jsonl', 'history.json', 'history.txt']

/** Finds the history at a path. If `mayBeStored` is set, the path is first tried as a folder that ordeal wrote. */
export function findHistory(path: string, options: CheckOptions): HistoryPlace & { readonly mayBeStored?: boolean } {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory()
  if (isFolder === undefined) throw new UsageError('NOT_FOUND', `there is no file ${path}`, { facts: { path } })
  // A run refuses these options, so with them its gzipped history is checked as a file by itself.
  const { model, format, initial, report: page, jobs } = options
  const isAlone = [model, format, initial, page, jobs].some((option) => option !== undefined)
  const names = isAlone ? [HISTORY_FILE] : [HISTORY_FILE, `${HISTORY_FILE}.gz`]
  if (isFolder ? isRun(path) : names.includes(basename(path)) && isRun(dirname(path)))
    return { path, mayBeStored: true }
  const etcdFiles = reading(path, () => etcdFilesAt(path))
  if (etcdFiles.length > 0 || !isFolder) return { path, etcdFiles }
  const [ofJepsen, ...others] = reading(path, () => jepsenFilesIn(path))
  if (others.length > 0) throw severalTests(path, others.map(dirname), 'tests, and no link latest chooses one')
  if (ofJepsen !== undefined)
    return { path: ofJepsen, siblings: historiesIn(dirname(ofJepsen)).filter((each) => each !== ofJepsen) }
  const file = FILES_IN_FOLDER.map((name) => join(path, name)).find(existsSync) ?? path
  const [report, ...more] = file === path ? reading(path, () => etcdReportsBelow(path)) : []
  if (more.length > 0) throw severalTests(path, more, "reports of etcd's robustness tests")
  if (report !== undefined) return findHistory(report, options)
  return { path, file, mayBeStored: !(namesNoJudge(options) && isFolderOfTransactions(path)) }
}

function severalTests(path: string, afterFirst: readonly string[], what: string): UsageError {
  return new UsageError('NOT_A_RUN', `${path} holds ${afterFirst.length + 1} ${what}`, {
    hint: `Give the folder of one, such as ${afterFirst.at(-1)}`,
  })
}

/**
 * Returns the history in the folder of a Jepsen or Maelstrom test. Of a whole store, it returns that of `latest`. An
 * archive often loses that link, so it then returns the history of every test, in store/NAME/TIME or in NAME/TIME.
 */
function jepsenFilesIn(folder: string): readonly string[] {
  // These files mean that dbcop or ordeal wrote the folder, not Jepsen. Other code reads those formats.
  if (
    ['history.bincode', 'history.jsonl'].some((name) => existsSync(join(folder, name))) &&
    !existsSync(join(folder, 'history.edn'))
  )
    return []
  const own = historyIn(folder) ?? historyIn(join(folder, 'latest'))
  if (own !== undefined) return [own]
  if (isFolderOfTransactions(folder)) return []
  return foldersIn(folder).flatMap(
    (each) => historyIn(each) ?? foldersIn(each).flatMap((test) => historyIn(test) ?? []),
  )
}

/** A test that crashed while it saved its files leaves empty ones. */
function historyIn(folder: string): string | undefined {
  const files = historiesIn(folder)
  return files.find((file) => statSync(file).size > 0) ?? files[0]
}

function historiesIn(folder: string): readonly string[] {
  return JEPSEN_FILES.map((name) => join(folder, name)).filter(existsSync)
}

/** Links are left out, since `latest` and `current` repeat a test. */
function foldersIn(folder: string): readonly string[] {
  const entries = readdirSync(folder, { withFileTypes: true })
  return entries.flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : [])).sort()
}

/**
 * Returns the operations.json of every client if the path is an etcd robustness report, or a client's folder or file in
 * one. One client's operations alone would seem to read what nobody wrote.
 */
function etcdFilesAt(path: string): readonly string[] {
  const folder = basename(path) === ETCD_FILE ? dirname(path) : path
  if (!statSync(folder).isDirectory()) return []
  const report = ETCD_CLIENT.test(basename(resolve(folder))) ? join(folder, '..') : folder
  const clients = readdirSync(report).filter((name) => ETCD_CLIENT.test(name))
  return clients
    .sort()
    .map((name) => join(report, name, ETCD_FILE))
    .filter(existsSync)
}

/** etcd writes each report to RESULTS/TEST/TIME. */
function etcdReportsBelow(folder: string, depth = 2): readonly string[] {
  return foldersIn(folder).flatMap((each) => {
    const hasClients = ['client-1', 'client-2'].some((name) => existsSync(join(each, name)))
    return hasClients ? [each] : depth > 1 ? etcdReportsBelow(each, depth - 1) : []
  })
}

/** etcd numbers its clients from 1, and makes a folder for each. So a gap shows that some were left out. */
export function hasAllEtcdClients([file = '']: readonly string[]): boolean {
  const clients = readdirSync(join(file, '../..')).filter((name) => ETCD_CLIENT.test(name))
  return clients.every((name) => Number(name.slice('client-'.length)) <= clients.length)
}

/** Returns true if the folder has dbcop's history or Cobra's logs. */
function isFolderOfTransactions(folder: string): boolean {
  return readdirSync(folder).some((name) => /^(?:history\.bincode|T?\d+\.log)$/i.test(name))
}
