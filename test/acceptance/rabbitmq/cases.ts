/**
 * Cases for RabbitMQ. Safe settings must hold under faults, skewed clocks and lagging bindings. Unsafe settings must be
 * caught, but only when the harmful fault is present. Directed scenarios show Raft's two guarantees
 * from the nodes' files, and reproduce two real bugs. One case times the recovery after a kill.
 */
import { sum } from '../../bench/numbers.ts'
import { realBug, repeated, survives } from '../brokers/directed.ts'
import { caught, harmless, recovery, safe } from '../brokers/runs.ts'
import { wallClock } from '../brokers/wall-clocks.ts'
import { anomalyNames, bySeed, faultsIn, recorded, resultOf } from '../support/records.ts'
import { scriptCase } from '../support/script-case.ts'
import { plantedLoss } from './planted-loss.ts'

const CONFIRMED_MIN = 15_000
const FAULTS = 'kill,pause,partition'
const HALF_AN_HOUR_MS = 1_800_000
const RABBITMQ = '--system rabbitmq --workload'
const QUEUE = `${RABBITMQ} queue`
const SAFE_SETTINGS = 'queue-type=quorum, confirms=on, ack=manual'
const TRANSIENT = '--set queue-type=classic --set messages=transient'

/**
 * Returns the counts of the workload's checker, and the anomalies of all checkers by name. A checker reports at most
 * ten anomalies for each queue.
 */
function queueFigures({ results, availability }) {
  const stats = results.find(({ checker }) => checker === 'total-queue' || checker === 'pubsub')?.stats ?? {}
  const names = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
  const found = Object.fromEntries([...new Set(names)].map((each) => [each, names.filter((n) => n === each).length]))
  const duplicated = stats['duplicated without the flag'] ?? 0
  return {
    acknowledged: stats.confirmed ?? 0,
    found: duplicated === 0 ? found : { ...found, duplicated },
    deliveries: stats.deliveries ?? 0,
    served: served(availability ?? []),
  }
}

/**
 * Returns, for each type of fault, the share of operations that succeeded during it and the longest time without a
 * success.
 */
function served(availability) {
  const rows = Object.groupBy(availability, ({ type }) => type)
  const count = (faults, what) =>
    sum(faults.flatMap(({ byFunction }) => Object.values(byFunction).map((counts) => counts[what])))
  return Object.fromEntries(
    Object.entries(rows).map(([type, faults]) => [
      type,
      {
        okPercent: Math.round((100 * count(faults, 'ok')) / Math.max(1, count(faults, 'all'))),
        longestGapMs: Math.round(Math.max(...faults.map(({ longestGapNs }) => longestGapNs)) / 1e6),
      },
    ]),
  )
}

/**
 * Returns a case that runs safe settings for two minutes under kills, pauses and partitions. `metadata` optionally
 * selects the metadata store.
 */
function faults(workload, seed, metadata) {
  const [set, added] = metadata === undefined ? ['', ''] : [` --set metadata=${metadata}`, `, metadata=${metadata}`]
  return safe({
    args: `${RABBITMQ} ${workload}${set} --nemesis ${FAULTS} --time 120s --seed ${seed}`,
    settings: `${SAFE_SETTINGS}${added}`,
    workload,
    acknowledgedLeast: CONFIRMED_MIN,
    figures: queueFigures,
  })
}

/**
 * RabbitMQ 4.3 keeps bindings in Khepri, so a node that was paused may not yet route an event to a new binding. The run
 * must be valid nevertheless, and a planted loss must still be found.
 */
function lateBindings(seed) {
  return (out) => {
    const run = recorded(`run ${RABBITMQ} pubsub --version 4.3.6 --nemesis pause --time 120s --seed ${seed}`, out)
    const { verdict, reasons } = run.record
    const { stats } = resultOf(run.record, 'pubsub')
    const planted = verdict === 'valid' ? plantedLoss(out) : undefined
    const figures = {
      shows: 'bindings',
      ...{ verdict, reasons, ...queueFigures(run.record), perhapsNotRouted: stats['perhaps not routed'], planted },
      seconds: run.seconds,
    }
    return { figures, met: verdict === 'valid' && planted.found }
  }
}

