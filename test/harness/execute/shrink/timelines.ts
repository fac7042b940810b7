/** Builds timelines for the tests of shrinking. Times are in seconds. */
import { timelineOf } from '../../../../harness/execute/shrink/timeline.ts'

export const CLUSTER = {
  nodes: ['n1', 'n2', 'n3'],
  kindOf: () => undefined,
  takesTime: ({ family }) => family === 'restart-storm',
}

export function fault(at, family, nodes, length) {
  return {
    atNs: at * 1e9,
    action: { do: 'fault', family, nodes: nodes.split(','), parameters: {}, forNs: length * 1e9 },
  }
}

/** `leaders` maps the time of each election to its winner. */
export function timeline(steps, { time = 60, leaders = { 0: 'n1' }, settings = [] } = {}) {
  const seen = Object.entries(leaders).map(([at, leader]) => ({ timeNs: Number(at) * 1e9, leader }))
  return { ...timelineOf(steps, time * 1e9, seen), settings }
}
