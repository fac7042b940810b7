import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import { ROOT } from '../support/source-files.ts'
import { NAMES, suggested } from './shipped-plans.ts'

it('the shipped plans have names that no family has, and are all in the manual', () => {
  const page = readFileSync(join(ROOT, 'docs/generated/nemeses.md'), 'utf8')
  expect(FAULT_FAMILIES.filter(({ type }) => NAMES.includes(type))).toEqual([])
  expect(NAMES.filter((name) => !page.includes(`nemesis/plans/${name}.yaml`))).toEqual([])
  for (const name of NAMES) expect(suggested(name).join(' ')).toContain(`--nemesis ${name}`)
})
