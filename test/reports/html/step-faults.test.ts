import { expect, it } from 'vitest'
import { stepLog } from '../../../reports/html/script/step-logs.ts'

it.each([
  [{ n1: ['n2'], n2: ['n1', 'n3'], n3: ['n2'] }, 'cut off n2 from n1 and n3'],
  [{ n1: ['n2'] }, 'dropped the packets from n2 to n1'],
])('the lines of a step say whom the grudge %j cut off', (detail, text) => {
  const value = { phase: 'applied', target: 'script', nodes: Object.keys(detail), detail }
  const history = { ops: () => [{ process: 'nemesis', type: 'info', f: 'partition', time: 1, value }] }
  expect(stepLog('Step 1', { fromNs: 0, toNs: 2, lines: [] }, { nodes: 3 }, history).text).toContain(text)
})
