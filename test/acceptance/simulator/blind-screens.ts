/**
 * Prepares a blind reading of reports. It draws 20 of raft-kv's defects, and writes the headline, What and Why of each one's
 * first failing campaign to FOLDER/screens/NN.txt. A reader who has not seen FOLDER/key.txt then names each broken rule.
 *
 *     node --conditions=ordeal-source test/acceptance/simulator/blind-screens.ts FOLDER [SEED]
 */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '../../../harness/core/random.ts'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { DEFECTS, firstFailingRun } from '../../reports/truth/failing-runs.ts'

const SCREENS = 20

const [folder, seed = '1'] = process.argv.slice(2)
assert(folder !== undefined && /^\d+$/.test(seed), 'Give a folder, and optionally a seed.')
mkdirSync(join(folder, 'screens'), { recursive: true })
const drawn = Random.stream(Number(seed), 'blind screens').shuffle(DEFECTS).slice(0, SCREENS)
const key = drawn.map(({ name, story, breaks }, i) => {
  const { record, history, name: campaign } = firstFailingRun(name)
  // Without the setting, the report reads as it would for a defect that nobody planted.
  const scenario = { ...record.scenario, settings: { ...record.scenario.settings, bug: 'none' } }
  const { headline, what, why } = diagnosisOf({ ...record, scenario }, history)
  const screen = `${headline}\n\nWhat: ${what}\n${why === undefined ? '' : `\nWhy: ${why}\n`}`
  assert(!screen.includes(name) && !screen.includes('Deliberate'), `The screen gives ${name} away.`)
  const number = String(i + 1).padStart(2, '0')
  writeFileSync(join(folder, 'screens', `${number}.txt`), screen)
  return `${number} ${campaign}\n${breaks === undefined ? '' : `   Rule: ${breaks}\n`}   Defect: ${story}\n`
})
writeFileSync(join(folder, 'key.txt'), key.join(''))
