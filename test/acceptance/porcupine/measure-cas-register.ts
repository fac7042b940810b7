/**
 * Measures porcupine-ts on long legal histories of one compare-and-set register with five values. Prints one line of
 * JSON for one of these modes:
 *
 * - time: the time from operations in memory to the verdict, and the peak memory including the history
 * - growth: how the number of steps grows with the length, for single histories
 * - mean-growth: the same for the mean of many histories, because with 20 clients the steps vary by a factor of two
 *
 * Usage: node --conditions=ordeal-source measure-cas-register.ts time|growth|mean-growth [RUNS]
 */

import { execFileSync } from 'node:child_process'
import { checkOperations, modelOf } from 'porcupine-ts'
import { peakMb, rounded, sum } from '../../bench/numbers.ts'
import { generatedOperations } from '../../bench/porcupine/histories.ts'

const TIMED = [
  { operations: 100_000, clients: 5 },
  { operations: 1_000_000, clients: 5 },
  { operations: 10_000, clients: 20 },
]
/** These are the lengths of the histories, by the number of clients. Each length is ten times the previous one. */
const LENGTHS = new Map([
  [5, [1_000, 10_000, 100_000, 1_000_000]],
  [20, [10_000, 100_000]],
])
const SEEDS = [1, 2, 3]
/**
 * For each history length, the search's steps are averaged over enough histories to total this many operations, but
 * over at least HISTORIES_OF_MEAN histories.
 */
const OPERATIONS_OF_MEAN = 4_000_000
const HISTORIES_OF_MEAN = 60
/** Longer histories are left out of the mean, because checking many of them would take too long. */
const LONGEST_OF_MEAN = 100_000

const [what, runs = '10', shape] = process.argv.slice(2)
const figures = {
  time: () => times(Number(runs)),
  growth: growths,
  'mean-growth': meanGrowths,
  one: () => check(JSON.parse(shape), Number(runs)),
}
console.log(JSON.stringify(figures[what]()))

function times(runs) {
  const rows = TIMED.map((shape) => {
    const { types, ms, loadedMb, firstMb, residentMb } = inProcess(shape, runs)
    const taken = { firstMs: ms[0], bestMs: Math.min(...ms) }
    return { ...shape, wrong: wrong(types), ...taken, loadedMb, firstMb, residentMb }
  })
  return { timed: `warm, best of ${runs}`, wrong: sum(rows.map((row) => row.wrong)), rows }
}

/**
 * Reports the growth for each seed and for the sum over all seeds, because a single short history may happen to be
 * easy.
 */
function growths() {
  const rows = [...LENGTHS].flatMap(([clients, lengths]) => {
    const checked = lengths.map((operations) => SEEDS.map((seed) => inProcess({ operations, clients, seed }, 1)))
    return checked.slice(1).map((longer, i) => {
      const [before, after] = [checked[i], longer].map((ofSeeds) => ofSeeds.map(({ steps }) => steps))
      const times = after.map((steps, seed) => rounded(steps / before[seed], 2))
      const together = rounded(sum(after) / sum(before), 2)
      const types = [...checked[i], ...longer].flatMap((one) => one.types)
      return { clients, from: lengths[i], to: lengths[i + 1], before, after, times, together, wrong: wrong(types) }
    })
  })
  return {
    seeds: SEEDS,
    wrong: sum(rows.map((row) => row.wrong)),
    most: Math.max(...rows.flatMap(({ times }) => times)),
    mostTogether: Math.max(...rows.map(({ together }) => together)),
    rows,
  }
}

function meanGrowths() {
  const rows = [...LENGTHS].flatMap(([clients, all]) => {
    const lengths = all.filter((operations) => operations <= LONGEST_OF_MEAN)
    const means = lengths.map((operations) => meanSteps(operations, clients))
    return means.slice(1).map((longer, i) => {
      const times = rounded(longer.mean / means[i].mean, 2)
      return { clients, from: lengths[i], to: lengths[i + 1], before: means[i], after: longer, times }
    })
  })
  const wrong = sum(rows.flatMap(({ before, after }) => [before.wrong, after.wrong]))
  return { wrong, most: Math.max(...rows.map(({ times }) => times)), rows }
}

/**
 * Returns the mean number of search steps over many histories of this size. The returned `error` is the standard error
 * of that mean.
 */
function meanSteps(operations, clients) {
  const histories = Math.max(HISTORIES_OF_MEAN, OPERATIONS_OF_MEAN / operations)
  const checked = Array.from({ length: histories }, (_, i) => check({ operations, clients, seed: i + 1 }, 1))
  const mean = sum(checked.map(({ steps }) => steps)) / histories
  const variance = sum(checked.map(({ steps }) => (steps - mean) ** 2)) / (histories - 1)
  const error = Math.round(Math.sqrt(variance / histories))
  return { histories, mean: Math.round(mean), error, wrong: wrong(checked.flatMap(({ types }) => types)) }
}

function inProcess(shape, runs) {
  const args = ['--conditions=ordeal-source', import.meta.filename, 'one', `${runs}`, JSON.stringify(shape)]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }))
}

/**
 * Checks one history `runs` times. Reports the peak memory in MiB before the first run, after the first run, and after
 * the last.
 */
function check(shape, runs) {
  const { model } = modelOf('cas-register')
  const operations = generatedOperations(shape)
  const peaks = [peakMb()]
  const ms = []
  const types = []
  let steps = 0
  for (let run = 0; run < runs; run++) {
    const before = performance.now()
    const outcome = checkOperations(model, operations)
    ms.push(rounded(performance.now() - before, 1))
    types.push(outcome.type)
    steps = outcome.steps
    peaks.push(peakMb())
  }
  return { types, ms, steps, loadedMb: peaks[0], firstMb: peaks[1], residentMb: peaks.at(-1) }
}

function wrong(types) {
  return types.filter((type) => type !== 'linearizable').length
}
