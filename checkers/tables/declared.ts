/** Declares the anomalies of the checker `tables`, each with an example and a near miss. */
import type { DeclaredAnomalies, SampleHistory, SampleOperation } from '../../harness/contracts/checker.ts'
import { PUT, PUT_ATOMICALLY, READ_TABLE, STUCK_NS, type TableRow } from '../../harness/core/tables.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'

const END = 9

function put(value: number | null, offset: number | 'info'): SampleOperation {
  if (offset === 'info') return { f: PUT, value: [1, value], type: offset, process: 1 }
  return { f: PUT, value: [1, value], returns: [offset, [1, value]] }
}

function read(replica: string, row: TableRow | undefined, next = END + 1): SampleOperation {
  const rows = next > END ? [[0, 99, END], ...(row ? [row] : [])] : []
  return { f: READ_TABLE, returns: { replica, next, end: END + 1, records: rows.length, rows } }
}

/** Key 1 gets the values 10 and 11, and then `more` happens. Each replica is read twice, and has one of these `rows` for the key. */
function sample(more: readonly SampleOperation[], ...rows: readonly (TableRow | undefined)[]): SampleHistory {
  const reads = rows.map((row, i) => read(`n${i + 1}`, row))
  const last = { f: PUT, value: [0, 99], returns: [END, [0, 99]] }
  return [put(10, 0), put(11, 1), ...more, 'final', last, ...reads, ...reads]
}

function transaction(type: 'fail' | 'info'): SampleOperation {
  return { f: PUT_ATOMICALLY, value: { records: [[1, 12]] }, type, process: 1 }
}

/** A replica serves nothing behind offset 1, and after `waitMs` it serves up to `next`. */
function stopped(waitMs: number, next: number): SampleHistory {
  const later = read('n1', [1, 11, 1], next)
  return [...sample([]), read('n1', undefined, 1), { ...later, afterMs: waitMs }, later]
}

export const TABLE_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: 'a final table lacks the last acknowledged value of a key, and no write of unknown outcome explains that',
    samples: [
      { invalid: sample([], [1, 10, 0]), valid: sample([], [1, 11, 1]) },
      { invalid: sample([put(12, 'info')], undefined), valid: sample([put(null, 'info')], undefined) },
    ],
  },
  'deleted-key-returned': {
    meaning: 'a replica shows an older value of a key whose tombstone was acknowledged, in two final reads',
    samples: [
      {
        invalid: sample([put(12, 'info'), put(null, 3)], [1, 12, 2]),
        valid: sample([put(12, 'info'), put(null, 3)], [1, 12, 4]),
      },
    ],
  },
  'aborted-read': {
    meaning: 'a table has a value of a transaction that was never committed, or of a write that had failed',
    samples: [{ invalid: sample([transaction('fail')], [1, 12, 2]), valid: sample([transaction('info')], [1, 12, 2]) }],
  },
  'garbage-read': {
    meaning: 'a table has a value that nobody had written to that key',
    samples: [
      { invalid: sample([], [1, 12, 2]), valid: sample([put(12, 'info')], [1, 12, 2]) },
      { invalid: sample([], [1, UNREADABLE, 1]), valid: sample([], [1, 11, 1]) },
    ],
  },
  duplicate: {
    meaning: 'an acknowledged value is stored once more, and replaces a newer one',
    samples: [{ invalid: sample([], [1, 10, 2]), valid: sample([], [1, 11, 2]) }],
  },
  'states-differ': {
    meaning: 'the final tables of two replicas disagree on whether a write of unknown outcome took effect',
    samples: [
      {
        invalid: sample([put(12, 'info')], [1, 12, 2], [1, 11, 1]),
        valid: sample([put(12, 'info')], [1, 12, 2], [1, 12, 2]),
      },
    ],
  },
  'stuck-consumer': {
    meaning: `after the last write, a replica holds consumers with read_committed at one offset for ${STUCK_NS / 1e9} s`,
    samples: [{ invalid: stopped(STUCK_NS / 1e6, 1), valid: stopped(STUCK_NS / 1e6, END + 1) }],
  },
}
