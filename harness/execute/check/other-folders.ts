/** Finds the history in a folder that another tool wrote. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'

/**
 * The files of a Jepsen test that hold its history, the most complete first. The binary stores come last, so that they
 * are refused by name if there is nothing else.
 */
const JEPSEN_FILES = [
  ...['history.edn', 'history.json', 'history.txt', 'jepsen.log'].flatMap((name) => [name, `${name}.gz`]),
  'test.jepsen',
  'test.fressian',
]
const ETCD_CLIENT = /^client-\d+$/
const ETCD_FILE = 'operations.json'

/** Returns the history in the folder of a Jepsen or Maelstrom test. Of a whole store, it returns that of `latest`. */
export function jepsenFileIn(folder: string): string | undefined {
  // These are the files of dbcop and of ordeal, whose readers look for them.
  if (
    ['history.bincode', 'history.jsonl'].some((name) => existsSync(join(folder, name))) &&
    !existsSync(join(folder, 'history.edn'))
  )
    return undefined
  return [folder, join(folder, 'latest')]
    .flatMap((each) => JEPSEN_FILES.map((name) => join(each, name)))
    .find(existsSync)
}

/**
 * Returns the operations.json of every client if the path is an etcd robustness report, or a client's folder or file in
 * one. One client's operations alone would seem to read what nobody wrote.
 */
export function etcdFilesAt(path: string): readonly string[] {
  const folder = basename(path) === ETCD_FILE ? dirname(path) : path
  if (!statSync(folder).isDirectory()) return []
  const report = ETCD_CLIENT.test(basename(resolve(folder))) ? join(folder, '..') : folder
  const clients = readdirSync(report).filter((name) => ETCD_CLIENT.test(name))
  return clients
    .sort()
    .map((name) => join(report, name, ETCD_FILE))
    .filter(existsSync)
}

/** Returns true if the folder has dbcop's history or Cobra's logs. */
export function isFolderOfTransactions(folder: string): boolean {
  return readdirSync(folder).some((name) => /^(?:history\.bincode|T?\d+\.log)$/i.test(name))
}
