/**
 * Compares isolation-ts with brute-force enumeration on random histories of 2 to 8 transactions, at every isolation
 * level.
 * Usage: node --conditions=ordeal-source measure-exactness.ts OBJECT HISTORIES
 */
import { LEVELS } from 'isolation-ts'
import { compareWithEnumeration } from '../../checkers/isolation-ts/compare-with-enumeration.ts'

const [object, wanted] = process.argv.slice(2)
const figures = { histories: 0, wrong: 0, weakestBroken: {} }
for (let seed = 0; figures.histories < Number(wanted); seed++) {
  try {
    const anomalies = compareWithEnumeration(seed, object)
    if (anomalies.length === 0) continue
    const level = LEVELS[anomalies.findIndex(Boolean)] ?? 'none'
    figures.weakestBroken[level] = (figures.weakestBroken[level] ?? 0) + 1
  } catch (error) {
    if (figures.wrong++ === 0) console.error(error)
  }
  if (++figures.histories % 1_000 === 0) console.error(`${object}: ${figures.histories} of ${wanted}`)
}
console.log(JSON.stringify(figures))
