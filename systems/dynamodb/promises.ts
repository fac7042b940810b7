/** Lists the guarantees of a lease built on DynamoDB's conditional writes, with their sources. */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { STALE_WRITES, WRONG_WALL_CLOCK } from '../coordination/promises.ts'
import { QUORUM_FAULTS } from '../fault-groups.ts'

const CONDITIONS =
  'docs.aws.amazon.com/amazondynamodb/latest/developerguide/WorkingWithItems.html, "Conditional writes"'

export const promises: readonly PromiseRow[] = [
  {
    guarantee: 'one leader for each fencing token',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${CONDITIONS}: a write succeeds only if the item meets its condition`,
  },
  {
    guarantee: 'no commit of a deposed leader',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${CONDITIONS}; the condition of each commit is its token`,
  },
  {
    guarantee: 'a lease does not end early',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation:
      'github.com/awslabs/amazon-dynamodb-lock-client, "How we handle clock skew": a candidate waits for the whole lease on its own clock',
  },
  STALE_WRITES,
  WRONG_WALL_CLOCK,
]
