import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { NotReached } from '../../../../harness/contracts/script.ts'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { runForms } from '../../../../harness/execute/guarantees/run-forms.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

const [FIRST, SECOND] = ['committed-write-survives:holders-crash', 'committed-write-survives:first-read']

it('stops at the first violation on request, and every report names the form that did not run', async () => {
  const out = temporaryFolder()
  const args = ['guarantees', FIRST, SECOND, '--system', 'raft-kv', '--set', 'bug=ack-on-leader-write', '--seed', '1']
  const { exitCode, stdout } = await ordealHere([...args, '--stop-on-violation', '--out', out])
  expect(exitCode).toBe(1)
  const files = ['guarantees.html', 'guarantees.xml'].map((name) => readFileSync(join(out, name), 'utf8'))
  for (const text of [stdout, ...files])
    expect(text.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`first-read.*stopped at the violation in ${FIRST}`))
})

it('leaves out only the forms from outside after one of them has found no leader', async () => {
  const [first, ...others] = prepareAttempts(
    [FIRST, SECOND, 'leader-crash-after-commit:small'],
    { system: 'raft-kv' },
    1,
  )
  function* script() {
    yield { do: 'sleep', ms: 1 }
    throw new NotReached('no node leads', { triesMax: 1, isHopeless: true })
  }
  const plans = [{ ...first, scenario: { ...first.scenario, script } }, ...others]
  const leftOut = []
  const options = { repeat: 1, out: temporaryFolder(), onLeftOut: (form) => leftOut.push(form) }
  const results = await Array.fromAsync(runForms(plans, options, {}))
  expect(results.map(({ attempts }) => attempts.plan.form)).toEqual(['holders-crash', 'small'])
  expect(leftOut).toEqual([
    { system: 'raft-kv', name: SECOND, reason: `needs a leader that it can steer, and ${FIRST} found none` },
  ])
  // A form that was reached has shown that the store has a leader.
  const [reached] = prepareAttempts(['committed-write-survives:forgotten-term'], { system: 'raft-kv' }, 1)
  expect(await Array.fromAsync(runForms([reached, ...plans], options, {}))).toHaveLength(4)
})
