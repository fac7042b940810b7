/** States the conditions on which the verdict about a service rests: what ordeal changed, and how long it waited. */
import { formatDurationMs } from '../harness/core/duration.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { requestOf } from '../harness/core/service.ts'
import { count, counted, listed, seconds } from './format.ts'
import { trailRows } from './input-trail.ts'
import type { Row } from './labelled-rows.ts'

export function conditionRows({ app, declared }: RunRecord): readonly Row[] {
  if (app === undefined) return []
  const { calm, steps, exits, shortened, quietMs, patienceMs, outboxWaitMs } = app
  const overtaking = steps.reduce((sum, step) => sum + step.overtaking, 0)
  const timeouts = [
    shortened.length > 0 &&
      `Ordeal told the brokers at once when an instance was dead, so they did not wait for ${listed(shortened)}.`,
    declared?.shortened && `On the brokers, ordeal shortened ${listed(declared.shortened)}.`,
  ].filter(Boolean)
  return Object.entries({
    'at first': `Without faults, ${count(calm.handled)} of ${counted(calm.inputs, 'input')} had a result.`,
    exits:
      exits > 0 &&
      (exits === 1
        ? 'An instance exited by itself once, and ordeal restarted it.'
        : `The instances exited by themselves ${count(exits)} times in all, and ordeal restarted them.`),
    reordered:
      overtaking > 0 &&
      `In ordeal's relay, ${counted(overtaking, 'acknowledgement')} overtook an unconfirmed publish. ` +
        'That is fair, because the broker too may store an acknowledgement and lose a publish that it has not confirmed.',
    waited:
      steps.some(({ lost }) => lost.length > 0) &&
      (outboxWaitMs === undefined
        ? 'Nothing'
        : 'Every instance had restarted, later inputs had had their results, and nothing') +
        ` had moved for ${seconds((outboxWaitMs ?? quietMs) * 1e6, 1)} when ordeal ended the service. ` +
        'If results can come later, as from an outbox, give --set quiet=TIME.',
    patience:
      steps.some(({ stuckNs }) => stuckNs !== undefined) &&
      `The service counted as stuck after ${formatDurationMs(patienceMs)}. If it can take longer to recover, give --recovery-time.`,
    timeouts: timeouts.length > 0 && `${timeouts.join(' ')} It changed no setting of your program.`,
  }).flatMap(([label, text]) => (text ? { label, text } : []))
}

/** A valid result must not seem to cover what no step provokes. */
export function untriedRows({ app, verdict, scenario }: RunRecord): readonly Row[] {
  if (app === undefined || verdict !== 'valid') return []
  const untried = [
    'the order of results',
    'a broker that refuses a message',
    "the loss of a database's answer",
    requestOf(scenario.from) === undefined ? 'an input that is sent twice' : 'repeated requests',
  ]
  return [{ label: 'not checked', text: `Ordeal tried none of these: ${listed(untried)}.` }]
}

/** Returns all that a result in plain text says about a service besides its verdict. */
export function serviceRemarks(record: RunRecord): readonly string[] {
  return [...trailRows(record), ...conditionRows(record), ...untriedRows(record)].map(({ text }) => text)
}