/** A queue's leader is moved and its members are replaced, under kills. Each of the three faults must have been in force. */
function plannedChanges(seed) {
  return (out) => {
    const args = `run ${QUEUE} --version 4.3.6 --nemesis members,transfer,kill --time 120s --seed ${seed}`
    const { record, seconds } = recorded(args, out)
    const inForce = Object.groupBy(faultsIn(record, 'verified'), ({ type }) => type)
    const faults = Object.fromEntries(Object.entries(inForce).map(([type, each]) => [type, each.length]))
    const { verdict, reasons } = record
    const figures = { shows: 'planned', verdict, reasons, faults, ...queueFigures(record), seconds }
    return { figures, met: verdict === 'valid' && Object.keys(faults).length === 3 }
  }
}

const FAMILIES_LEAST = 15

function allFamilies(version, workload, seed) {
  const set = workload === 'log' ? ' --set queue-type=stream' : ''
  const args = `run ${RABBITMQ} ${workload}${set} --version ${version} --nemesis all --time 120s --seed ${seed}`
  return (out) => {
    const { record, seconds } = recorded(args, out)
    const { verdict, reasons, scenario, counts, leaderChanges } = record
    const inForce = new Set(faultsIn(record, 'verified').map(({ type }) => type))
    const notInForce = scenario.nemeses.map(({ family }) => family).filter((family) => !inForce.has(family))
    const common = { shows: 'all', version, workload, verdict, reasons, found: anomalyNames(record) }
    const figures = { ...common, families: inForce.size, notInForce, ok: counts.all.ok, leaderChanges, seconds }
    return { figures, met: verdict === 'valid' && inForce.size >= FAMILIES_LEAST }
  }
}

const ALL_FAMILIES = Object.fromEntries(
  ['4.0.5', '4.3.6'].flatMap((version) =>
    ['queue', 'pubsub', 'log'].flatMap((workload) =>
      [1, 2].map((seed) => [`rabbitmq-all-${version}-${workload}-${seed}`, allFamilies(version, workload, seed)]),
    ),
  ),
)

const CONTROLS = {
  'auto-ack': caught({
    args: `${QUEUE} --set ack=auto --nemesis none --time 10s`,
    settings: 'ack=auto',
    what: 'consumers crash',
    anomalies: ['lost'],
  }),
  'no-confirms': caught({
    args: `${QUEUE} --set confirms=off --nemesis client-cut --time 20s`,
    settings: 'confirms=off',
    what: 'the link to clients is cut',
    anomalies: ['lost-sent'],
  }),
  // This case also accepts the verdict unknown, because without publisher confirms no publish is known to have
  // succeeded.
  'no-confirms-no-cut': harmless({
    args: `${QUEUE} --set confirms=off --nemesis none --time 10s`,
    settings: 'confirms=off',
    figures: queueFigures,
    verdicts: ['valid', 'unknown'],
  }),
  transient: caught({
    args: `${QUEUE} ${TRANSIENT} --nemesis kill:leader --time 30s`,
    settings: 'queue-type=classic, messages=transient',
    what: 'the leader is killed',
    anomalies: ['lost'],
  }),
  // This case expects lost messages. As documented, RabbitMQ drops a message that exceeds the delivery limit, unless
  // dead-lettering is on.
  'delivery-limit': caught({
    args: `${QUEUE} --set delivery-limit=2 --nemesis none --time 40s`,
    settings: 'delivery-limit=2',
    what: 'consumers crash',
    anomalies: ['lost'],
  }),
  'dead-letters': harmless({
    args: `${QUEUE} --set delivery-limit=2 --set dead-letter=on --nemesis none --time 20s`,
    settings: 'delivery-limit=2, dead-letter=on',
    figures: queueFigures,
  }),
  'transient-no-kill': harmless({
    args: `${QUEUE} ${TRANSIENT} --nemesis none --time 10s`,
    settings: 'queue-type=classic, messages=transient',
    figures: queueFigures,
    verdicts: ['valid', 'unknown'],
  }),
}

/**
 * The node must report the offset in its operating system's clock during the fault and no offset afterwards, and it
 * must accept a publish during the fault.
 */
function isReadBack({ holds, before, during, after, published }, offsetMs) {
  const isNear = (ms, wanted) => Math.abs(ms - wanted) < 5_000
  return holds && published === 'ok' && isNear(during.osMs - before.osMs, offsetMs) && isNear(after.osMs, before.osMs)
}

const skewed = (seed) => wallClock({ args: `${QUEUE} --time 60s --seed ${seed}`, f: 'publish', figures: queueFigures })
const termsOf = (repeats) => ({ terms: repeats.map(({ story: { numbers } }) => `${numbers.T} to ${numbers.T2}`) })

