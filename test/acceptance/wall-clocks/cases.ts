/**
 * Cases for wall-clock faults on etcd. etcd's own log must show the skew of its leader's clock, and etcd must stay
 * linearizable while that clock is off by a random amount or by an hour.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bySeed, clockOffsetsMs, faultsIn, operationCount, recorded } from '../support/records.ts'
import { scriptCase } from '../support/script-case.ts'

const SEEDS = [1, 2, 3, 4, 5]
const HOUR_MS = 3_600_000

/**
 * Returns a case in which etcd's own drift warning and its log timestamps must both match the offset to within half a
 * second.
 */
function readBack(offsetMs) {
  return scriptCase(
    'wall-clocks/measure-wall-clock.ts',
    [String(offsetMs)],
    ({ driftWarned, logAheadMs, holds, healed }) => {
      const isWarned = Math.abs(Math.abs(durationMs(driftWarned ?? '')) - Math.abs(offsetMs)) < 500
      const isLogged = Math.abs(logAheadMs - offsetMs) < 500
      return holds && healed && isWarned && isLogged
    },
  )
}

function durationMs(text) {
  const [, sign, hours = 0, minutes = 0, seconds] = /^(-?)(?:(\d+)h)?(?:(\d+)m)?([\d.]+)s$/.exec(text) ?? []
  return (sign === '-' ? -1 : 1) * ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000
}

/** This is the source of a fault family that always skews the clock by exactly one hour. */
const AN_HOUR = `
const skew = ({ parameters }) => ({ offsetUs: 1000 * parameters.offsetMs, ratePpm: 0, periodUs: 0 })
export default {
  type: 'wall-hour',
  summary: 'sets wall clocks an hour ahead or back',
  needs: ['wall-clock'],
  targets: ['leader'],
  plan: (random, target) => ({ type: 'wall-hour', target, parameters: { offsetMs: random.pick([${HOUR_MS}, -${HOUR_MS}]) } }),
  apply: ({ id, fault, hit }) => [{ port: 'wall-clock', do: 'set', fault: id, nodes: hit, skew: skew(fault) }],
  verify: ({ id, fault, hit }) => [{ port: 'wall-clock', fault: id, nodes: hit, skew: skew(fault) }],
  heal: ({ id }) => [{ port: 'wall-clock', do: 'reset', fault: id }],
}
`

function linearizable(nemesis, seed, out) {
  if (nemesis.startsWith('./')) writeFileSync(join(out, nemesis), AN_HOUR)
  const args = `run --system etcd --nodes 3 --workload register --nemesis ${nemesis} --time 30s --seed ${seed}`
  const { status, record, seconds } = recorded(args, out)
  const { verdict, leaderChanges } = record
  const number = (phase) => faultsIn(record, phase).length
  const figures = {
    exit: status,
    verdict,
    operations: operationCount(record),
    inForce: number('verified'),
    impugned: number('impugned'),
    skipped: number('skipped'), // A fault is skipped if no leader was known when it was due.
    offsetsMs: clockOffsetsMs(record),
    leaderChanges,
    seconds,
  }
  return { figures, met: verdict === 'valid' && figures.inForce > 0 && figures.impugned === 0 }
}

export const CASES = {
  'etcd-wall-60s-ahead': readBack(60_000),
  'etcd-wall-5s-behind': readBack(-5_000),
  ...bySeed('etcd-wall-jump-leader', (seed) => (out) => linearizable('wall-jump:leader', seed, out), SEEDS),
  ...bySeed('etcd-wall-hour-leader', (seed) => (out) => linearizable('./wall-hour.mjs', seed, out), SEEDS),
}
