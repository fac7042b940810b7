/**
 * Checks every history in Porcupine's test data with our readers, and expects the verdict that Porcupine's tests state.
 */
import { checkHistory, modelOf } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { needs } from '../../support/prerequisites.ts'
import { etcdVerdicts, PORCUPINE_DATA, porcupineFiles } from './porcupine-data.ts'

/** Returns the etcd logs except number 095, which is empty because that cluster did not start. */
function etcdLogs() {
  return porcupineFiles('jepsen').filter(({ text }) => text !== '')
}

describe('the histories in Porcupine’s test data', needs(PORCUPINE_DATA), () => {
  it('get Porcupine’s verdicts for the etcd logs: 23 are linearizable and 79 are not', () => {
    const expected = etcdVerdicts()
    const wrong: string[] = []
    const counts = { linearizable: 0, violation: 0, undecided: 0 }
    for (const { name, text } of etcdLogs()) {
      const { verdict, format } = checkHistory(text, modelOf('cas-register'))
      counts[verdict]++
      const legal = expected.get(Number(/\d+/.exec(name)?.[0]))
      if (format !== 'jepsen-log' || verdict !== (legal === true ? 'linearizable' : 'violation')) wrong.push(name)
    }
    expect(wrong).toEqual([])
    expect(counts).toEqual({ linearizable: 23, violation: 79, undecided: 0 })
  })

  it('get the verdicts that their file names state for the key-value store', () => {
    for (const { name, text } of porcupineFiles('kv')) {
      const { verdict, format } = checkHistory(text, modelOf('kv'))
      expect([name, format, verdict]).toEqual([
        name,
        'porcupine-kv',
        name.includes('ok') ? 'linearizable' : 'violation',
      ])
    }
  })
})
