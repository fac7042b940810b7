import { expect, it } from 'vitest'
import { typeErrors } from '../../support/snippets.ts'

const ROWS = `
import { DURATION, list, option, text } from './option-kinds.ts'
option(DURATION, 'help', { field: 'warmUpMs' })
option(text('command'), 'help', { field: 'after', trust: 'command' })
// @ts-expect-error Free text must state its trust.
option(text('command'), 'help', { field: 'after' })
// @ts-expect-error So must a list.
option(list('file'), 'help', { field: 'hooks' })
// @ts-expect-error A value that needs trust must say where it is stored.
option(text('file'), 'help', { trust: 'code' })
`

const NAMES = `
import type { CellDefinition, RunOptions, Scenario, Workload } from 'ordeal'
import type { GuaranteeTest } from 'ordeal/vitest'
// With a plain string, which editors cannot complete, each Extract would be never.
const system: Extract<RunOptions['system'], 'etcd'> = 'etcd'
const nemesis: Extract<CellDefinition['nemesis'], 'failover'> = 'failover'
const scenario: Extract<GuaranteeTest['scenario'], 'all'> = 'all'
const checker: Extract<Workload['checkers'][number], 'stats'> = 'stats'
declare const any: string
const options: RunOptions = { system: any, workload: any, nemesis: any, intensity: any, expect: any }
// @ts-expect-error A field from the table keeps its type.
const outage: Scenario['maxOutageMs'] = '5s'
// @ts-expect-error So does a choice.
const intensity: Scenario['intensity'] = any
// @ts-expect-error A scenario has no other fields.
type Missing = Scenario['maxOutage']
`

const FAMILIES = `
import type { FaultFamily, Verbs } from 'ordeal'
declare const [base, t]: [FaultFamily, Verbs]
// These families were valid before a family could declare its parameters.
const withData = { ...base, parameters: { gapMs: 100 } }
const withNames: FaultFamily & { parameters: string[] } = { ...base, parameters: ['gapMs'] }
const withType: FaultFamily & { parameters: { gapMs: number } } = { ...base, parameters: { gapMs: 100 } }
const older: FaultFamily[] = [withData, withNames, withType]
t.fault(withData, 'n1', { gap: '1s' })
const declaring = { ...base, parameters: { signal: { choices: ['HUP', 'INT'], help: 'The signal.' } } } satisfies FaultFamily
t.fault(declaring, 'n1', { signal: 'HUP' })
// @ts-expect-error A step must keep to the declaration.
t.fault(declaring, 'n1', { signal: 1 })
// @ts-expect-error A declaration needs its help.
const helpless: FaultFamily = { ...base, parameters: { gapMs: { min: 0, max: 1 } } }
`

it('the compiler checks rows of options and declared parameters, and still accepts any name and older families', () => {
  const snippets = [
    { file: 'harness/core/trial-rows.ts', code: ROWS },
    { file: 'names.ts', code: NAMES },
    { file: 'families.ts', code: FAMILIES },
  ]
  expect(typeErrors(snippets)).toBe('')
}, 60_000)
