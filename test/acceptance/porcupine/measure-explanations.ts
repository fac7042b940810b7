/**
 * Verifies the explanations of porcupine-ts on Porcupine's etcd logs with independent checkers. For a legal log, the
 * reported order must replay. For an illegal log, the reported prefix must be the shortest illegal one. The reported
 * core must be illegal, and must become legal after any further reduction step. Prints one line of JSON.
 * Usage: node --conditions=ordeal-source measure-explanations.ts [RUNS]
 */

import { checkOperations, explainViolation, modelOf, replayProblem } from 'porcupine-ts'
import { justInTime } from '../../../checkers/linearizability/just-in-time.ts'
import { readEvents } from '../../../checkers/porcupine-ts/src/formats/index.ts'
import { readOperations } from '../../../checkers/porcupine-ts/src/history/read-operations.ts'
import { median } from '../../bench/numbers.ts'
import { etcdVerdicts, porcupineFiles } from '../../checkers/porcupine-ts/porcupine-data.ts'
import { coreProblem } from '../../checkers/support/core-problem.ts'
import { before, through } from '../../checkers/support/search-battery.ts'
import { wingGongLowe } from '../../checkers/support/wing-gong-lowe.ts'

const RECHECK_STEPS = 2_000_000
const runs = Number(process.argv[2] ?? 3)

/**
 * Counts the calls of `isLegal` by the method that confirmed the answer: a replay of the order, the plain search, or
 * just-in-time linearization. `unsure` counts the calls that no method could answer.
 */
const asked = { replayed: 0, plain: 0, justInTime: 0, unsure: 0 }

/**
 * Returns true if the search finds an order that replays, false if an independent checker finds no order, and otherwise
 * undefined.
 */
function isLegal(model, operations) {
  const outcome = checkOperations(model, operations)
  if (outcome.type === 'linearizable' && replayProblem(model, operations, outcome.order) === undefined) {
    asked.replayed++
    return true
  }
  if (wingGongLowe(model, operations, String, RECHECK_STEPS).isLinearizable === false) asked.plain++
  else if (justInTime(model, operations, RECHECK_STEPS).type === 'no-order') asked.justInTime++
  else {
    asked.unsure++
    return undefined
  }
  return false
}

/**
 * Verifies the explanation of one violation. The reported time covers only the explanation, and is the best of the
 * runs.
 */
function explained(name, model, operations, outcome) {
  const end = operations[outcome.failed].return
  const isShortest =
    isLegal(model, before(operations, end)) === true && isLegal(model, through(operations, end)) === false
  let [ms, explanation] = [Number.POSITIVE_INFINITY]
  for (let run = 0; run < runs; run++) {
    const started = performance.now()
    explanation = explainViolation(model, operations, outcome)
    ms = Math.min(ms, performance.now() - started)
  }
  const problem = coreProblem(model, operations, outcome.failed, explanation, (left) => isLegal(model, left))
  const { core, isMinimal } = explanation
  return {
    name,
    isShortest,
    problem: problem ?? (isMinimal ? undefined : 'it may not be minimal'),
    core: core.length,
    ms,
  }
}

const verdicts = etcdVerdicts()
const wrong = []
const legal = []
const illegal = []
for (const { name, text } of porcupineFiles('jepsen')) {
  if (text === '') continue // Log 095 is empty, because its cluster did not start.
  const { model, operations } = readOperations(readEvents(text, 'jepsen-log'), modelOf('cas-register'))
  const outcome = checkOperations(model, operations)
  if ((outcome.type === 'linearizable') !== verdicts.get(Number(/\d+/.exec(name)[0]))) wrong.push(name)
  if (outcome.type === 'linearizable') legal.push({ name, problem: replayProblem(model, operations, outcome.order) })
  if (outcome.type === 'violation') illegal.push(explained(name, model, operations, outcome))
}
const sizes = illegal.map(({ core }) => core).sort((a, b) => a - b)
const slowest = illegal.reduce((most, each) => (each.ms > most.ms ? each : most))
console.log(
  JSON.stringify({
    timed: `best of ${runs}`,
    wrong,
    legal: legal.length,
    witnesses: legal.filter(({ problem }) => problem === undefined).length,
    illegal: illegal.length,
    shortest: illegal.filter(({ isShortest }) => isShortest).length,
    cores: illegal.filter(({ problem }) => problem === undefined).length,
    problems: [...legal, ...illegal]
      .filter(({ problem }) => problem !== undefined)
      .map(({ name, problem }) => `${name}: ${problem}`),
    core: { least: sizes[0], median: median(sizes), most: sizes.at(-1) },
    msMost: Number(slowest.ms.toFixed(1)),
    slowest: slowest.name,
    asked,
  }),
)
