/** Defines the checks (facts) of black-box scenarios. Each script step names its checks, and records the operations that they judge. */
import {
  acknowledged,
  type NotedOperation,
  named,
  operationOf,
  seenBy,
} from '../../../checkers/raft/facts/client-facts.ts'
import { areFresh, areWhole, shown } from '../../../checkers/raft/facts/read-facts.ts'
import {
  fact,
  inLog,
  proved,
  type Ruling,
  refuted,
  unknown,
  witnessed,
} from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact, FactKind } from '../../../harness/core/fact.ts'
import { type FoundValue, holdersOf } from '../../../harness/core/found-value.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logsAgree } from './logs-agree.ts'
import { LATER, NEW, OLD } from './markers.ts'

/** The input of one check: its client operations (`own`), the time of its script step, and the values found in the nodes' files then. */
type Given = {
  readonly notes: ScriptNotes
  readonly history: History
  readonly own: readonly NotedOperation[]
  readonly write: NotedOperation
  readonly timeNs: number
  readonly found: readonly FoundValue[]
}

type Rule = readonly [kind: FactKind, judge: (given: Given) => Ruling]

const fresh = ({ history, own }: Given): Ruling => withSymptom('stale', areFresh(history, own))
/** These reads follow a later commit. If one misses the write, the closing reads decide whether that is lost or the read was stale. */
const survives = ({ history, own }: Given): Ruling => withSymptom('old-value', areFresh(history, own))
const whole = ({ history, own }: Given): Ruling => areWhole(history, own)

const RULES = {
  'leader-confirmed': [
    'reached',
    ({ notes, own }) =>
      succeeded(own, `a write was committed while measured cuts let only ${notes.roles['L']} win an election`),
  ],
  'write-acknowledged': ['reached', ({ notes, history }) => acknowledged(notes, history, 'write')],
  'later-write-acknowledged': ['reached', ({ own }) => succeeded(own, 'the later write was acknowledged')],
  'only-minority-holds': ['reached', onlyMinorityHolds],
  'write-committed-later': ['reached', showsWrite],
  'write-survives-leader': ['held', survives],
  'write-survives-restart': ['held', survives],
  'earlier-value-survives': ['held', survives],
  'write-survives-power-loss': ['held', survives],
  'write-survives-older-log': ['held', survives],
  'first-read-has-write': ['held', fresh],
  'deposed-leader-is-silent': ['held', fresh],
  'state-is-restored': ['held', survives],
  'removal-is-restored': ['held', whole],
  'appends-apply-once': ['held', whole],
  'write-not-acknowledged': ['held', notAcknowledged],
  'write-is-invisible': ['held', isInvisible],
  'write-stays-rolled-back': ['held', staysRolledBack],
  'later-write-survives': ['held', survives],
  'leaders-agree': ['held', leadersAgree],
  'answer-is-true': ['held', answerIsTrue],
  'failure-is-final': ['held', failureIsFinal],
  'write-stays-committed': ['held', (given) => withSymptom('old-value', showsWrite(given))],
  'write-survives-longer-log': ['held', survives],
  'tail-is-replaced': ['held', survives],
  'write-survives-late-append': ['held', survives],
  'write-survives-old-leader': ['held', survives],
  'write-survives-late-reply': ['held', survives],
  'write-survives-second-candidate': ['held', survives],
  'write-survives-voter-restart': ['held', survives],
  'write-survives-late-vote': ['held', survives],
  'write-applies-once': ['held', appliesOnce],
  'old-entry-is-not-committed': ['held', staysOnceShown],
} satisfies Record<string, Rule>

export type FactName = keyof typeof RULES

export function outsideFacts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history } = evidence
  const write = operationOf(notes, history, 'write')
  if (write === undefined) return [fact('reached', 'write-sent', unknown('the history lacks the noted write'))]
  const stated = notes.moments.flatMap(({ timeNs, scene }) =>
    (scene?.facts ?? []).map((name) => {
      const [kind, judge]: Rule = RULES[name as FactName] ?? [
        'reached',
        () => unknown('this release does not know the fact'),
      ]
      const own = notedFor(name, notes, history)
      return fact(kind, name, judge({ notes, history, own, write, timeNs, found: scene?.found ?? [] }))
    }),
  )
  return [...stated, ...logsAgree(notes, evidence)]
}

function notedFor(name: string, notes: ScriptNotes, history: History): readonly NotedOperation[] {
  return named(notes, `${name}#`).flatMap((each) => operationOf(notes, history, each) ?? [])
}

function withSymptom(symptom: 'stale' | 'old-value', finding: Ruling): Ruling {
  return finding.status === 'refuted' ? { ...finding, symptom } : finding
}

function succeeded([only]: readonly NotedOperation[], sentence: string): Ruling {
  return only?.completion?.type === 'ok' ? proved(sentence, [shown(only)]) : refuted('the write was not acknowledged')
}

