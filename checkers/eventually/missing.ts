/** Decides whether an accepted request whose result no read shows is lost, past its time limit, or perhaps still being processed. */
import type { RunFacts } from '../../harness/contracts/checker.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import { NO_NAME } from '../../harness/core/history/history.ts'
import { type EffectsHistory, type Input, namesNodes, placeText, type Read, type View } from './effects-history.ts'
import type { EffectFinding, Scan } from './scan.ts'

/** Why effects may still come. `stuck` takes the place of that text if a consumer has done nothing at all since the last heal. */
export type Unsettled = string | { readonly stuck: string }

/** Returns the accepted requests whose results the last read lacks or, if the final phase has no read, that no read ever showed. */
export function missingIn({ final, brokers }: EffectsHistory, { view, firstShown }: Scan): readonly Input[] {
  const last = view.reads.at(-1)
  const shown = last !== undefined && last.invocation > final ? new Set(last.shown) : firstShown
  return view.accepted.filter(({ number }) => !shown.has(number) && !brokers?.isDeadLetter(number))
}

/** Returns accepted requests whose results the last read lacks although any deadline had passed. They are lost if the system is idle. */
export function lostIn(effects: EffectsHistory, scan: Scan): readonly EffectFinding[] {
  const { view } = scan
  const read = view.reads.at(-1) as Read
  const isDue = (input: Input) =>
    effects.rules.each === 'at-most-once' ||
    dueNs(effects, input) <= (effects.history.columns.time[read.invocation] as number)
  return missingIn(effects, scan)
    .filter((input) => isDue(input) && effects.brokers?.placeOf(input.number) === undefined)
    .map(({ number }) => ({ name: 'lost-input', number, view, read }))
}

/** Returns why the system may still be processing accepted requests, or undefined if the run shows that it has finished. */
export function whyUnsettled(
  effects: EffectsHistory,
  scans: readonly Scan[],
  run: Partial<RunFacts>,
): Unsettled | undefined {
  const { history, final, views, brokers } = effects
  if (final === Infinity) return 'the final phase was never reached'
  if (brokers !== undefined) {
    const isRead = views.every(({ reads }) => (reads.at(-1)?.invocation ?? -1) > brokers.index)
    return brokers.unsettled ?? (isRead ? undefined : 'the results were not read after the service had ended')
  }
  if (run.isNotRecovered === true) return 'not all nodes are known to have been ready after the last heal'
  const unread = views.find(({ reads }) => (reads.at(-1)?.invocation ?? -1) < final)
  if (unread !== undefined)
    return `no read${placeText(effects, unread)}${nodeText(effects, unread)} succeeded after the last heal`
  const doubt = probeDoubt(effects, scans)
  if (doubt !== undefined) return doubt
  const { time } = history.columns
  const changedAt = scans.reduce(
    (at, { changedAt, view }) => Math.max(at, changedAt, view.accepted.at(-1)?.completion ?? 0),
    0,
  )
  const quietUntilNs = (time[changedAt] as number) + effects.rules.quietMs * 1e6
  const isQuiet = views.every(({ reads }) => (time[reads.at(-1)?.invocation ?? 0] as number) >= quietUntilNs)
  const { quietMs, watchMs = 0 } = effects.rules
  if (!isQuiet) return `the last reads had not stayed the same for ${formatDurationMs(quietMs)}`
  if (effects.lastFaultNs !== undefined && (watchedMs(effects) ?? 0) < watchMs)
    return `the reads ended less than ${formatDurationMs(watchMs)} after the last fault`
  return run.unfinished
}

/** Returns for how long every consumer was still being read after the last fault or, without faults, after the final phase began. */
export function watchedMs({ history, views, final, lastFaultNs }: EffectsHistory): number | undefined {
  const { time } = history.columns
  const last = Math.min(...views.map(({ reads }) => reads.at(-1)?.invocation ?? -1))
  if (views.length === 0 || last < final) return undefined
  return Math.floor(((time[last] as number) - (lastFaultNs ?? (time[final] as number))) / 1e6)
}

/** Each node may queue work per key, as in an outbox, so every node and key that was used needs a test request after the last heal. */
function probeDoubt(effects: EffectsHistory, scans: readonly Scan[]): Unsettled | undefined {
  const { inputs, final, rules, history } = effects
  const accepted = [...inputs.values()].filter(({ outcome }) => outcome === 'ok')
  const isProbe = ({ invocation }: Input) => invocation > final
  const pathOf = ({ key, node }: Input) => `${key} ${node}`
  const probed = new Set(accepted.filter(isProbe).map(pathOf))
  const unprobed = accepted.find((input) => !probed.has(pathOf(input)))
  if (unprobed !== undefined) {
    const { keys } = history.columns
    const ofKey = keys.length > 1 ? ` of key ${keys[unprobed.key]}` : ''
    return `no probe${ofKey} was accepted${nodeText(effects, unprobed)} after the last heal`
  }
  for (const { view, firstShown, changedAt } of scans) {
    const probes = view.accepted.filter(isProbe)
    const unseen = probes.filter(({ number }) => !firstShown.has(number)).length
    if (unseen === 0 || (rules.each === 'at-most-once' && unseen < probes.length)) continue
    const found = `${unseen} of ${probes.length} probes${placeText(effects, view)} showed no effect${nodeText(effects, view)}`
    const firstRead = view.reads.find(({ invocation }) => invocation > final)
    return unseen === probes.length && changedAt === firstRead?.completion ? { stuck: found } : found
  }
  return undefined
}

function nodeText(effects: EffectsHistory, { node }: { readonly node: number }): string {
  return node === NO_NAME || !namesNodes(effects) ? '' : ` on ${effects.history.columns.nodes[node]}`
}

/** Returns the deadline for a request's result to be visible, or 0 if there is no time limit: it is then due once the system is idle. */
function dueNs({ history, rules, final }: EffectsHistory, { completion = 0 }: Input): number {
  if (rules.withinMs === undefined) return 0
  return (history.columns.time[Math.max(final, completion)] ?? Infinity) + rules.withinMs * 1e6
}

/** Returns the accepted requests whose results are missing from the first read that began after their time limit. */
export function overdueIn(effects: EffectsHistory, view: View): readonly EffectFinding[] {
  if (effects.rules.withinMs === undefined) return []
  const findings: EffectFinding[] = []
  let next = 0
  for (const read of view.reads) {
    const beganNs = effects.history.columns.time[read.invocation] as number
    let shown: ReadonlySet<number> | undefined
    for (let input = view.accepted[next]; input && dueNs(effects, input) <= beganNs; input = view.accepted[++next]) {
      shown ??= new Set(read.shown)
      if (!shown.has(input.number)) findings.push({ name: 'overdue-effect', number: input.number, view, read })
    }
  }
  return findings
}
