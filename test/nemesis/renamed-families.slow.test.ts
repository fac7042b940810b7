/** Runs the faults of each simulated family again under another name. own-families.test.ts also covers the families of containers. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { whyNotInjected } from '../../harness/scenario/possible-families.ts'
import { BUILT_IN_FAMILIES } from '../../nemesis/index.ts'
import { faultViews } from '../../reports/fault-view.ts'
import { partitionOf } from '../../reports/suspects/partition.ts'
import { systemNamed } from '../../systems/lookup.ts'
import { ordealHere } from '../support/ordeal-command.ts'
import { familiesOf, ran, withFiles } from '../support/plan-runs.ts'

const copyOf = (type) => `
import { faultFamily } from '${new URL('../../nemesis/index.ts', import.meta.url)}'
const { group, onRealFiles, parameters, ...family } = faultFamily('${type}')
export default { ...family, type: 'mine', ...(parameters?.spread && { parameters: { spread: parameters.spread } }) }`

const clientOpsOf = ({ history }) => history.split('\n').filter((line) => !line.includes('"process":"nemesis"'))
const hitsOf = ({ record }) =>
  faultViews(record).map(({ hit, summary }) => [hit, partitionOf(summary, record)?.drops('n1', 'n2')])
const namesOf = (anomalies = []) => anomalies.map(({ name }) => name)

/** Only a run with a plan has a result for the timing of its steps. */
function outcomeOf({ verdict, effort, results }) {
  const findings = results
    .filter(({ checker }) => checker !== 'plan')
    .map((each) => [each.checker, each.verdict, namesOf(each.anomalies), namesOf(each.allowed), each.stats.overlapMs])
  return { verdict, effort, findings }
}

const simulated = BUILT_IN_FAMILIES.filter(
  (family) => whyNotInjected(family, systemNamed('raft-kv'), { settings: {} }).length === 0,
)

it.each([
  ...simulated.map(({ type, targets }) => [
    targets.includes('leader') ? `${type}:leader` : type,
    '--set bug=ack-on-leader-write --nodes 5 --time 8s --rate 30',
  ]),
  ...['pause:leader', 'kill:leader', 'clock', 'clock-jump'].map((nemesis) => [
    nemesis,
    '--system store-lease --time 30s',
  ]),
  ['pause:leader', '--system bully --time 20s'],
])('a renamed copy of %s gets the verdicts of the original with %s', async (nemesis, options) => {
  const [type] = nemesis.split(':')
  const args = [...options.split(' '), '--seed', '1']
  const original = await ran('--nemesis', nemesis, ...args)
  const plan = readFileSync(join(original.folder, 'plan.yaml'), 'utf8').replaceAll(
    new RegExp(`\\b${type}\\b`, 'g'),
    'mine',
  )
  const file = withFiles({ 'mine.ts': copyOf(type), 'plan.yaml': `families: [./mine.ts]\n${plan}` })
  const copy = await ran('--nemesis', file('plan.yaml'), ...args)
  expect(new Set(familiesOf(copy.record))).toEqual(new Set(['mine']))
  expect(clientOpsOf(copy)).toEqual(clientOpsOf(original))
  expect(outcomeOf(copy.record)).toEqual(outcomeOf(original.record))
  expect(hitsOf(copy)).toEqual(hitsOf(original))
  const checked = await ordealHere(['check', copy.folder, '--json'])
  expect(outcomeOf(JSON.parse(checked.stdout))).toEqual(outcomeOf(original.record))
})

it('a family whose steps no record holds never makes a correct lease invalid', async () => {
  const mine = withFiles({ 'mine.ts': copyOf('clock-jump') })('mine.ts')
  const { folder } = await ran('--system', 'store-lease', '--nemesis', mine, '--time', '20s', '--seed', '2')
  rmSync(join(folder, 'record.json'))
  const { results } = JSON.parse((await ordealHere(['check', folder, '--json'])).stdout)
  expect(results[0]).toMatchObject({ anomalies: [], allowed: [{ name: 'lease-ended-early' }] })
})
