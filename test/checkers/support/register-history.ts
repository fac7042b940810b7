/**
 * Builds histories from timelines in the notation of register-notation.ts. An operation may begin with its key
 * (`a/w1@3`), and ends with `x` if it failed. Row A is process 0 on node n0, row B is process 1 on n1, and so on. One
 * column is 0.1 s. The first operation of row F begins the final phase.
 */
import type { History } from '../../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Json } from '../../../harness/core/json.ts'
import { parseTimeline } from '../../support/timeline.ts'
import { parseRegisterText, versionedOutput } from './register-notation.ts'
import { timelineEvents } from './timeline-events.ts'

const NS_PER_COLUMN = 1e8

/** Builds a history whose values carry revisions, as those of the register workload do. */
export function versionedHistory(picture: string): History {
  return historyOf(picture, (text) => versionedOutput(parseRegisterText(text)))
}

/** Builds a history with plain values, as Jepsen records them. */
export function jepsenHistory(picture: string): History {
  return historyOf(picture, (text) => {
    const { input, value } = parseRegisterText(text)
    return input.f === 'read' ? value : input.value
  })
}

function historyOf(picture: string, okValue: (text: string) => Json): History {
  const builder = new HistoryBuilder()
  let isFinal = false
  for (const { at, type, interval } of timelineEvents(parseTimeline(picture))) {
    const [, key, text = ''] = /^(?:(\w+)\/)?(.*?)x?$/.exec(interval.text) ?? []
    const { input } = parseRegisterText(text)
    const process = interval.process.charCodeAt(0) - 'A'.charCodeAt(0)
    if (interval.process === 'F' && !isFinal) {
      isFinal = true
      builder.add({
        index: builder.length,
        time: at * NS_PER_COLUMN,
        process: 'nemesis',
        type: 'info',
        f: 'phase',
        value: { phase: 'final' },
      })
    }
    builder.add({
      index: builder.length,
      time: at * NS_PER_COLUMN,
      process,
      type,
      f: input.f,
      value: type === 'ok' ? okValue(text) : input.value,
      node: `n${process}`,
      ...(key === undefined ? {} : { key }),
    })
  }
  return builder.finish()
}
