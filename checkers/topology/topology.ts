/**
 * Checks that every node shows the objects as they were acknowledged. A wrong answer counts only once the metadata has had its time. An
 * object that exists and does not work breaks no safety, so it is a finding that leaves the verdict unknown. The cost is O(operations).
 */
import type { Checker } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { listed } from '../../harness/core/listed.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { MAKE_OBJECT, METADATA_DELAY_NS, READ_OBJECT, REMOVE_OBJECT, wrongObject } from '../../harness/core/topology.ts'
import { concluded } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { opsOf } from '../operation-text.ts'
import { TOPOLOGY_ANOMALIES } from './declared.ts'
import { type ObjectHistory, objectHistoriesOf } from './object-history.ts'
import { recheckTopology } from './recheck.ts'
import { type Wrong, whatIsWrong } from './sentences.ts'

const NAME = 'topology'
const CHANGES: { readonly [f: string]: string } = { [MAKE_OBJECT]: 'creation', [REMOVE_OBJECT]: 'deletion' }

export const topologyChecker: Checker = {
  name: NAME,
  summary: 'every node shows the objects that were acknowledged, no deleted one, and nothing of a former life',
  anomalies: TOPOLOGY_ANOMALIES,
  applies: ({ schema }) => READ_OBJECT in schema || 'no operation reads an object',
  twin: recheckTopology,
  check(history, { nodesToAsk = 1 }) {
    const objects = objectHistoriesOf(history)
    const byName = Map.groupBy(wrongIn(objects, METADATA_DELAY_NS), ({ name }) => name)
    const anomalies = [...byName.values()].map((same) => anomalyOf(same, history))
    const made = objects.filter(({ life }) => life.expected === 'present' && !life.isOwned)
    const owned = objects.filter(({ answers }) => answers.values().some(({ isOfOwner }) => isOfOwner))
    const lost = (byName.get('lost-object') ?? []).flatMap((each) => blamedRequest(each) ?? [])
    return {
      checker: NAME,
      ...concluded(anomalies, brokenDoubt(objects) ?? unreadDoubt(objects, nodesToAsk)),
      anomalies,
      stats: { names: objects.length, unknown: objects.filter(({ life }) => life.expected === 'either').length },
      totals: { noun: 'object', verb: 'left in place', acknowledged: made.length + owned.length, lost: lost.length },
      ...namedDamage(history, { lost }),
    }
  },
}

/** Judges only the answers that came at least `fromNs` after the final reads began. An earlier answer may be stale, so it proves nothing. */
function wrongIn(objects: readonly ObjectHistory[], fromNs: number): readonly Wrong[] {
  return objects.flatMap((object) => {
    const answers = [...object.answers.values()].filter(({ sinceNs }) => sinceNs >= fromNs)
    const wrong = wrongObject(object.life, answers)
    return wrong === undefined ? [] : { ...wrong, object }
  })
}

/** Returns the invocation of the use that left the wrong content, or else that of the last change. */
function blamedRequest(wrong: Wrong): number | undefined {
  const { content } = whatIsWrong(wrong)
  return content === undefined ? wrong.object.lastChange : wrong.object.uses.get(content)
}

function anomalyOf(same: readonly Wrong[], history: History): KnownAnomaly {
  const [first] = same as [Wrong]
  const { name, wrong, object } = first
  const reads = [...object.answers.values()].map(({ invocation }) => invocation)
  const witness = [object.lastChange, blamedRequest(first), ...reads]
  const more = same.length > 1 ? `. ${same.length} names have this anomaly` : ''
  return {
    name,
    key: object.key,
    sentence: `${whatIsWrong(first).sentence}${more}`,
    ops: opsOf(
      history,
      witness.filter((each) => each !== undefined),
    ),
    wrongReads: wrong.map(({ invocation }) => invocation),
  }
}

function brokenDoubt(objects: readonly ObjectHistory[]): Doubt | undefined {
  const broken = objects.flatMap((object) => {
    const failures = [...object.failures.values()].filter(
      ({ sinceNs, firstNs }) => sinceNs >= METADATA_DELAY_NS && sinceNs > firstNs,
    )
    return failures.length === 0 ? [] : { object, failures }
  })
  if (broken[0] === undefined) return undefined
  const { object, failures } = broken[0]
  const change = CHANGES[object.unknownChange ?? '']
  const after = change === undefined ? '' : `, after a ${change} of unknown outcome`
  const more = broken.length > 1 ? `. In total, the reads of ${broken.length} names failed` : ''
  const sentence = `the last reads of the ${object.life.kind} '${object.key}' through ${listed(failures.map(({ node }) => node).sort())} failed${after}${more}`
  return { ...because('degraded', sentence), lastError: failures[0]?.error as string }
}

function unreadDoubt(objects: readonly ObjectHistory[], nodesToAsk: number): Doubt | undefined {
  const [early] = wrongIn(objects, 0)
  if (early !== undefined)
    return because(
      'no-final-read',
      `'${early.object.key}' was not yet right, and was not read again after ${METADATA_DELAY_NS / 1e9} s`,
    )
  if (objects.length === 0) return because('too-few-operations', 'no object was made')
  const nodes = new Set(objects.flatMap(({ answers, failures }) => [...answers.keys(), ...failures.keys()]))
  const unread = objects.find(({ answers }) => answers.size < Math.max(nodesToAsk, nodes.size))
  return unread && because('no-final-read', `not every node answered a final read of '${unread.key}'`)
}
