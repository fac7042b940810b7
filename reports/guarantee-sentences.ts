/**
 * Explains each checker's guarantee in plain words, for a reader who does not know the checker. A checker that is not
 * listed here gets a generic sentence for its verdict.
 */
import type { CheckResult, Verdict } from '../harness/core/verdict.ts'

const HOLDS: Readonly<Record<string, string>> = {
  linearizability: 'every operation takes effect at one moment between its call and its answer; no read is stale',
  'acknowledged-writes': 'an operation that begins after an acknowledged write sees it or a later one',
  'durable-commits': 'the final reads show no sign that a committed transaction was lost',
  'durable-writes': 'a final read shows each acknowledged write or a newer one; earlier reads may be stale',
  'written-values': 'reads show only values that were written, and each write takes effect once and in order',
  'closing-reads': 'the healed cluster commits a write, and then shows a sample of the acknowledged writes',
  progress: 'a connected majority commits a write in time',
  'set-full': 'every element that was added is in every later read, once',
  terms: 'no two nodes said that they led one term, and none served below a term that it had led',
  'total-queue': 'every confirmed message is delivered at least once, and only published messages are delivered',
  'queue-order': 'a consumer receives the messages of one publisher in order, except redelivered ones',
  pubsub: 'every confirmed event reaches every subscriber that was bound before it, and no other event does',
  eventually: 'every accepted input has its effect as often as asked, and no other effect appears or vanishes',
  app: 'the service does not stand still after a fault',
  delivery: 'every acknowledged message arrives, and only once and in order if the test asks for that',
  leadership: 'the election keeps the promises of its system, and one leader remains after the last heal',
  'lease-expiry': 'a key lives at least for the TTL of its lease, counted from the last acknowledged keep-alive',
  log: 'every acknowledged record stays at its offset, once and in order, and no poll skips it',
  tables: 'every replica of a compacted log has the last acknowledged value of each key, and no deleted or aborted one',
  topology: 'every node shows the acknowledged objects, no deleted one, and nothing of a former life',
  watch: 'a watch gets every event from its start, once, in order and in whole transactions',
  isolation: 'some order of the transactions explains every read, by the rules of the isolation level',
  'settled-linearizability':
    'linearizability again, now that the logs show which writes of unknown outcome never happened',
  availability: 'no outage lasted longer than the limit while a majority of the nodes was connected',
  producer: 'every message that a producer acknowledged is stored, and once or in order if the run asks for that',
  client: 'no client crashes, and each works again after the cluster has recovered',
  recovery: 'the system answered again after everything was healed',
  'raft-log': 'the members’ logs agree, and have every acknowledged write on a majority',
  'broker-logs': 'the nodes’ files agree, and have every acknowledged or received message, but no failed one',
  'state-hash': 'all members end in the same state',
  'election-safety': 'a term has at most one leader',
  'log-matching': 'an entry has one content, and the same entries before it, in every log',
  'leader-completeness': 'a leader has every entry that was committed before',
  'state-machine-safety': 'all nodes apply the same entries in the same order',
  durability: 'a restarted node remembers its term, its vote and the entries that it acknowledged',
  'commit-monotone': 'the commit index of a running node never goes back',
  'commit-quorum': 'an entry is committed only when a majority of each set of voters has synced it',
  'election-quorum': 'a new leader has synced votes of its term from a majority of each set of voters',
  'read-index': 'a read is confirmed after it began or rests on a lease, and covers what was committed before it',
  'lease-safety': 'no lease can outlast the election of another leader',
  'pre-vote': 'a pre-vote changes no term',
  membership: 'the voters are those of the log, and change by one committed step at a time',
  liveness: 'after everything was healed the cluster elects a leader and serves everyone',
}

/** Returns one or two sentences that state the verdict and explain the guarantee. In a run without a verdict, nothing is said to have held. */
export function guaranteeText(
  { checker, verdict, anomalies, reason, isSkipped }: CheckResult,
  ofRun?: Verdict,
): string {
  const names = [...new Set(anomalies.map(({ name }) => name))].slice(0, 6)
  const holds = Object.hasOwn(HOLDS, checker) ? HOLDS[checker] : undefined
  const why = reason === undefined ? '' : `: ${reason}`
  switch (verdict) {
    case 'valid':
      if (holds === undefined) return 'No violation was found.'
      return ofRun === 'unknown' ? `No violation was found. Checked: ${holds}.` : `Held in this run: ${holds}.`
    case 'invalid':
      return `Broken${names.length === 0 ? '' : ` (${names.join(', ')})`}${holds === undefined ? '.' : `. What must hold: ${holds}.`}`
    case 'unknown':
      return `Inconclusive${why}.${holds === undefined ? '' : ` Checked: ${holds}.`}`
    case 'not-applicable':
      return `${isSkipped ? 'Could not judge' : 'Does not apply to'} this run${why}.`
  }
}
