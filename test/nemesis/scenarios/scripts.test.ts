/**
 * Tests which commands the scripts of directed scenarios issue, in which order, and that they stop if their situation
 * is not reached. The cluster is a fake, so these tests cannot show that the commands force the situation on a real
 * one.
 */
import { describe, expect, it } from 'vitest'
import type { DirectedScenario, ScriptCommand } from '../../../harness/contracts/script.ts'
import { SCENARIOS } from '../../../systems/scenarios.ts'
import { type Performance, perform, type Twist } from '../../support/puppet-cluster.ts'

/** Matches the write that a script is testing. */
const isTheWrite = (command: ScriptCommand | undefined) =>
  command?.do === 'begin' && command.request.f === 'write' && command.request.value === 2

/**
 * Makes the tested write end as `info`, as expected by the scenarios in which it reaches only a minority of the nodes.
 */
const unacknowledged: Twist = (command, commands) => {
  if (command.do !== 'await') return undefined
  const begun = commands[command.operation]
  const isWrite = begun?.do === 'begin' && begun.request.f === 'write' && begun.request.value !== 1
  return isWrite ? { completion: { type: 'info', value: null, error: { code: 'NO_ANSWER', message: '' } } } : undefined
}

function scenario(name: string): DirectedScenario {
  const found = SCENARIOS.find((each) => each.name === name)
  if (found === undefined) throw new Error(`there is no scenario ${name}`)
  return found
}

function runScript(name: string, form: string, twist?: Twist): Performance {
  const { forms, script } = scenario(name)
  const count = forms.find((each) => each.name === form)?.nodes ?? 0
  const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  return perform(script, nodes, form, twist)
}

const order = ({ commands }: Performance, ...wanted: ((command: ScriptCommand) => boolean)[]) => {
  const places = wanted.map((matches) => commands.findIndex(matches))
  expect(places).not.toContain(-1)
  expect(places).toEqual([...places].sort((a, b) => a - b))
}

const killOf = (node: string) => (command: ScriptCommand) => command.do === 'kill' && command.nodes.includes(node)
const ruleThat = (action: string) => (command: ScriptCommand) =>
  command.do === 'rules' && command.rules.some((rule) => rule.action.do === action)

