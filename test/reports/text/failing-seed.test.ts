import { expect, it } from 'vitest'
import { failingText } from '../../../reports/text/campaign.ts'

it('prints the whole headline of a failing seed', () => {
  const headline =
    'A leader committed an entry of an earlier term by counting replicas, and a later leader overwrote it'
  expect(failingText({ seed: 7, verdict: 'invalid', cause: { headline } })).toBe(`seed 7  ${headline}`)
})
