/** Finds the further crashes and failures that come with a crash, so that they are all one finding. */
import type { Crash } from '../crash.ts'
import { distinctCrashes, wordsOf } from '../crashes/echoes.ts'
import { type Doubt, doubtsOf, isFinding } from '../doubts/doubt.ts'
import { nodesOfScenario } from '../node-names.ts'
import type { RunRecord } from './record.ts'
import { EXITED } from './script-record.ts'

/** The record of a run or of an attempt. Only a run has a main phase. */
export type WithServers = Pick<RunRecord, 'results' | 'crashes' | 'exits'> & {
  readonly timings?: { readonly startMs: number; readonly mainMs?: number }
  readonly scenario?: WithNodes
  readonly plan?: WithNodes
}

type WithNodes = Parameters<typeof nodesOfScenario>[0]

/** A crash has ended its server if the exit came this long after it. The two times come from different clocks. */
const EXIT_AFTER_NS = { least: -0.5e9, most: 10e9 }

/** Returns the doubts that are findings of their own. Whoever accepts a crash need not accept every exit too. */
export function distinctFindings(record: WithServers): readonly Doubt[] {
  const crashes = distinctCrashes(record)
  const echoes = (record.crashes?.found ?? []).filter((crash) => !crashes.includes(crash))
  const ofCrashes = crashes.flatMap((crash) => failuresWith(crash, record))
  return doubtsOf(record).filter(
    (doubt) => isFinding(doubt) && !ofCrashes.includes(doubt) && !echoes.some(({ name }) => name === doubt.name),
  )
}

/** Returns the failures of the servers that the crash has ended. A crash has a name that tells bugs apart, which these failures lack. */
export function failuresWith(crash: Crash, record: WithServers): readonly Doubt[] {
  const findings = doubtsOf(record).filter(isFinding)
  // A crash that fails nothing must not take an exit with it.
  if (crash.isOfPattern || !findings.some(({ name }) => name === crash.name)) return []
  const { error, counts, first, firstOnOthersNs = {} } = crash
  const isWithCrashOn = (failure: Doubt, node: string, timeNs = Number.NaN): boolean =>
    comesWith(failure, { node, timeNs, reports: counts[node] ?? 0 }, record)
  // A server may log the crash, survive it, and exit for another reason. So its last log lines must name the crash's error.
  const isFurtherExit = (failure: Doubt): boolean => {
    const { node = '', lines = [] } = failure.log ?? {}
    // The name of an error leaves out parts of what was logged, so only its words are compared.
    const namesError = wordsOf(error.toLowerCase()).isSubsetOf(wordsOf(lines.join(' ').toLowerCase()))
    return failure.code === EXITED && namesError && isWithCrashOn(failure, node, firstOnOthersNs[node])
  }
  return findings
    .filter(({ name }) => name === undefined)
    .filter((failure) => isWithCrashOn(failure, first.node, first.timeNs) || isFurtherExit(failure))
}

type CrashOnNode = { readonly node: string; readonly timeNs: number; readonly reports: number }

/**
 * Returns true if the crash ended this node's server, and the failure is about that node alone. The node must have logged the crash
 * once for each exit from then on.
 */
function comesWith({ code, sentence }: Doubt, { node, timeNs, reports }: CrashOnNode, record: WithServers): boolean {
  const { exits = [], timings } = record
  const own = exits.filter((exit) => exit.node === node)
  const [next, ...later] = own.filter((exit) => exit.timeNs - timeNs >= EXIT_AFTER_NS.least)
  const isFatal = next !== undefined && next.timeNs - timeNs <= EXIT_AFTER_NS.most && later.length < reports
  const hadExited = own.some((exit) => exit.excuse === undefined && exit.timeNs - timeNs < EXIT_AFTER_NS.least)
  if (!isFatal || hadExited) return false
  // If the server ran again after an exit during the faults, the crash need not be the reason for a failure at the end.
  const last = later.at(-1) ?? next
  const stayedDown = last.restartNs === undefined || last.timeNs > (timings?.mainMs ?? Infinity) * 1e6
  return (stayedDown || code === EXITED) && isAbout(sentence, node, record)
}

/** A sentence is about the nodes that it names first. It may go on to compare them with others, as in "n3 still differed from n1 and n2". */
function isAbout(sentence: string, node: string, { scenario, plan = scenario }: WithServers): boolean {
  const nodes = plan === undefined ? [node] : nodesOfScenario(plan)
  const words = sentence.split(/[^\w-]+/).filter((word) => word !== 'and')
  const first = words.findIndex((word) => nodes.includes(word))
  return words[first] === node && !nodes.includes(words[first + 1] ?? '')
}
