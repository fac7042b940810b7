/** Cases that repeat a directed scenario on a broker. runs.ts lists the fields of their results. */
import { median, rounded } from '../../bench/numbers.ts'
import { recorded } from '../support/records.ts'

/** Returns a function that runs the repeats on its first call only, so that two cases can share them. */
export function repeated(scenario, system, args = '', times = 10) {
  let run
  return (out) => {
    run ??= recorded(`guarantees ${scenario} --system ${system}${args} --repeat ${times}`, out)
    return run
  }
}

/** The guarantee must hold in every repeat. `more` derives further figures from the last attempt of each repeat. */
export function survives(repeats, more = () => ({})) {
  return (out) => {
    const figures = { shows: 'survives', ...outcomes(repeats(out), more) }
    return { figures, met: figures.repeats > 0 && figures.held === figures.repeats }
  }
}

/** On a version with a known bug, the guarantee must be violated in at least `least` repeats. */
export function realBug(repeats, { least, more = () => ({}) }) {
  return (out) => {
    const figures = { shows: 'real-bug', ...outcomes(repeats(out), more) }
    return { figures, met: figures.violated >= least }
  }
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
    medianSeconds: rounded(median(last.map(({ timings }) => (timings.startMs + timings.scriptMs) / 1000)), 2),
    seconds,
  }
}

/** Measures, over all attempts, how long a new cluster takes until every node answers. */
export function start(repeats, { nodes, medianMost }) {
  return (out) => {
    const seconds = repeats(out)
      .record.flat()
      .map(({ timings }) => timings.startMs / 1000)
    const [medianSeconds, maxSeconds] = [rounded(median(seconds), 2), rounded(Math.max(...seconds), 1)]
    const figures = { shows: 'start', nodes, starts: seconds.length, medianSeconds, maxSeconds }
    return { figures, met: medianSeconds <= medianMost }
  }
}
