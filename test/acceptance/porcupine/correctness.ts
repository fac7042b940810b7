/**
 * That what porcupine-ts says is right, by what shares nothing with it: deciders against search, the search against its twins, every
 * shipped model against enumeration and on histories that are legal or illegal by construction,
 * explanations of etcd's logs against both, planted errors against the tests; and that the package stands alone.
 */
import { scriptCase } from '../support/script-case.ts'

/** Random histories: of each decider, and of the search in all. */
const DECIDED = 1_000_000
const SEARCHED = 100_000
/** Of each shipped model, small ones and long ones. */
const SHIPPED = 10_000
/** Operations that are open at once. */
const WIDEST = 64
const ETCD = { legal: 23, illegal: 79 }
const EXPLAINED_MS = 1_000

export const CASES = {
  'decider-histories': scriptCase(
    'porcupine/measure-deciders.ts',
    [`${DECIDED}`],
    ({ deciders, disagreements }) => deciders > 0 && disagreements === 0,
  ),
  'search-histories': scriptCase(
    'porcupine/measure-search.ts',
    [],
    ({ compared, wrong, widest }) => wrong === 0 && compared >= SEARCHED && widest >= WIDEST,
  ),
  // Where values are repeated most objects are NP-hard; how many of those are undecided is stated.
  'shipped-histories': scriptCase(
    'porcupine/measure-shipped.ts',
    [`${SHIPPED}`],
    ({ models, wrong, undecided }) => models > 0 && wrong + undecided.once === 0,
  ),
  'etcd-explanations': scriptCase('porcupine/measure-explanations.ts', [], (figures) => {
    const { wrong, problems, asked, legal, witnesses, illegal, shortest, cores, msMost } = figures
    const isRight = wrong.length + problems.length + asked.unsure === 0
    const isAll = legal === ETCD.legal && witnesses === legal && illegal === ETCD.illegal
    return isRight && isAll && shortest === illegal && cores === illegal && msMost <= EXPLAINED_MS
  }),
}
