/** Cases that rest on Kafka's own files: the guarantees, the last replica standing, and the comparison of the reader with Kafka's tool. */
import { realBug, repeated, survives } from '../brokers/directed.ts'
import { buildImages, recorded } from '../support/records.ts'
import { compareSegments, TOOL_VERSION } from './dump-segments.ts'

const NEWEST = ' --version 4.4.0'
const SECONDS_MOST = 40
const REPEATS = 5

const GUARANTEES = [
  'acknowledged-record-survives:packets',
  'acknowledged-record-survives:metadata',
  'uncommitted-record-overwritten:partition',
  'uncommitted-record-overwritten:metadata',
  'uncommitted-record-committed-later:partition',
  'uncommitted-record-committed-later:metadata',
]

/** The form must hold in every repeat, within a median time. `shows` keeps it out of the table that compares the brokers. */
function holds(form, secondsMost = Number.POSITIVE_INFINITY) {
  return (out) => {
    const { figures, met } = survives(repeated(form, 'kafka', NEWEST, REPEATS))(out)
    return { figures: { ...figures, shows: 'holds' }, met: met && figures.medianSeconds < secondsMost }
  }
}

const loses = (form) => realBug(repeated(form, 'kafka', NEWEST, REPEATS), { least: REPEATS })

/** The runs leave records with and without producer ids, markers of transactions, and changes of leaders and eligible replicas. */
function agreesWithDump(out) {
  buildImages([`kafka:${TOOL_VERSION}`], out)
  recorded('run --system kafka --version 3.9.1 --workload log --nemesis kill:leader --time 20s', out)
  recorded('run --system kafka --workload log-transactions --nemesis kill:leader --time 20s', out)
  recorded(`guarantees last-replica-standing:eligible --system kafka${NEWEST}`, out)
  const figures = compareSegments(out)
  const { records, dumped, differing, markers, partitionChanges } = figures
  return { figures, met: records === dumped && differing === 0 && markers > 0 && partitionChanges > 0 }
}

export const FILE_CASES = {
  ...Object.fromEntries(
    GUARANTEES.map((form) => [`kafka-guarantee-${form.replace(':', '-')}`, holds(form, SECONDS_MOST)]),
  ),
  'kafka-last-replica-no-eligible': loses('last-replica-standing:no-eligible'),
  'kafka-last-replica-control': holds('last-replica-standing:control'),
  'kafka-last-replica-eligible': holds('last-replica-standing:eligible'),
  'kafka-last-replica-eligible-restarted': loses('last-replica-standing:eligible-restarted'),
  'kafka-dump-log-segments': agreesWithDump,
}