const SURVIVAL = repeated('confirmed-message-survives', 'rabbitmq')
const deposed = (form, args, times) => repeated(`deposed-leader-rejoins:${form}`, 'rabbitmq', args, times)
const refuting = (repeats, fact) =>
  repeats.filter(({ facts }) => facts.some(({ name, status }) => name === fact && status === 'refuted')).length
const lost = (repeats) => ({
  lost: refuting(repeats, 'every-confirmed-message-delivered'),
  convictedByFiles: refuting(repeats, 'own-entry-not-applied'),
  ...termsOf(repeats),
})

const onNewest = (scenario, times) => repeated(scenario, 'rabbitmq', ' --version 4.3.6', times)
const GUARANTEES = [
  'confirmed-message-survives:packets',
  'unconfirmed-message-overwritten:leader-killed',
  'unconfirmed-message-overwritten:leader-lives',
  'unconfirmed-message-committed-later:leader-returns',
]
const GUARANTEE_SECONDS_MOST = 40

/** The form must hold in every repeat, and in time. `shows` keeps it out of the table that compares the brokers. */
function holds(form, times = 5) {
  const run = survives(onNewest(form, times))
  return (out) => {
    const { figures, met } = run(out)
    return { figures: { ...figures, shows: 'holds' }, met: met && figures.medianSeconds < GUARANTEE_SECONDS_MOST }
  }
}

/** The files must catch the deposed leader in every repeat that shows the bug. */
function provedByFiles(run) {
  return (out) => {
    const { figures, met } = run(out)
    return { figures, met: met && figures.convictedByFiles === figures.violated }
  }
}

export const CASES = {
  ...bySeed('rabbitmq-queue', (seed) => faults('queue', seed)),
  ...bySeed('rabbitmq-pubsub', (seed) => faults('pubsub', seed)),
  'rabbitmq-queue-khepri': faults('queue', 1, 'khepri'),
  ...bySeed('rabbitmq-late-bindings', lateBindings, [1, 2, 3, 4, 5]),
  ...bySeed('rabbitmq-planned-changes', plannedChanges),
  ...ALL_FAMILIES,
  ...Object.fromEntries(Object.entries(CONTROLS).map(([name, run]) => [`rabbitmq-${name}`, run])),
  'rabbitmq-confirmed-message-survives': survives(SURVIVAL, termsOf),
  ...Object.fromEntries(GUARANTEES.map((form) => [`rabbitmq-guarantee-${form.replace(':', '-')}`, holds(form)])),
  'rabbitmq-young-queue': realBug(onNewest('young-queue-killed:at-once'), { least: 10 }),
  'rabbitmq-young-queue-control': holds('young-queue-killed:control', 10),
  // This case reproduces the bug rabbitmq/ra#508. Only three of ten repeats must show it, because it stays hidden if
  // the leader happened to have stored its applied index.
  'rabbitmq-ra-508': realBug(deposed('kills', ' --version 4.0.5'), { least: 3, more: lost }),
  'rabbitmq-ra-508-files': provedByFiles(realBug(deposed('idle', ' --version 4.0.5', 5), { least: 4, more: lost })),
  'rabbitmq-ra-508-files-fixed': survives(deposed('idle', ' --version 4.3.6')),
  'rabbitmq-ra-508-fixed': survives(deposed('kills', ' --version 4.3.6'), termsOf),
  ...bySeed('rabbitmq-wall-clock', skewed),
  ...Object.fromEntries(
    [HALF_AN_HOUR_MS, -HALF_AN_HOUR_MS].map((offsetMs) => [
      `rabbitmq-reads-clock-${offsetMs > 0 ? 'ahead' : 'behind'}`,
      scriptCase('rabbitmq/measure-wall-clock.ts', [String(offsetMs)], (figures) => isReadBack(figures, offsetMs)),
    ]),
  ),
  'rabbitmq-recovery': recovery({
    args: `${QUEUE} --nemesis kill:leader --time 120s --seed 1`,
    f: 'publish',
    kills: 10,
    until: 'the queue takes messages',
  }),
  'rabbitmq-cookie-mismatch': scriptCase(
    'rabbitmq/measure-cookie-mismatch.ts',
    [],
    ({ code, logLine, left }) => ['NOT_READY', 'NODE_DIED'].includes(code) && logLine !== null && left.length === 0,
  ),
}