describe('leader-crash-after-commit', () => {
  const NAME = 'leader-crash-after-commit'

  it('hides the commit index from all followers before it writes, and kills the leader right after the answer', () => {
    const attempt = runScript(NAME, 'small')
    order(attempt, ruleThat('drop'), isTheWrite, killOf('n1'))
    const drop = attempt.commands.find(ruleThat('drop'))
    expect(drop).toMatchObject({ rules: [{ from: ['n1'], when: { commitAtLeast: 17 }, action: { do: 'drop' } }] })
    expect(attempt).toMatchObject({ roles: { L: 'n1', F1: 'n2', F2: 'n3', W: 'n2' }, numbers: { T: 3, i: 17 } })
  })

  it('is not reached when the write is not acknowledged', () => {
    expect(runScript(NAME, 'small', unacknowledged).notReached).toMatch(/ended info/)
  })

  it('sends its only linearizable read to the new leader', () => {
    for (const form of ['small', 'full', 'packets']) {
      const { commands, operations, roles } = runScript(NAME, form)
      const read = commands[operations['read'] ?? -1]
      expect(read).toMatchObject({ do: 'begin', node: roles['W'], request: { f: 'read' } })
      expect(commands.filter((command) => command.do === 'begin' && command.request.f === 'read')).toEqual([read])
    }
  })

  it('lets a node without the entry campaign first in the full form, until two voters have rejected it', () => {
    const attempt = runScript(NAME, 'full')
    const mayStand =
      (...names: string[]) =>
      (command: ScriptCommand) =>
        command.do === 'rules' &&
        command.rules.some(
          ({ types, from }) =>
            types?.includes('vote') === true && names.every((name) => from?.includes(name) === false),
        )
    const refused = (command: ScriptCommand) =>
      command.do === 'wait-for' &&
      command.condition.is === 'messages' &&
      command.condition.all.every(({ reject }) => reject)
    order(attempt, killOf('n1'), mayStand('n4'), refused, mayStand('n2', 'n3'))
    expect(attempt.roles['W']).toBe('n2')
    const notRefused = runScript(NAME, 'full', (command) =>
      refused(command) ? ({ met: undefined } as never) : undefined,
    )
    expect(notRefused.roles['W']).toBe('n4') // If no voter rejects n4, it gets the role of the new leader, W.
    const isLate = (command: ScriptCommand) => command.do === 'wait-for' && command.condition.is === 'messages'
    expect(
      runScript(NAME, 'full', (command) => (isLate(command) ? ({ met: undefined } as never) : undefined)).notReached,
    ).toMatch(/ms in vain for/)
  })

  it('pauses the followers before the write in the packets form, and cuts them off before it resumes them', () => {
    const { commands } = runScript(NAME, 'packets')
    const asked = commands.flatMap((command): readonly unknown[] => {
      if (command.do === 'pause' || command.do === 'resume') return [`${command.do} ${command.nodes.join(' ')}`]
      if (command.do === 'cut') return [command.grudge]
      return isTheWrite(command) ? ['the write'] : []
    })
    expect(asked).toEqual(['pause n2 n3', 'the write', { n2: ['n1'], n3: ['n1'] }, 'resume n2 n3'])
  })

  it('keeps the message rules after the leader dies, because its messages may still be in flight', () => {
    for (const form of ['small', 'full']) {
      const { commands } = runScript(NAME, form)
      const inForce = commands
        .slice(commands.findIndex(killOf('n1')))
        .flatMap((c) => (c.do === 'rules' ? [c.rules] : []))
      const drop = { from: ['n1'], when: { commitAtLeast: 17 }, action: { do: 'drop' } }
      for (const rules of inForce) expect(rules[0]).toEqual(drop)
    }
  })
})

describe('acknowledged-record-survives', () => {
  const NAME = 'acknowledged-record-survives'
  const isTheRecord = (command: ScriptCommand) =>
    command.do === 'begin' && command.request.f === 'send' && command.request.value === 2
  const withoutFiles: Twist = (command) => (command.do === 'copy-logs' ? { logs: [] } : undefined)

  it('pauses the followers before the send, and cuts them off before it resumes them', () => {
    const { commands, roles } = runScript(NAME, 'packets', withoutFiles)
    const asked = commands.flatMap((command): readonly unknown[] => {
      if (command.do === 'pause' || command.do === 'resume') return [`${command.do} ${command.nodes.join(' ')}`]
      if (command.do === 'cut') return [command.grudge]
      if (command.do === 'kill') return [`kill ${command.nodes.join(' ')}`]
      return isTheRecord(command) ? ['the record'] : []
    })
    expect(asked).toEqual(['pause n2 n3', 'the record', { n2: ['n1'], n3: ['n1'] }, 'resume n2 n3', 'kill n1'])
    expect(roles).toEqual({ L: 'n1', F1: 'n2', F2: 'n3', W: 'n2' })
  })

  it('is not reached if the record is not acknowledged, or no other node becomes leader', () => {
    const isLeader = (command: ScriptCommand | undefined) => command?.do === 'begin' && command.request.f === 'leader'
    const unanswered: Twist = (command, commands) =>
      command.do === 'await' && isTheRecord(commands[command.operation] as ScriptCommand)
        ? { completion: { type: 'info', value: 2 } }
        : undefined
    const sameLeader: Twist = (command, commands) => {
      if (command.do === 'sleep') return { timeNs: 1e9 * commands.length }
      if (command.do !== 'await' || !isLeader(commands[command.operation])) return withoutFiles(command, commands)
      return { completion: { type: 'ok', value: [1, 0] } }
    }
    expect(runScript(NAME, 'packets', unanswered).notReached).toMatch(/did not acknowledge the record: info/)
    expect(runScript(NAME, 'packets', sameLeader).notReached).toMatch(/a leader among n2, n3/)
  })
})

