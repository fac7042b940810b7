/** A compacted log on three replicas that share their records. It is cleaned at once, so a read gets only the last record of each key. */
import { LOG } from '../../../harness/workloads/compacted-log/final-tables.ts'
import { REFUSED } from './data.ts'

function put({ data, value }) {
  const offset = data.list(LOG).length
  data.push(LOG, value)
  return [offset, value]
}

/** `hides(record, offset)` takes records out of this replica's copy. */
export function tableOf(data, hides = () => false) {
  const records = data.list(LOG)
  const last = new Map(records.flatMap((each, offset) => (hides(each, offset) ? [] : [[each[0], [...each, offset]]])))
  const rows = [...last.values()].filter(([, value]) => value !== null).sort(([a], [b]) => a - b)
  return { replica: data.get('leader') ?? 'n1', next: records.length, end: records.length, records: last.size, rows }
}

export const compactedLog = {
  put,
  'put-atomically': ({ data, value: { records, ending } }) =>
    ending === undefined ? records.map((value) => put({ data, value })) : REFUSED,
  'read-table': ({ data }) => tableOf(data),
  'take-lead': ({ data, node }) => data.put('leader', node) === node,
}
