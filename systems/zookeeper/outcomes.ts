/** Lists whether each error of ZooKeeper means `ok`, `fail` or `info`. */
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'

export const outcomes: readonly OutcomeRow[] = [
  {
    error: 'any error of a read, or before setData or create was sent',
    completion: 'fail',
    source: 'the client sends a change only in an established session, and never resends it',
  },
  {
    error: 'BADVERSION of cas',
    completion: 'ok',
    source: 'the client reads again, and reports a refusal with what it saw',
  },
  {
    error: 'BADVERSION or NODEEXISTS of append (CONFLICT)',
    completion: 'fail',
    source: 'PrepRequestProcessor.java: the leader proposes an error in place of the change',
  },
  {
    error: 'any other error after setData or create was sent',
    completion: 'info',
    source:
      'zookeeper.apache.org/doc/current/zookeeperProgrammers.html, "Consistency Guarantees": after a ' +
      'communication error or timeout the client does not know whether the update was applied',
  },
]
