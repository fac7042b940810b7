import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../harness/run-from-code.ts'

/** These options of a simulated run cover random schedules, plans that react and overlap, and both together. */
export const ORIGINS = {
  'a rotation': { nemesis: 'kill,partition' },
  'all families': { nemesis: 'all', intensity: 'harsh' },
  'a plan with triggers': {
    nemesis: [
      { when: { operation: { nth: 300, type: 'ok' } }, isolate: 'leader', as: 'old' },
      { kill: { role: 'leader', not: 'old' }, for: '1s' },
      {
        parallel: [
          { heal: 'all' },
          { 'restart-storm': 'follower', for: '1s' },
          { cut: ['one', 'one'], flap: '100ms', for: '2s' },
        ],
      },
      { when: 'new-leader', times: 'forever', after: '200ms', pause: 'it', for: '1s' },
    ],
  },
  'a plan beside a family': {
    nemesis: 'pause,[{ when: { message: append }, times: 3, after: 2s, packet: it, for: 4s }]',
  },
}

/** Numbers the faults in the order in which they appear, because overtime leaves gaps in their numbers. */
function renumbered(history) {
  const numbers = [...new Set(history.match(/"fault":\d+/g))]
  return history.replaceAll(/"fault":\d+/g, (found) => `"fault":${numbers.indexOf(found)}`)
}

/** Makes a simulated run, and then one with the plan that it wrote. Returns both histories, and the first run's record. */
export async function runAndRepeat(options, out) {
  const { nemesis: _, intensity: __, time: ___, ...others } = options
  const first = await run({ ...options, out })
  const second = await run({ ...others, nemesis: join(first.directory, 'plan.yaml'), out })
  const [history, repeated] = [first, second].map(({ directory }) =>
    renumbered(readFileSync(join(directory, 'history.jsonl'), 'utf8')),
  )
  return { history, repeated, record: first.record, again: second.record }
}
