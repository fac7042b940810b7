/**
 * Compares what blind searches find with this build and with release 0.8.0. Each search is a case of its own, so an interrupted
 * benchmark resumes. RATIS names the definition of a store on Apache Ratis 3.2.1.
 */
import { rounded } from '../../bench/numbers.ts'
import { ROOT } from '../support/ordeal.ts'
import { RESULTS, readSuite } from '../support/results.ts'
import { bugsAmong } from './bugs.ts'
import { releaseIn, search } from './search.ts'

const SUBJECTS = ['etcd-3.5.12', 'etcd-3.6.0', 'rabbitmq-4.0.5', 'rabbitmq-4.2.5', 'kafka-3.9.1', 'ratis']
const BUILDS = { release: releaseIn, now: () => ROOT }

function argumentsOf(subject) {
  const [system, version] = subject.split('-')
  if (version !== undefined) return ['--system', system, '--version', version]
  if (!process.env.RATIS) throw new Error('set RATIS to the definition of a store on Ratis')
  return ['--system', process.env.RATIS]
}

const searchCase = (build, subject) => (out) => {
  const figures = search(BUILDS[build](out), argumentsOf(subject), out)
  return { figures, met: figures.concluded > 0, keepsFiles: figures.findings.length > 0 }
}

function storedSearch(build, subject) {
  const result = readSuite(RESULTS, 'search-speed').find((each) => each.case === `search-${build}-${subject}`)
  if (!result?.met) throw new Error(`search-${build}-${subject} has no result yet`)
  return result
}

/** A bug counts once in each release that has it. */
function bugsFound() {
  const countsOf = (build) => {
    const all = SUBJECTS.map((subject) => bugsAmong(build, subject, storedSearch(build, subject).findings))
    const bugs = all.flatMap((each) => each.bugs)
    const withoutFilePoints = bugs.filter(({ by }) => by.some((kind) => kind !== 'file-points')).length
    const [wrong, untraced] = [all.flatMap((each) => each.wrong), all.flatMap((each) => each.untraced)]
    return { count: bugs.length, withoutFilePoints, bugs, wrong, untraced }
  }
  const [release, now] = [countsOf('release'), countsOf('now')]
  const isTrusted = now.wrong.length === 0 && now.untraced.length === 0
  return { figures: { release, now }, met: now.count >= 2 * release.count && isTrusted }
}

const faultRate = (system) => () => {
  const subjects = SUBJECTS.filter((subject) => subject.startsWith(system))
  const meanOf = (build) =>
    subjects.reduce((mean, subject) => mean + storedSearch(build, subject).faultsAnHour / subjects.length, 0)
  const [release, now] = [meanOf('release'), meanOf('now')]
  return { figures: { release, now, ratio: rounded(now / release, 1) }, met: now >= 3 * release }
}

export const CASES = {
  ...Object.fromEntries(
    Object.keys(BUILDS).flatMap((build) =>
      SUBJECTS.map((subject) => [`search-${build}-${subject}`, searchCase(build, subject)]),
    ),
  ),
  'search-bugs': bugsFound,
  'search-faults-etcd': faultRate('etcd'),
  'search-faults-rabbitmq': faultRate('rabbitmq'),
}
