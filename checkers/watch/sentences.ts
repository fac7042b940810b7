/** Describes events and watches for the sentences of anomalies. */
import type { Version, WatchEvent } from '../../harness/core/watch.ts'
import type { KnownEvent } from './revisions.ts'
import type { WatchCall } from './watch-history.ts'

export function writeText(key: string, value: WatchEvent[2]): string {
  return value === null ? `delete ${key}` : `put ${key} = ${JSON.stringify(value)}`
}

export function eventText({ revision, key, value }: { revision: number; key: string; value: WatchEvent[2] }): string {
  return `"${writeText(key, value)}" of revision ${revision}`
}

export function versionText(version: Version | null): string {
  return version === null ? 'none' : `${JSON.stringify(version[1])} of revision ${version[0]}`
}

export function beforeText({ before }: KnownEvent): string {
  return before === undefined
    ? 'the key has no known earlier event'
    : `the key's event before it is ${eventText(before)}`
}

export function watchText({ options, node, created }: WatchCall): string {
  const { key, prefix, only, start, resumed } = options
  const keys = prefix !== true ? `key ${key}` : key === '' ? 'all keys' : `keys ${key}*`
  const from = start === 0 ? `created at revision ${created}` : `from revision ${start}`
  const where = node === undefined ? '' : ` on ${node}`
  return `${resumed === true ? 'resumed ' : ''}watch of ${keys}${only === undefined ? '' : ` (${only}s only)`} ${from}${where}`
}
