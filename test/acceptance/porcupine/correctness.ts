/**
 * Cases that check the verdicts and explanations of porcupine-ts against independent implementations, and against
 * histories that are legal or illegal by construction.
 */
import { scriptCase } from '../support/script-case.ts'

/**
 * DECIDED is the number of random histories on which each decider (a fast algorithm for one data type) is compared with
 * the general search. SEARCHED is the minimum number on which that search must be compared with a plain reference
 * search.
 */
const DECIDED = 1_000_000
const SEARCHED = 100_000
/** Each shipped model is checked on this many small histories and this many long ones. */
const SHIPPED = 10_000
/** At least one history must have this many concurrent operations. */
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
  // With repeated values most models are NP-hard to check, so undecided histories of that kind do not miss the target.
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
