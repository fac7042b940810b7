import { EVENTUALLY } from '../../core/eventually.ts'
import { type History, NEMESIS } from '../../core/history/history.ts'
import { isPhaseOp } from '../../core/history/op.ts'
import { isProbe } from '../../core/probes.ts'
import type { Scenario } from '../../core/scenario.ts'

/** A run that reaches this share of the requested rate gets no warning, since faults always cost some of the rate. */
const ENOUGH = 0.8
/** With fewer operations than this, the measured rate is mostly chance. */
const OPERATIONS_MIN = 100

/**
 * Returns a warning if the clients started clearly fewer operations per second than requested. That happens with a slow
 * system or few clients, because each client waits for its answer. This cause is named only if it explains most of what is missing.
 */
export function missedRate({ rate, concurrency, workload }: Scenario, history: History): readonly string[] {
  const { process, type, time } = history.columns
  let begun = 0
  let index = 0
  for (; index < history.length; index++) {
    if (process[index] !== NEMESIS) begun += type[index] === 0 && !isProbe(process[index] as number) ? 1 : 0
    else if (isEndOfMain(history, index)) break
  }
  const seconds = (time[Math.min(index, history.length - 1)] ?? 0) / 1e9
  const wanted = rate * seconds
  if (wanted < OPERATIONS_MIN || begun >= ENOUGH * wanted) return []
  const reached = Number((begun / seconds).toPrecision(3))
  const share = Math.floor(100 * (1 - begun / wanted))
  const missed = `${share}% of the load: --rate asks for ${rate} operations a second, but only ${reached} were sent`
  if (rate * secondsAllWaited(history, index, concurrency) < (wanted - begun) / 2) return [missed]
  const clients = concurrency === 1 ? 'the client was' : `all ${concurrency} clients were`
  const awaited = workload === EVENTUALLY ? 'answers or effects' : 'answers'
  return [`${missed}, because ${clients} still waiting for ${awaited}`]
}

/** Returns for how long every client was waiting for an answer at once, up to the op at the index `end`. */
function secondsAllWaited({ columns: { process, type, time }, length }: History, end: number, clients: number): number {
  // With --in-flight, one client has several open operations.
  const open = new Int32Array(clients)
  let waiting = 0
  let waitedNs = 0
  for (let index = 0; index <= end && index < length; index++) {
    if (waiting === clients) waitedNs += (time[index] as number) - (time[index - 1] as number)
    const caller = process[index] as number
    if (caller === NEMESIS || isProbe(caller)) continue
    const before = open[caller % clients] as number
    const after = type[index] === 0 ? before + 1 : before - 1
    open[caller % clients] = after
    waiting += Math.sign(after) - Math.sign(before)
  }
  return waitedNs / 1e9
}

function isEndOfMain(history: History, index: number): boolean {
  const op = history.op(index)
  return isPhaseOp(op) && op.value.phase !== 'main'
}
