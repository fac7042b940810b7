import { describe, expect, it } from 'vitest'
import { ROWS, rowsIn } from '../../../harness/core/option-rows.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { attemptSchema } from '../../../harness/core/results/attempt-schema.ts'
import { scenarioSchema } from '../../../harness/core/scenario.ts'
import { demandsOf } from '../../../harness/plugins/demands.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'

const names = (rows) => rows.map(({ name }) => name)

describe('the table of options', () => {
  it('names only paths that a run or an attempt stores, since a wrong path would escape the check of trust', () => {
    const inner = (schema, key) => {
      const { entries, key: keys } = schema?.wrapped ?? schema ?? {}
      return entries?.[key] ?? keys?.options.includes(key)
    }
    // A run stores weak reads as a setting.
    const schemaOf = (row) => (row.in.includes('run') && row.name !== 'weakReads' ? scenarioSchema : attemptSchema)
    const wrong = ROWS.filter((row) => row.storedAt && !row.storedAt.split('.').reduce(inner, schemaOf(row)))
    expect(names(wrong)).toEqual([])
  })

  it('says that trust is checked indirectly only where there is code for that', () => {
    const indirect = names(ROWS.filter(({ trust }) => trust === 'indirect'))
    expect(indirect).toEqual(['system', 'sameImage', 'others', 'port', 'nemesis', 'scenario', 'workload'])
  })

  it('offers directed scenarios only those fields of a run that their own code reads', () => {
    const stored = names(rowsIn('guarantees', 'guarantee()', 'scenario cell').filter(({ field }) => field))
    expect(stored).toEqual([
      'version',
      'image',
      'sameImage',
      'plugin',
      'expect',
      'recoveryTime',
      'failOnCrash',
      'known',
      'stopOnViolation',
    ])
  })

  it('lists demands in the words and the order that stored signatures cover', () => {
    const commands = { start: 's', kill: 'k', before: 'b', client: 'c' }
    const attached = {
      servers: ['localhost:1'],
      containers: ['a', 'b'],
      variables: { A: '1' },
      compose: 'c.yaml',
      ...commands,
    }
    expect(demandsOf({ attached, image: 'i', plugins: ['./p.ts'] })).toEqual([
      'execute "./p.ts"',
      ...['c', 'b', 'k', 's'].map((command) => `run the command "${command}"`),
      'start the image "i"',
      'start the compose file "c.yaml"',
      'give the compose file "A=1"',
      'use the service "a"',
      'use the service "b"',
      'use the server "localhost:1"',
    ])
  })

  it('neither stores nor replays a switch that is off, or an empty list', () => {
    const scenario = scenarioFromOptions({ stopOnViolation: false, plugin: [] }, 1)
    expect(scenario).toStrictEqual(scenarioFromOptions({}, 1))
    expect(replayCommand(scenario)).not.toMatch(/--stop-on-violation|--plugin/)
  })
})
