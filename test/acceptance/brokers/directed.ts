/**
 * The repeats of a directed scenario on a broker, played once for two cases: whether what must survive did, and how long the
 * clusters took to start. Fields of the lines: brokers.js.
 */
import { lineOrError, median } from './runs.ts'
import { ordeal } from '../support/ordeal.ts'

const REPEATS = 10

/** Ten repeats, by whichever case asks first. */
export function repeated(scenario, system, args = '') {
  let run
  return (out) => {
    run ??= ordeal(`guarantees ${scenario} --system ${system}${args} --repeat ${REPEATS} --json`, out)
    return run
  }
}

/** Reached and held in every play. `more`: further figures, of the last try of each. */
export function survives(repeats, more = () => ({})) {
  return (out) =>
    lineOrError(repeats(out), (run) => {
      const figures = { shows: 'survives', ...outcomes(run, more) }
      return { figures, met: figures.held === REPEATS }
    })
}

/** The script of a real bug, in a version that has it: violated at least so often. */
export function realBug(repeats, { least, more = () => ({}) }) {
  return (out) =>
    lineOrError(repeats(out), (run) => {
      const figures = { shows: 'real-bug', ...outcomes(run, more) }
      return { figures, met: figures.violated >= least }
    })
}

function outcomes({ record, status, seconds }, more) {
  const last = record.map((attempts) => attempts.at(-1))
  const count = (outcome) => last.filter((attempt) => attempt.outcome === outcome).length
  return {
    exit: status,
    repeats: last.length,
    reached: last.length - count('not reached'),
    firstTry: record.filter(([first]) => first.outcome !== 'not reached').length,
    held: count('held'),
    violated: count('violated'),
    ...more(last),
    medianSeconds: median(last.map(({ timings }) => (timings.startMs + timings.scriptMs) / 1000)),
    seconds,
  }
}

/** From nothing to nodes that all answer, in every try. */
export function start(repeats, { nodes, medianMost }) {
  return (out) =>
    lineOrError(repeats(out), ({ record }) => {
      const seconds = record.flatMap((attempts) => attempts.map(({ timings }) => timings.startMs / 1000))
      const maxSeconds = Number(Math.max(...seconds).toFixed(1))
      const figures = { shows: 'start', nodes, starts: seconds.length, medianSeconds: median(seconds), maxSeconds }
      return { figures, met: figures.medianSeconds <= medianMost }
    })
}
