/**
 * Compares the search of porcupine-ts with a plain search, and on small histories with brute force. The random
 * histories include crashed operations and false results. Verdicts and shortest illegal prefixes must agree, and legal
 * orders must replay. Prints one line of JSON.
 * Usage: node --conditions=ordeal-source measure-search.ts [HISTORIES_PER_OBJECT [SMALL_HISTORIES]]
 */
import * as porcupine from 'porcupine-ts'
import { Random } from '../../../harness/core/random.ts'
import { isLinearizableByBruteForce } from '../../checkers/support/brute-force.ts'
import { objectHistory } from '../../checkers/support/object-histories.ts'
import { disagreement, OBJECTS } from '../../checkers/support/search-battery.ts'

const [histories, small] = [process.argv[2] ?? 17_000, process.argv[3] ?? 3_000].map(Number)
/** The seed differs from that of the unit tests, so that other histories are covered. */
const SEED = 2
/**
 * The search must decide within STEPS steps every history that the plain reference search decides. On a legal history
 * it may try many wrong orders first, so it then gets a second try with STEPS_AGAIN.
 */
const STEPS = 200_000
const STEPS_AGAIN = 5_000_000
const started = performance.now()

function against(object) {
  const tally = { linearizable: 0, violation: 0, undecided: 0, crashed: 0, wide: 0, widest: 0 }
  const wrong = disagreement(porcupine, object, SEED, histories, tally, STEPS, STEPS_AGAIN)
  return { object: object.model.name, histories, ...tally, ...(wrong === undefined ? {} : { wrong }) }
}

function againstBruteForce(object) {
  const random = Random.stream(SEED, `brute force ${object.model.name}`)
  const row = { object: object.model.name, histories: small, linearizable: 0, violation: 0 }
  for (let i = 0; i < small; i++) {
    const rates = { crashRate: random.pick([0, 0.1, 0.3]), lieRate: random.pick([0, 0.2]) }
    const shape = { operations: random.integer(1, 6), clients: random.integer(1, 4), values: 3, ...rates }
    const history = objectHistory(random, object, shape)
    const expected = isLinearizableByBruteForce(object.model, history) ? 'linearizable' : 'violation'
    const { type } = porcupine.checkOperations(object.model, history, { decide: false })
    row[expected]++
    if (type !== expected) return { ...row, wrong: `${i}: ${type}, not ${expected}: ${JSON.stringify(history)}` }
  }
  return row
}

const plain = OBJECTS.map(against)
const bruteForce = OBJECTS.map(againstBruteForce)
const all = [...plain, ...bruteForce]
console.log(
  JSON.stringify({
    histories: all.reduce((sum, row) => sum + row.histories, 0),
    compared: all.reduce((sum, { linearizable, violation }) => sum + linearizable + violation, 0),
    wrong: all.filter(({ wrong }) => wrong !== undefined).length,
    widest: Math.max(...plain.map(({ widest }) => widest)),
    seconds: Math.round((performance.now() - started) / 1000),
    plain,
    bruteForce,
  }),
)
