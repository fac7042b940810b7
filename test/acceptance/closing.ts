/** The steps after the final reads must find a damaged follower, accuse no correct system, and cost little. */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { rounded } from '../bench/numbers.ts'
import { ROOT } from './support/ordeal.ts'
import { anomalyNames, bySeed, readJsonLines, recorded, systemArgs } from './support/records.ts'

const HAND_WRITTEN = '--compose ./compose.yaml --port 8080 --client ./client --workload register'
/** The node that `follower-misapplies` damages. */
const DAMAGED = 'kv3'
const SEEDS_MAX = 20
const BARS = { findings: 5, seconds: 2, failovers: 6 }

function built(folder, out) {
  cpSync(join(ROOT, folder), out, { recursive: true })
  execFileSync('go', ['build', '-o', 'server', '.'], { cwd: out, env: { ...process.env, CGO_ENABLED: '0' } })
}

/** Returns the length of the last run's epilogue, and the nodes that led in it. The workload `queue` has none. */
function epilogueIn(out) {
  const file = join(out, 'runs/latest/closing.jsonl')
  if (!existsSync(file)) return { seconds: 0, leaders: [] }
  const ops = readJsonLines(file)
  const start = ops.find(({ f, value }) => f === 'phase' && value.phase === 'epilogue')
  const leaders = ops.flatMap(({ f, value }) => (f === 'phase' && value.leader) || [])
  return { seconds: rounded((ops.at(-1).time - start.time) / 1e9, 2), leaders }
}

/** Returns the median length of the outages of writes that began while a fault on the leader was in force. */
function failoverSecondsOf({ faults, service }) {
  const onLeader = faults.filter(({ target }) => target === 'leader').map(({ phases }) => phases)
  const lengths = onLeader.flatMap(({ applied, healed }) => {
    const during = service.outages.filter(
      ({ of, node, fromNs, toNs }) => of === 'write' && !node && toNs > applied && fromNs < healed,
    )
    return during.slice(0, 1).map(({ fromNs, toNs }) => toNs - fromNs)
  })
  return lengths.length === 0 ? undefined : rounded(lengths.sort((a, b) => a - b)[(lengths.length - 1) >> 1] / 1e9, 2)
}

/** Random faults may make the damaged node lead, which shows the damage earlier. Such runs do not count. */
function damagedFollower(out) {
  built('test/stores/hand-written', out)
  const runs = []
  for (let seed = 1; seed <= SEEDS_MAX && runs.length < BARS.findings; seed++) {
    const faults = '--nemesis kill:follower,pause:follower,partition:follower --time 10s'
    const { record } = recorded(`run ${HAND_WRITTEN} --env MISTAKE=follower-misapplies ${faults} --seed ${seed}`, out)
    if (record.leaders.some(({ leader }) => leader === DAMAGED)) continue
    const causes = record.results.flatMap(({ anomalies }) => anomalies.map(({ cause = '' }) => cause))
    const isNamed = causes.some((cause) => cause.includes(`had made ${DAMAGED} the leader`))
    runs.push({ seed, verdict: record.verdict, anomalies: anomalyNames(record), isNamed })
  }
  const found = runs.filter(({ verdict, isNamed }) => verdict === 'invalid' && isNamed).length
  return { figures: { found, runs }, met: found === BARS.findings }
}

/** `prepare` returns the arguments that name the system, and `isCheap` judges the epilogue's length. */
function healthy(prepare, isCheap = () => true) {
  return (seed) => (out) => {
    const { record } = recorded(`run ${prepare(out)} --time 30s --seed ${seed}`, out)
    const { verdict, reasons, notChecked, closing } = record
    const epilogue = epilogueIn(out)
    // The record does not time the wait for progress alone. This period also has the resumed workload, so it is an upper bound.
    const servedSeconds = closing.served && rounded((closing.served.toNs - closing.served.fromNs) / 1e9, 2)
    const failoverSeconds = failoverSecondsOf(record)
    return {
      figures: { verdict, reasons, notChecked, epilogue, servedSeconds, failoverSeconds },
      met: verdict === 'valid' && isCheap(epilogue.seconds, failoverSeconds),
    }
  }
}

const shipped = (image) => (out) => systemArgs(image, out)
const withRegisters = (image) => (out) => `${systemArgs(image, out)} --workload register`
const own = (folder, args) => (out) => {
  built(folder, out)
  return args
}
const isShort = (seconds) => seconds <= BARS.seconds
const takesFewFailovers = (seconds, failoverSeconds) => seconds <= BARS.failovers * failoverSeconds

const HEALTHY = {
  etcd: healthy(shipped('etcd'), isShort),
  rabbitmq: healthy(shipped('rabbitmq'), isShort),
  kafka: healthy(shipped('kafka'), isShort),
  consul: healthy(withRegisters('consul')),
  zookeeper: healthy(withRegisters('zookeeper')),
  postgres: healthy(shipped('postgres')),
  'hand-written': healthy(own('test/stores/hand-written', HAND_WRITTEN)),
  example: healthy(own('docs/examples/raft', '--system ./store.ts'), takesFewFailovers),
}

export const CASES = Object.assign(
  { 'damaged-follower': damagedFollower },
  ...Object.entries(HEALTHY).map(([name, caseOf]) => bySeed(`closing-${name}`, caseOf, [1, 2])),
)
