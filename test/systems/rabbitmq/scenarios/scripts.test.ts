/** Tests the order of the steps in the scripts on quorum queues. The cluster is a fake, whose files show what a script waits for. */
import { describe, expect, it } from 'vitest'
import type { ScriptCommand } from '../../../../harness/contracts/script.ts'
import { SCENARIOS } from '../../../../systems/scenarios.ts'
import { perform, type Twist } from '../../../support/puppet-cluster.ts'
import { memberLog } from '../../../support/raft-evidence.ts'

const FORMS = SCENARIOS.filter(({ systems }) => systems?.includes('rabbitmq')).flatMap(({ name, script, forms }) =>
  forms.map((form) => ({ title: `${name}:${form.name}`, script, form: form.name })),
)

function run(title: string, twist?: Twist) {
  const { script, form } = FORMS.find((each) => each.title === title)
  return perform(script, ['n1', 'n2', 'n3'], form, twist)
}

/** Returns the faults, the publishes and the copies of the logs, in order. */
function stepsOf(commands: readonly ScriptCommand[]): readonly string[] {
  return commands.flatMap((command) => {
    if (command.do === 'kill' || command.do === 'start') return `${command.do} ${command.nodes.join(' ')}`
    if (command.do === 'cut') return Object.keys(command.grudge).length === 0 ? 'heal' : 'cut'
    if (command.do === 'copy-logs') return `copy ${command.name}`
    if (command.do !== 'begin' || command.request.f !== 'publish') return []
    return `publish ${command.request.value}${command.client === undefined ? '' : ' on the channel'}`
  })
}

describe('the scripts on quorum queues', () => {
  const unregistered: Twist = (command, commands) => ({
    timeNs: commands.length * 1e9,
    ...(command.do === 'copy-logs' && {
      logs: command.nodes.map((node) => memberLog(node, node === 'n3' ? 'E1:1' : 'Ia E1:1')),
    }),
  })

  it.each(FORMS.map(({ title }) => title).filter((title) => title !== 'young-queue-killed:at-once'))(
    '%s kills nothing while one member is not in names.dets',
    (title) => {
      const { commands, notReached } = run(title, unregistered)
      expect(notReached).toMatch(/every member in names\.dets/)
      expect(commands.filter((command) => command.do === 'kill')).toEqual([])
    },
  )

  it('confirmed-message-survives stops consuming once it has its message, even if that came alone', () => {
    const results = [[1], [2]]
    const isConsume = (command) => command?.request?.f === 'consume'
    const { commands } = run('confirmed-message-survives:packets', (command, all) => {
      if (command.do !== 'await' || !isConsume(all[command.operation])) return { timeNs: all.length * 1e9 }
      const deliveries = (results.shift() ?? []).map((message) => [message, 0, 1, 1])
      return { timeNs: all.length * 1e9, completion: { type: 'ok', value: { deliveries } } }
    })
    expect(commands.filter(isConsume)).toHaveLength(2)
  })

  it('young-queue-killed differs from its control only in the wait for names.dets', () => {
    const [atOnce, control] = ['at-once', 'control'].map((form) => stepsOf(run(`young-queue-killed:${form}`).commands))
    expect(atOnce.slice(4)).toEqual(['publish 5', 'kill n1 n2 n3', 'copy killed all', 'start n1 n2 n3'])
    expect(control).toEqual(atOnce.toSpliced(5, 0, 'copy registered'))
  })

  it.each([
    ['overwritten:leader-killed', ['kill n1', 'copy elected', 'publish 3', 'copy new leader', 'heal']],
    ['overwritten:leader-lives', ['copy elected', 'publish 3', 'copy new leader', 'heal']],
    ['committed-later:leader-returns', ['kill n1 n3', 'heal', 'start n1', 'copy elected']],
  ])('unconfirmed-message-%s sends its message after the cut, on a channel that was in use before', (form, rest) => {
    const before = ['copy registered', 'publish 1 on the channel', 'copy before', 'cut', 'publish 2 on the channel']
    const steps = stepsOf(run(`unconfirmed-message-${form}`).commands)
    expect(steps).toEqual([...before, 'copy appended', 'copy appended', ...rest])
  })
})
