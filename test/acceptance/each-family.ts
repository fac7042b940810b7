/** Runs each fault family alone on each kind of cluster for which the generated table says yes. Each kind is one case. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { familiesOn, KINDS } from '../support/cluster-table.ts'
import { problemOf } from '../support/fault-cells/cells.ts'

function eachFamilyOn(kind) {
  return async (out) => {
    const [families, problems] = [familiesOn(kind), {}]
    for (const family of families) {
      const folder = join(out, family)
      mkdirSync(folder)
      const problem = await problemOf(kind, family, folder)
      console.error(`${family} on ${kind}: ${problem ?? 'works'}`)
      if (problem !== undefined) problems[family] = problem
    }
    return { figures: { families: families.length, problems }, met: Object.keys(problems).length === 0 }
  }
}

export const CASES = Object.fromEntries(
  KINDS.map((kind) => [`each-family-${kind.replace(' ', '-')}`, eachFamilyOn(kind)]),
)
