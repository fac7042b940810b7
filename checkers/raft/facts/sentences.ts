/**
 * Helpers for the assertions (facts) of scripted fault scenarios. The result of one, a finding, is proved, refuted or
 * unknown. It has a sentence for the report, and proofs that point to ops, log records or traced messages.
 */
import type { Fact, FactKind, Proof } from '../../../harness/core/fact.ts'
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogPlace } from '../../../harness/core/raft/log.ts'
import type { TraceRecord } from '../../../harness/core/raft/message.ts'
import { whyUnreadable } from '../log-view.ts'

export type Ruling = Omit<Fact, 'name' | 'kind'>

export function proved(sentence: string, proofs: readonly Proof[] = []): Ruling {
  return { status: 'proved', sentence, proofs }
}

export function refuted(sentence: string, proofs: readonly Proof[] = []): Ruling {
  return { status: 'refuted', sentence, proofs }
}

/**
 * Refutes a scenario's claim by an observed event, such as a read of a wrong value. Unlike missing data, such an event
 * counts even if the cluster did not recover after the script.
 */
export function witnessed(sentence: string, proofs: readonly Proof[] = []): Ruling {
  return { ...refuted(sentence, proofs), isWitnessed: true }
}

export function unknown(sentence: string, proofs: readonly Proof[] = []): Ruling {
  return { status: 'unknown', sentence, proofs }
}

export function fact(kind: FactKind, name: string, finding: Ruling): Fact {
  return { name, kind, ...finding }
}

export function inLog(node: string, place: LogPlace, shows: string): Proof {
  return { node, file: place.file, offset: place.offset, shows }
}

export function inTrace({ n }: TraceRecord, shows: string): Proof {
  return { trace: n, shows }
}

/**
 * Calls `judge` with the stored Raft logs of these nodes, and returns its result. Returns unknown instead if a log is
 * missing or incomplete, or if the logs were copied while the cluster may still have been working.
 */
export function fromLogs(
  evidence: RaftEvidence,
  nodes: readonly string[],
  judge: (logs: readonly MemberLog[]) => Ruling,
): Ruling {
  if (!evidence.atRest) return unknown('the logs were copied while something may still have been under way')
  return fromCopy(evidence, nodes, judge)
}

/** Judges a claim by logs that were copied from running nodes. `judge` may conclude only what held at the time of the copy. */
export function fromCopy(
  evidence: RaftEvidence,
  nodes: readonly string[],
  judge: (logs: readonly MemberLog[]) => Ruling,
): Ruling {
  if (nodes.length === 0) return unknown('there are no logs')
  const logs: MemberLog[] = []
  for (const node of nodes) {
    const log = evidence.members.find((member) => member.node === node)
    if (log === undefined) return unknown(`there is no log of ${node}`)
    const why = whyUnreadable(log)
    if (why !== undefined) return unknown(why)
    logs.push(log)
  }
  return judge(logs)
}

/**
 * Combines the results of assertions with a logical AND. It returns the first refuted one, or else the first unknown
 * one, or else a proved one with `sentence` and the proofs of all.
 */
export function all(sentence: string, findings: readonly Ruling[]): Ruling {
  const against =
    findings.find(({ status }) => status === 'refuted') ?? findings.find(({ status }) => status === 'unknown')
  return (
    against ??
    proved(
      sentence,
      findings.flatMap(({ proofs }) => proofs),
    )
  )
}