describe('deposed-leader-rejoins', () => {
  const NAME = 'deposed-leader-rejoins'
  /** Makes each consume return `messages` messages, or by default as many as it requests. */
  const delivering =
    (messages?: number): Twist =>
    (command, commands) => {
      const begun = command.do === 'await' ? commands[command.operation] : undefined
      if (begun?.do !== 'begin' || begun.request.f !== 'consume') return undefined
      const { take } = begun.request.value as { readonly take: number }
      const deliveries = Array.from({ length: messages ?? take }, (_, i) => [i + 1, 0, 1, 1])
      return { completion: { type: 'ok', value: { deliveries, ended: 'taken' } } }
    }

  it('kills the followers after all messages are consumed, and then kills the leader while publishes are waiting', () => {
    const { commands, operations } = runScript(NAME, 'kills', delivering())
    const first = operations['alone-1'] ?? -1
    const place = (matches: (command: ScriptCommand) => boolean) => commands.findIndex(matches)
    const places = [
      place((command) => command.do === 'await' && command.operation === operations['applied']),
      place(killOf('n2')),
      first,
      place(killOf('n1')),
      place((command) => command.do === 'await' && command.operation === first),
      place((command) => command.do === 'start' && command.nodes.includes('n2')),
      place((command) => command.do === 'start' && command.nodes.includes('n1')),
      operations['read'],
    ]
    expect(places).not.toContain(-1)
    expect(places).toEqual([...places].sort((a = 0, b = 0) => a - b))
    expect(commands[first]).toMatchObject({ do: 'begin', node: 'n1', request: { f: 'publish' } })
  })

  it('publishes each message once', () => {
    const sent = runScript(NAME, 'kills', delivering()).commands.flatMap((command) =>
      command.do === 'begin' && command.request.f === 'publish' ? [command.request.value] : [],
    )
    expect(new Set(sent).size).toBe(sent.length)
  })

  it('notes that the deposed leader did not catch up, and continues', () => {
    const behind: Twist = (command, commands) =>
      command.do === 'wait-for' && command.condition.is === 'caught-up'
        ? ({ met: undefined } as never)
        : delivering()(command, commands)
    expect(runScript(NAME, 'kills', behind)).toMatchObject({ numbers: { 'caught up': 0 } })
    expect(runScript(NAME, 'kills', behind).notReached).toBeUndefined()
    expect(runScript(NAME, 'kills', delivering())).toMatchObject({ numbers: { 'caught up': 1 } })
  })

  it('is not reached if the messages published before the faults are not delivered', () => {
    expect(runScript(NAME, 'kills', delivering(3)).notReached).toMatch(/delivered 3 messages/)
  })
})

