/**
 * Compares each decider with the general search on random histories that meet its preconditions, and replays each legal
 * order. Prints one line of JSON.
 * Usage: node --conditions=ordeal-source measure-deciders.ts [HISTORIES_PER_DECIDER]
 */
import { DECIDERS, deciderDisagreement } from '../../checkers/support/decider-battery.ts'

const histories = Number(process.argv[2] ?? 1_000_000)
const started = performance.now()
const rows = DECIDERS.map((decider) => {
  const tally = { linearizable: 0, violation: 0, declined: 0, crashed: 0, unsearched: 0 }
  const disagreement = deciderDisagreement(decider, decider.decide, histories, tally)
  return { decider: decider.name, ...tally, ...(disagreement === undefined ? {} : { disagreement }) }
})
console.log(
  JSON.stringify({
    histories,
    deciders: rows.length,
    disagreements: rows.filter(({ disagreement }) => disagreement !== undefined).length,
    seconds: Math.round((performance.now() - started) / 1000),
    rows,
  }),
)