function onlyMinorityHolds({ found, notes }: Given): Ruling {
  const holders = holdersOf(NEW, found)
  const proofs = found.filter(({ value }) => value === NEW).map((at) => inLog(at.node, at, `${NEW} as ${at.encoding}`))
  const isPlaced = holders.length > 0 && holders.every((node) => Object.values(notes.roles).includes(node))
  const result = holders.length === 0 ? 'did not find the write' : `found the write only at ${listed(holders)}`
  return (isPlaced ? proved : refuted)(`a search of all nodes' files ${result}`, proofs)
}

function showsWrite({ own: [read] }: Given): Ruling {
  if (read?.completion?.type !== 'ok') return unknown('no read succeeded')
  const [seen, where] = [seenBy(read.completion), `a read at ${read.invocation.node}`]
  if (seen === NEW) return proved(`${where} returned the write`, [shown(read)])
  return witnessed(`${where} returned ${seen} instead of ${NEW}`, [shown(read)])
}

function notAcknowledged({ write, timeNs }: Given): Ruling {
  return write.completion?.type === 'ok' && write.completion.time <= timeNs
    ? witnessed(`${write.invocation.node} acknowledged the write while it could not reach a majority`, [shown(write)])
    : proved('the write was not acknowledged while its leader was cut off', [shown(write)])
}

function isInvisible({ own }: Given): Ruling {
  const read = own.find(({ completion }) => seenBy(completion) === NEW)
  return read === undefined
    ? proved('no read returned the write while its leader was cut off', own.map(shown))
    : witnessed(`a read at ${read.invocation.node} returned the write, which only a minority had`, [shown(read)])
}

function staysRolledBack(given: Given): Ruling {
  const read = given.own.find(({ completion }) => seenBy(completion) === NEW)
  if (read === undefined) return survives(given)
  return witnessed(`a read at ${read.invocation.node} returned ${NEW}, although that write had been rolled back`, [
    shown(read),
  ])
}

/** Compares reads under the old and the next leader. The test write may replicate in between, so it may appear but must not vanish. */
function leadersAgree({ own }: Given): Ruling {
  const [first, second] = own.map(({ completion }) => seenBy(completion))
  if (first === undefined || second === undefined) return unknown('a read did not succeed')
  const sentence = `a read returned ${first} under the old leader, and ${second} under the next`
  if ([first, second].some((seen) => seen !== OLD && seen !== NEW))
    return withSymptom('old-value', witnessed(`${sentence}, although ${OLD} was committed`, own.map(shown)))
  return (first === NEW && second === OLD ? witnessed : proved)(sentence, own.map(shown))
}

function answerIsTrue({ notes, history, write }: Given): Ruling {
  const { completion } = write
  const after = (read: NotedOperation) => completion?.type === 'ok' && read.invocation.index > completion.index
  const reads = notedFor('leaders-agree', notes, history).filter(after)
  return reads.length > 0
    ? withSymptom('old-value', areFresh(history, reads))
    : proved('the write was not acknowledged before the reads', [shown(write)])
}

function failureIsFinal({ write }: Given): Ruling {
  const { type, error } = write.completion ?? {}
  return type === 'fail'
    ? witnessed(
        `the client reported the write as failed (“${error?.message ?? error?.code ?? ''}”), but it was committed later`,
        [shown(write)],
      )
    : proved(
        type === 'ok'
          ? 'the write was acknowledged, and is committed'
          : 'the client reported the outcome of the write as unknown',
        [shown(write)],
      )
}

function appliesOnce({ own: [read] }: Given): Ruling {
  if (read?.completion?.type !== 'ok') return unknown('no read succeeded')
  const [seen, where] = [seenBy(read.completion), `a read at ${read.invocation.node}`]
  if (seen === LATER) return proved(`${where} returned the later value`, [shown(read)])
  // Any other value means a loss, which the closing reads report.
  if (seen !== NEW) return unknown(`${where} returned ${seen}, which is neither of the two values`)
  return witnessed(`${where} returned ${NEW}, although the later write of ${LATER} had been acknowledged`, [
    shown(read),
  ])
}

/** The write may appear late, because its leader can send it again. But it must stay once a client has learnt of it. */
function staysOnceShown({ own, write }: Given): Ruling {
  const signs = [write, ...own.filter(({ completion }) => seenBy(completion) === NEW)]
  const misses = own.filter((each) => !signs.includes(each))
  for (const read of misses) {
    const sign = signs.find(({ completion }) => completion?.type === 'ok' && completion.index < read.invocation.index)
    if (sign === undefined) continue
    const earlier = `${sign.invocation.node} ${sign === write ? 'acknowledged' : 'returned'} the write`
    return witnessed(
      `${earlier}, but a later read at ${read.invocation.node} returned ${seenBy(read.completion)}`,
      [sign, read].map(shown),
    )
  }
  return proved('no read lacked the write after a client had learnt of it', own.map(shown))
}