describe.each(['minority-write-rolled-back', 'minority-write-committed-later'])('%s', (name) => {
  const forms = scenario(name).forms.map((form) => form.name)

  it('kills the leader after the write ended unacknowledged', () => {
    for (const form of forms) {
      const attempt = runScript(name, form, unacknowledged)
      expect(attempt.notReached).toBeUndefined()
      order(attempt, isTheWrite, killOf('n1'))
      expect(attempt.moments.indexOf('write ended')).toBeLessThan(attempt.moments.indexOf('killed L'))
    }
  })

  it('keeps withholding the entry after the leader dies, because its messages may still be in flight', () => {
    for (const form of forms.filter((each) => each !== 'packets')) {
      const { commands, roles } = runScript(name, form, unacknowledged)
      const next = commands.slice(commands.findIndex(killOf('n1'))).find((command) => command.do === 'rules')
      const [from, to] = [[roles['L']], [roles['A'], roles['B'], roles['C']]]
      const when = { termAtMost: 3 }
      expect(next?.rules).toContainEqual({ from, to, types: ['append'], when, action: { do: 'cut', afterIndex: 16 } })
    }
  })

  it('continues if the write is unexpectedly acknowledged, so that the facts can report it', () => {
    for (const form of forms) {
      const attempt = runScript(name, form)
      expect(attempt.notReached).toBeUndefined()
      expect(Object.keys(attempt.operations)).toContain('read')
    }
  })

  it('is not reached if no new leader is elected', () => {
    const nobody: Twist = (command, commands) => {
      const lateWait = command.do === 'wait-for' && commands.some(({ do: what }) => what === 'kill')
      return lateWait ? ({ met: undefined } as never) : unacknowledged(command, commands)
    }
    for (const form of forms) expect(runScript(name, form, nobody).notReached).toMatch(/ms in vain for/)
  })
})

describe('Figure 8', () => {
  it.each(['old-term-entry-overwritten', 'old-term-entry-committed-indirectly'])(
    '%s kills the servers S1, S5 and then S1 again',
    (name) => {
      const attempt = runScript(name, scenario(name).forms[0]?.name ?? '', unacknowledged)
      expect(attempt.notReached).toBeUndefined()
      expect(attempt.roles).toMatchObject({ S1: 'n1', S2: 'n2', S3: 'n3', S4: 'n4', S5: 'n5' })
      expect(attempt.commands.flatMap((command) => (command.do === 'kill' ? command.nodes : []))).toEqual([
        'n1',
        'n5',
        'n1',
      ])
    },
  )

  it('in step (c), lets servers S2 and S3 receive the old entry but no entry of the new term', () => {
    const { commands } = runScript('old-term-entry-overwritten', 'figure-8d', unacknowledged)
    const rules = commands.flatMap((command) => (command.do === 'rules' ? [command.rules] : []))[2]
    expect(rules).toContainEqual({
      from: ['n1'],
      to: ['n2', 'n3'],
      types: ['append'],
      action: { do: 'cut', afterIndex: 17 },
    })
    expect(rules).toContainEqual({
      from: ['n1'],
      to: ['n4', 'n5'],
      types: ['append'],
      action: { do: 'cut', afterIndex: 16 },
    })
  })
})

describe('Figure 8 (d)', () => {
  it('keeps the rules that filter the messages of server S1, which may still be in flight after it dies', () => {
    const { commands } = runScript('old-term-entry-overwritten', 'figure-8d', unacknowledged)
    const kept = (command: ScriptCommand) =>
      command.do === 'rules' ? command.rules.filter(({ when }) => when?.termAtMost !== undefined) : []
    const last = commands.flatMap((command) => (command.do === 'rules' ? [kept(command)] : [])).at(-1)
    expect(last?.map(({ from, to, action }) => [from, to, action])).toEqual([
      [['n1'], ['n4', 'n5'], { do: 'cut', afterIndex: 16 }],
      [['n1'], ['n2', 'n3'], { do: 'cut', afterIndex: 17 }],
    ])
  })
})

describe('every script', () => {
  it('ends as not reached, rather than violated, if a fault is not confirmed', () => {
    const impugned: Twist = (command, commands) =>
      ['kill', 'pause', 'cut', 'rules'].includes(command.do)
        ? { impugned: 'measured otherwise' }
        : unacknowledged(command, commands)
    for (const { script, forms } of SCENARIOS.filter(({ upstream }) => upstream === undefined))
      for (const { name, nodes } of forms.filter(({ by }) => by === 'messages' || by === 'packets'))
        expect(
          perform(
            script,
            Array.from({ length: nodes }, (_, i) => `n${i + 1}`),
            name,
            impugned,
          ).notReached,
        ).toMatch(/did not confirm/)
  })
})
