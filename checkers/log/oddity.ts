/** Defines the anomalies that the log checker finds, and turns them into sentences and statistics for the report. */
import { FAIL, OK } from './log-columns.ts'
import type { LogValues } from './log-values.ts'

/** An anomaly found in a log, before it is turned into a full sentence for the report. */
export type Oddity = {
  readonly name: OddityName
  /** The part of the report's sentence that follows the name of the log. */
  readonly description: string
  /** The operations that prove the anomaly, given by the indexes of their invocations. */
  readonly invocations: readonly number[]
  /** For a lost write, the row of its send. */
  readonly lostSend?: number
}

/**
 * The names of the anomalies follow Jepsen's kafka workload. `garbage-read` is a read of a value that nobody had sent.
 */
export const ODDITY_NAMES = [
  'lost-write',
  'inconsistent-offsets',
  'duplicate',
  'aborted-read',
  'garbage-read',
  'poll-skip',
  'nonmonotonic-poll',
  'nonmonotonic-send',
] as const

/** The names of all anomalies, including those that occur only with transactions or consumer groups. */
export const ALL_ODDITY_NAMES = [
  'torn-transaction',
  ...ODDITY_NAMES,
  'unseen',
  'precommitted-read',
  'circular-information-flow',
  'never-processed',
  'processed-twice',
  'former-owner-commit',
  'committed-offset-ignored',
] as const

export type OddityName = (typeof ALL_ODDITY_NAMES)[number]

/** The lists have one invocation for each record. `undecided` counts the other acknowledged records that the final polls did not reach. */
export type LogDamage = {
  readonly lost: readonly number[]
  readonly undecided: number
  readonly duplicated: readonly number[]
}
export type JudgedLog = {
  readonly name: string | undefined
  readonly oddities: readonly Oddity[]
  readonly damage?: LogDamage
}
export type LogFinding = Omit<Oddity, 'description'> & {
  readonly sentence: string
  readonly key?: string
  readonly restates?: string
}

/** At most this many anomalies of each kind are reported for one log. All of them are counted. */
const REPORTED_MAX = 3

export function findingsOf({ name: key, oddities }: JudgedLog): readonly LogFinding[] {
  const place = key === undefined ? 'the log' : `log '${key}'`
  return ALL_ODDITY_NAMES.flatMap((name) =>
    oddities
      .filter((oddity) => oddity.name === name)
      .slice(0, REPORTED_MAX)
      .map(({ description, invocations }) => ({
        name,
        // A dependency cycle gets no prefix with the log's name, because its description already names every log involved.
        sentence: name === 'circular-information-flow' ? description : `${place}: ${description}`,
        invocations,
        ...(key === undefined ? {} : { key }),
      })),
  )
}

/**
 * A record that consumers saw before it was lost shows only as inconsistent offsets. If the logs have no other loss, this
 * restates one such finding as a lost write, so that a run which counts a loss also reports one.
 */
export function restatedLoss(logs: readonly JudgedLog[]): readonly LogFinding[] {
  if (logs.some(({ oddities }) => oddities.some(({ name }) => name === 'lost-write'))) return []
  for (const log of logs) {
    const lost = new Set(log.damage?.lost)
    const oddities = log.oddities.filter(
      ({ name, invocations }) => name === 'inconsistent-offsets' && invocations.some((each) => lost.has(each)),
    )
    const [finding] = findingsOf({ ...log, oddities })
    if (finding === undefined) continue
    const sentence = `${finding.sentence}. An acknowledged record is gone from that offset, and the final polls do not show it`
    return [{ ...finding, name: 'lost-write', restates: finding.name, sentence }]
  }
  return []
}

export function figuresOf(logs: readonly LogValues[]) {
  const figures = { logs: logs.length, sends: 0, acknowledged: 0, recovered: 0, polls: 0, recordsPolled: 0 }
  for (const values of logs) {
    const { sends, polls, records } = values.log
    figures.polls += polls.by.length
    figures.recordsPolled += records.value.length
    for (let send = 0; send < sends.by.length; send++) {
      const state = sends.state.get(send)
      if (!values.isRetried(send)) figures.sends++
      if (state === OK) figures.acknowledged++
      else if (state !== FAIL && values.isShown(send)) figures.recovered++
    }
  }
  return figures
}
